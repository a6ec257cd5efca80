/** Chooses the join token for the next host, and formats the instructions that `up` prints with it. */
import type { Result } from '@hedgerow/core';
import { promotionCommand } from '@hedgerow/core/internal/diagnostics';
import type { MemberReport } from '../../../contract/members.ts';
import { decodeToken } from '../../../identity/token/index.ts';
import { nameOrId } from '../../../support/text.ts';
import { isFounder, type Roster } from '../../roster.ts';

/** The smallest cluster size at which ownership is replicated. `up` gives this many hosts the operator role. */
export const safeSize = 3;

/** The join token that `up` prints for the next host. `uses` is set only if the token admits operators. */
export interface NextHost {
  readonly token?: string;
  readonly uses?: number;
}

type CreateToken = (options: {
  role?: 'operator';
  uses?: number;
}) => Promise<Result<{ readonly token: string }>>;

/** Returns the operators that answer. */
export function runningOperators({ members, unreachable }: Roster): readonly MemberReport[] {
  return members.filter((each) => each.role === 'operator' && !unreachable.includes(each));
}

/**
 * Chooses the join token for the next host. Only the founder creates and accepts tokens that admit operators. While the
 * founder runs, the second host therefore passes on `given`, the token with which it joined.
 */
export async function nextToken(
  roster: Roster,
  create: CreateToken,
  given = '',
): Promise<NextHost> {
  const operators = runningOperators(roster);
  const uses = safeSize - operators.length;
  if (uses > 0 && operators.some(isFounder)) {
    const made = await create({ role: 'operator', uses });
    if (made.ok) return { token: made.value.token, uses };
    if (roster.members.length < safeSize) {
      const read = decodeToken(given);
      return read.ok && read.value.invitation.role === 'operator' ? { token: given, uses } : {};
    }
  }
  const made = await create({});
  return made.ok ? { token: made.value.token } : {};
}

/**
 * Returns the instructions for adding a host. They never send the user to an unreachable member. `flags` are the flags
 * of `up` that the new host needs too.
 */
export function nextHostLines(
  roster: Roster,
  { token, uses }: NextHost,
  flags: readonly string[],
): readonly string[] {
  const operators = runningOperators(roster);
  const isShort = operators.length < safeSize;
  if (token !== undefined) {
    const hosts = uses === 1 ? 'the next host' : `the next ${uses} hosts`;
    const promotion = `Such a host needs authority.key to add or remove hosts. To change that once it has joined: ${promotionCommand('HOST')}`;
    return [
      `On ${uses ? hosts : 'each further host'}, within 24 h (keep this line secret):`,
      `  hedgerow up ${[...flags, token].join(' ')}`,
      ...(isShort && !uses ? [promotion] : []),
    ];
  }
  if (operators.length === 0)
    return [
      'No operator answers. To add a host, make this one an operator, and repeat "hedgerow up":',
      `  ${promotionCommand(roster.status.member)}`,
    ];
  const founder = operators.find(isFounder);
  if (isShort && founder)
    return [
      `The cluster has fewer than ${safeSize} operators. To add one, get its line from "hedgerow up" on the first host, ${nameOrId(founder)}.`,
    ];
  return [
    `To add a host, get its line from "hedgerow up" on an operator: ${operators.map(nameOrId).join(', ')}.`,
  ];
}
