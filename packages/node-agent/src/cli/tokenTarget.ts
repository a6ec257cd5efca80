/** Resolves the value of `token create --for` to a member id. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberReport } from '../contract/members.ts';
import { shortId } from '../support/text.ts';
import type { Io } from './io.ts';

/**
 * Finds a member by the id that `member ls` shows, or by name. Members choose their own names, so a name needs the
 * user's confirmation, and a text that looks like an id never matches a name. Codes: `usage`, `ambiguous`.
 */
export async function findTokenTarget(
  members: readonly Pick<MemberReport, 'member' | 'name' | 'isGone'>[],
  text: string,
  { ask }: Pick<Io, 'ask'>,
): Promise<Result<string>> {
  const isId = text.startsWith('12D3KooW');
  const ids = members
    .filter(({ isGone }) => !isGone)
    .filter(({ member, name }) =>
      isId
        ? member.startsWith(text) && text.startsWith(shortId(member))
        : name !== '' && name === text,
    )
    .map(({ member }) => member);
  const [id] = ids;
  if (id === undefined)
    return refuse(
      'usage',
      `--for must be a name or id from "hedgerow member ls", which needs a running agent, or the full id that "hedgerow key" prints on a joining host, not "${text}".`,
    );
  if (ids.length > 1)
    return refuse(
      'ambiguous',
      `Several hosts match "${text}": ${ids.join(', ')}. Pass the id that "hedgerow key" prints on the host. Nothing was changed.`,
    );
  if (isId) return ok(id);
  const checkPrompt = `Hosts choose their own names. Check that "hedgerow key" on ${text} prints ${id}`;
  const answer = await ask?.(`${checkPrompt}. Continue? [y/N] `);
  if (/^y(es)?$/i.test(answer?.trim() ?? '')) return ok(id);
  return refuse(
    'usage',
    `${checkPrompt}, and repeat the command with --for ${shortId(id)}. Nothing was changed.`,
  );
}
