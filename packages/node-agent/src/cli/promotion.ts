/** What `token create --for` does to a node that is already a member. */
import { ok, type Result } from '@hedgerow/core';
import type { Role } from '@hedgerow/core/entries';
import { callAgent } from '../api/index.ts';
import type { MemberReport } from '../contract/members.ts';
import { shortId } from '../support/text.ts';
import type { Config } from './config/index.ts';
import { waitFor } from './waitFor.ts';

/** How long the agent may take to store an admission. */
const storeMs = 10_000;

/** Undefined for a node that has not joined, or that is gone. */
export async function existingMember(
  { run }: Config,
  id: string | undefined,
): Promise<Result<MemberReport | undefined>> {
  if (id === undefined) return ok(undefined);
  const members = await callAgent(run, 'GET /v1/members');
  if (!members.ok) return members;
  return ok(members.value.find(({ member, isGone }) => member === id && !isGone));
}

/** One line on the member's role, as the agent reports it after the command. Only an authority changes a role. */
export async function roleOutcome(
  config: Config,
  before: MemberReport,
  role: Role,
  isByAuthority: boolean,
): Promise<string> {
  const who = before.name || shortId(before.member);
  if (before.role === role) return `${who} already has the role ${role}.`;
  if (!isByAuthority)
    return `warning: ${who} keeps the role ${before.role}. To make it ${role}, repeat the command with --authority-key FILE.`;
  const after = await waitFor(
    () => existingMember(config, before.member),
    (member) => member?.role === role,
    storeMs,
  );
  if (!after.ok || after.value?.role !== role)
    return `warning: ${who} does not have the role ${role} yet. Check "hedgerow member ls", and repeat the command if it does not change.`;
  const unneeded = before.name === '' ? '' : ' It does not need the token.';
  return `${who} now has the role ${role} (was ${before.role}).${unneeded}`;
}
