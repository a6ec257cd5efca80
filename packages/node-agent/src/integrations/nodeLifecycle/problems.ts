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
  const names = (members: readonly MemberId[]): string =>
    listed(view.members.filter(({ member }) => members.includes(member)).map(nameOrId));
  const advice = (members: readonly MemberId[]): string => {
    const command = forgetCommand(members, members === forced);
    return `If each such machine is destroyed, run \`${command}\`, which can take 5 minutes. Risk: this cannot be undone, and if one still runs pods, two pods can get the same address`;
  };
  const problems = new Map<string, NodeAlarm>();
  const stranded = view.members.filter(
    ({ member }) => stranding.includes(member) && silent.has(member),
  );
  const plain = stranded.find(
    (each) => each.guardians && missedGuardians(each, silent).length === 0,
  );
  if (stranded.length > 0) {
    const message = plain
      ? `no answer from ${nameOrId(plain)}. ${advice([plain.member])}`
      : `no answer from ${listed(stranded.map(nameOrId))}. A quorum is lost, so only a force-forget of ${names(forced)} can reclaim the addresses. ${advice(forced)}`;
    problems.set(view.status.name, { code: 'node-deleted', message });
  }
  for (const each of view.members) {
    if (silent.has(each.member) || missedGuardians(each, silent).length === 0) continue;
    const message = `no answer from ${names(forced)}. ${advice(forced)}`;
    problems.set(each.name, { code: 'no-quorum', message });
  }
  return problems;
}
