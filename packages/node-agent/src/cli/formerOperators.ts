/**
 * Says when a returning host is no longer an operator. A host rejoins with a new key, so it gets the role of its token,
 * and only its name connects it with its former member.
 */
import { promotionCommand } from '@hedgerow/core/internal/diagnostics';
import { callAgent } from '../api/index.ts';
import type { MemberReport } from '../contract/members.ts';
import { formatList, nameOrId, printable } from '../support/text.ts';
import { isFounder } from './roster.ts';

/** With this many operators, the role of a removed one is not missed. */
const enoughOperators = 3;

/** The operators that were removed, or that a new member of their name may be replacing. */
function formerOperators(members: readonly MemberReport[]): readonly MemberReport[] {
  return members.filter(
    ({ role, name, isGone, connected }) =>
      role === 'operator' && name !== '' && (isGone || !connected),
  );
}

function lacksOperators(members: readonly MemberReport[]): boolean {
  return (
    members.filter(({ role, isGone }) => role === 'operator' && !isGone).length < enoughOperators
  );
}

/** How to restore the role of this member, if it has replaced an operator and is none. */
function lostRoleAdvice(members: readonly MemberReport[], id: string): readonly string[] {
  const current = members.find(({ member, isGone }) => member === id && !isGone);
  if (current === undefined || current.role === 'operator') return [];
  if (!formerOperators(members).some(({ name }) => name === current.name)) return [];
  return [
    `${printable(current.name)} was an operator, and has rejoined as a ${current.role}. To restore its role, run "${promotionCommand(id)}"`,
  ];
}

/** `lostRoleAdvice` for all members, while the cluster is short of operators. */
export function lostRolesAdvice(members: readonly MemberReport[]): readonly string[] {
  if (!lacksOperators(members)) return [];
  const names = new Set(formerOperators(members).map(({ name }) => name));
  return members.flatMap(({ member, name }) =>
    names.has(name) ? lostRoleAdvice(members, member) : [],
  );
}

/** The lines of `up`: about the member that has just `joined`, or else about all. */
export async function lostRoleLines(runDir: string, joined?: string): Promise<readonly string[]> {
  const members = await callAgent(runDir, 'GET /v1/members');
  if (!members.ok) return [];
  const advice = joined ? lostRoleAdvice(members.value, joined) : lostRolesAdvice(members.value);
  return advice.map((line) => `${line}.`);
}

/** For a new token of the default role: names the removed operators that have not returned, while they are missed. */
export function operatorTokenAdvice(members: readonly MemberReport[]): readonly string[] {
  const currentNames = new Set(members.flatMap(({ name, isGone }) => (isGone ? [] : name)));
  const names = formerOperators(members).flatMap(({ name }) =>
    currentNames.has(name) ? [] : printable(name),
  );
  if (names.length === 0 || !lacksOperators(members)) return [];
  const founder = members.find((each) => isFounder(each) && !each.isGone);
  const remedy = founder
    ? `run "hedgerow token create --role operator --uses 1" on ${printable(nameOrId(founder))} instead`
    : `run "${promotionCommand('HOST')}" after it has joined`;
  return [
    `this token admits ordinary members. If it is for the former operator ${formatList([...new Set(names)], 3)}, ${remedy}`,
  ];
}
