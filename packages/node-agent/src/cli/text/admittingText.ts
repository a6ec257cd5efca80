/** Tokens and members, for people. */
import { memberWord } from '@hedgerow/core/internal/diagnostics';
import type {
  AuthoritiesPlan,
  AuthoritiesReport,
  KeyChangeReport,
  MemberReport,
  RevocationPlan,
} from '../../contract/members.ts';
import type { TokenReport } from '../../contract/tokens.ts';
import { shortId } from '../../support/text.ts';
import { table, titled } from './terminal.ts';

/** Text of `token ls`. */
export function tokensText(tokens: readonly TokenReport[]): string {
  if (tokens.length === 0) return 'no join tokens were created or used on this node';
  return table(
    tokens.map(({ id, role, state, expiresAt, uses, member, joined }) => [
      shortId(id),
      state,
      `as ${role}`,
      `${joined.length}${uses === undefined ? '' : ` of ${uses}`} joined`,
      `until ${expiresAt}`,
      member === undefined ? '' : `for ${shortId(member)}`,
    ]),
  );
}

/** Text of `member ls`. */
export function membersText(members: readonly MemberReport[]): string {
  const living = (member: MemberReport): string => `${member.isGone ? 1 : 0} ${member.name || '~'}`;
  const sorted = [...members].sort((a, b) => (living(a) < living(b) ? -1 : 1));
  return titled(
    ['NAME', 'ROLE', 'STATE', 'ADMITTED BY', 'ID'],
    sorted.map(({ member, name, role, connected, isGone, by, byName }) => [
      name || '(not started yet)',
      role,
      isGone ? 'gone' : connected ? 'connected' : 'not connected',
      by === undefined ? 'founder' : byName || shortId(by),
      shortId(member),
    ]),
  );
}

/** What `member revoke` says before it asks. */
export function revocationPlanText({ member, name, admitted }: RevocationPlan): string {
  const others = admitted.map((each) => each.name || shortId(each.member)).join(', ');
  return [
    `Revoke ${name || '?'} (${shortId(member)}): all members will refuse its connections, and its key can never join again.`,
    'Its containers keep their addresses, and it keeps its address space. To reclaim the space, power it off, then run "hedgerow forget".',
    ...(others === ''
      ? []
      : [`It admitted ${others}. They remain members: also revoke any that you do not recognize.`]),
  ].join('\n');
}

/** What `member revoke` says in the end. */
export function revokedText({ member, name }: RevocationPlan): string {
  if (name === '') return `${shortId(member)} is revoked. It never started, so it owned nothing.`;
  return `${name} is revoked. Power it off, then reclaim its address space with: hedgerow forget ${memberWord(name, member)}`;
}

/** Text of `authority ls`. */
export function authoritiesText({ authorities }: AuthoritiesReport): string {
  return table(
    authorities.map(({ key, admitted }) => [
      key,
      admitted === 0 ? '' : `${admitted} admitted by this key only`,
    ]),
  );
}

/** What `authority set` says once this voter has voted. */
export function votedText({ vote, voted, needed }: AuthoritiesPlan, voter: string): string {
  const missing = needed - new Set([...voted, voter]).size;
  const { authorities } = vote;
  if (missing <= 0) return `The authorities are now: ${authorities.join(', ')}`;
  return (
    `Your vote is recorded. The change takes effect when ${missing} more of the current authorities run:\n` +
    `  hedgerow authority set ${authorities.join(' ')} --authority-key FILE`
  );
}

/** What `key rotate` says. */
export function keyChangeText({ keys, lacking }: KeyChangeReport): string {
  const names = lacking.map(({ name, member }) => name || shortId(member)).join(', ');
  if (keys === 1) {
    const out =
      names === ''
        ? ''
        : ` These members cannot connect until you run "hedgerow key renew" on them with a new token: ${names}.`;
    return `Only the current pre-shared key is accepted now. Tokens with an earlier key are invalid.${out}`;
  }
  const first = names === '' ? '' : `\nFirst wait until these members have the new key: ${names}`;
  return `A new pre-shared key is being distributed, and new tokens contain it. Retire the previous key with: hedgerow key rotate --end${first}`;
}
