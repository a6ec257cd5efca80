/** Chooses the join token for the next host, and formats the instructions that `up` prints with it. */
import type { Result } from '@hedgerow/core';
import { promotionCommand } from '@hedgerow/core/internal/diagnostics';
import type { MemberReport } from '../../../contract/members.ts';
import { decodeToken } from '../../../member/identity/token/index.ts';
import { nameOrId } from '../../../support/text.ts';
import { isFounder, type OutageMembers } from '../../roster.ts';

/** The smallest cluster size at which ownership is replicated. `up` gives this many hosts the operator role. */
export const minSafeClusterSize = 3;

/** The join token that `up` prints for the next host. */
export interface NextHostToken {
  readonly token?: string;
  readonly admitsOperator?: boolean;
}

/** The role that a token grants, and how many hosts may join with it if that is limited. */
export interface TokenRoleAndUses {
  readonly role: 'operator' | 'member';
  readonly uses?: number;
}

interface TokenChoiceInputs {
  /** True for `--json`, because scripts use one token for several hosts. */
  readonly isForScript: boolean;
  /** The token with which this host joined, if `up` may print it. */
  readonly ownJoinToken: string | undefined;
}

/** Returns the operators that answer. */
export function runningOperators({ members, unreachable }: OutageMembers): readonly MemberReport[] {
  return members.filter((each) => each.role === 'operator' && !unreachable.includes(each));
}

/**
 * Chooses the join token for the next host. A person's token admits one host, so that the copy in that host's shell
 * history is spent. Only the founder creates and accepts tokens that admit operators. While the founder runs, the
 * second host can therefore only pass on the token with which it joined.
 */
export async function chooseNextHostToken(
  roster: OutageMembers,
  obtainToken: (terms: TokenRoleAndUses) => Promise<Result<string>>,
  choice: TokenChoiceInputs,
): Promise<NextHostToken> {
  const operators = runningOperators(roster);
  const missingOperatorCount = minSafeClusterSize - operators.length;
  if (missingOperatorCount > 0 && operators.some(isFounder)) {
    const token = await obtainToken({
      role: 'operator',
      uses: choice.isForScript ? missingOperatorCount : 1,
    });
    if (token.ok) return { token: token.value, admitsOperator: true };
    if (roster.members.length < minSafeClusterSize) return reuseOwnToken(choice);
  }
  const token = await obtainToken(
    choice.isForScript ? { role: 'member' } : { role: 'member', uses: 1 },
  );
  return token.ok ? { token: token.value } : {};
}

/** Returns the second host's own token, if it can admit the third operator. */
function reuseOwnToken({ ownJoinToken = '', isForScript }: TokenChoiceInputs): NextHostToken {
  const decoded = decodeToken(ownJoinToken);
  if (!decoded.ok || decoded.value.invitation.role !== 'operator') return {};
  const usesLeft = (decoded.value.invitation.uses?.max ?? Infinity) - 1;
  const hasSuitableUses = isForScript ? usesLeft > 0 : usesLeft === 1;
  return hasSuitableUses ? { token: ownJoinToken, admitsOperator: true } : {};
}

/** Such as ", within 24 h". Empty if this host's clock leaves the token less than half an hour. */
function tokenDeadlineText(token: string): string {
  const decoded = decodeToken(token);
  const hours = decoded.ok
    ? Math.round((decoded.value.invitation.expiresAtMs - Date.now()) / 3_600_000)
    : 0;
  return hours > 0 ? `, within ${hours} h` : '';
}

/**
 * Returns the instructions for adding a host. They never send the user to an unreachable member. `flags` are the flags
 * of `up` that the new host needs too.
 */
export function nextHostLines(
  roster: OutageMembers,
  { token, admitsOperator }: NextHostToken,
  flags: readonly string[],
): readonly string[] {
  const operators = runningOperators(roster);
  const needsOperators = operators.length < minSafeClusterSize;
  if (token !== undefined) {
    const promotionAdvice = [
      'The new host will not be an operator, so it cannot add or remove hosts. To make it one, run this after it has joined:',
      `  ${promotionCommand('HOST')}`,
      'HOST is its name, and FILE is your saved copy of authority.key, from the first host.',
    ];
    return [
      `On the next host${tokenDeadlineText(token)} (this line works once; keep it secret):`,
      `  hedgerow up ${[...flags, token].join(' ')}`,
      ...(needsOperators && !admitsOperator ? promotionAdvice : []),
    ];
  }
  if (operators.length === 0)
    return [
      'No operator answers. To add a host, make this one an operator, and repeat "hedgerow up":',
      `  ${promotionCommand(roster.status.member)}`,
    ];
  const founder = operators.find(isFounder);
  if (needsOperators && founder)
    return [
      `To add a host, get its line from "hedgerow up" on the first host, ${nameOrId(founder)}.`,
    ];
  return [
    `To add a host, get its line from "hedgerow up" on an operator: ${operators.map(nameOrId).join(', ')}.`,
  ];
}
