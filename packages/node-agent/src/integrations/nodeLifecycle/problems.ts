/** Finds the losses of members that need an operator, each with the one command that repairs it. It does no I/O. */
import type { MemberId } from '@hedgerow/core/crypto';
import type { NodeAlarm } from '../../contract/status.ts';
import { listed, nameOrId } from '../../support/text.ts';
import { membersToForce, missedGuardians, silentIn, type View } from './view.ts';

/** Writes the command that removes these members. */
export type ForgetCommand = (members: readonly MemberId[], isForced: boolean) => string;

/**
 * Returns the problems by Node. `stranding` are the deleted members that still own addresses. Their Nodes no longer exist, so the
 * manager's Node gets that problem.
 */
export function lossProblems(
  view: View,
  stranding: readonly MemberId[],
  forgetCommand: ForgetCommand,
): ReadonlyMap<string, NodeAlarm> {
  const silent = silentIn(view);
  const forced = membersToForce(view, silent);
  const advice = (members: readonly MemberId[]): string => {
    const named = view.members.filter(({ member }) => members.includes(member));
    const command = forgetCommand(members, members === forced);
    return `no answer from ${listed(named.map(nameOrId))}. If each such machine is destroyed, run \`${command}\`; if one still runs pods, that duplicates addresses`;
  };
  const problems = new Map<string, NodeAlarm>();
  const stranded = view.members.filter(
    ({ member }) => stranding.includes(member) && silent.has(member),
  );
  const plain = stranded.find(
    (each) => each.guardians && missedGuardians(each, silent).length === 0,
  );
  if (stranded.length > 0) {
    const message = advice(plain ? [plain.member] : forced);
    problems.set(view.status.name, { code: 'node-deleted', message });
  }
  for (const each of view.members) {
    if (silent.has(each.member) || missedGuardians(each, silent).length === 0) continue;
    problems.set(each.name, { code: 'no-quorum', message: advice(forced) });
  }
  return problems;
}
