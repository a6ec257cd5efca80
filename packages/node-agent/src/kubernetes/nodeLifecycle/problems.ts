/** Finds the losses of members that need an operator, each with the one command that repairs it. It does no I/O. */

import { unattendedSteps } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { RemovalReport, RemovalStep } from '../../contract/departures.ts';
import type { NodeAlarm } from '../../contract/status.ts';
import { advisedSteps } from '../../member/wording/removals.ts';
import { formatList, nameOrId } from '../../support/text.ts';
import { type ManagerView, silentMembers } from './view.ts';

/** An Event has no room for a command that names more members. */
export const maxMembersPerCommand = 30;

/** Writes the command of a step. */
export type ForgetCommand = (step: RemovalStep) => string;

/**
 * Returns the problems by Node. `deletedOwners` are the deleted members that still own addresses. Their Nodes no longer exist, so the
 * manager's Node gets that problem.
 */
export function lostMemberProblems(
  view: ManagerView,
  plan: RemovalReport,
  deletedOwners: readonly MemberId[],
  forgetCommand: ForgetCommand,
): ReadonlyMap<string, NodeAlarm> {
  const steps = unattendedSteps(advisedSteps(plan), silentMembers(view));
  const names = (members: readonly MemberId[]): string =>
    formatList(
      view.members.filter(({ member }) => members.includes(member)).map(nameOrId),
      members.length > 6 ? 2 : 6,
    );
  const advice = (step: RemovalStep): string =>
    `no answer from ${names(step.members)}. If each such machine is destroyed, run \`${forgetCommand(step)}\`, which can take 5 minutes. Risk: this cannot be undone, and if one still runs pods, two pods can get the same address`;
  const problems = new Map<string, NodeAlarm>();
  const revokeStep = unattendedSteps(plan.steps, view.deleted).find(
    ({ action }) => action === 'revoke',
  );
  if (revokeStep !== undefined) {
    const message = `its member never started, and keeps other nodes from pinning blocks. If that machine is destroyed, run \`${forgetCommand(revokeStep)}\`. Risk: its disk cannot join again`;
    problems.set(view.status.name, { code: 'node-unstarted', message });
  }
  const [first] = steps;
  if (first === undefined) return problems;
  const reclaimSteps = steps.filter(({ members }) =>
    members.some((each) => deletedOwners.includes(each)),
  );
  if (reclaimSteps.length > 0) {
    // A force-forget is refused until the steps before it are done.
    const message = advice(mergeForgetSteps(reclaimSteps) ?? mergeForgetSteps(steps) ?? first);
    problems.set(view.status.name, { code: 'node-deleted', message });
  }
  for (const { member, name } of view.members)
    if (plan.withoutQuorum.includes(member))
      problems.set(name, { code: 'no-quorum', message: advice(mergeForgetSteps(steps) ?? first) });
  return problems;
}

/** Joins the plain `forget` steps into one command. Undefined if there are none. */
function mergeForgetSteps(steps: readonly RemovalStep[]): RemovalStep | undefined {
  const forgetSteps = steps
    .filter(({ action }) => action === 'forget')
    .slice(0, maxMembersPerCommand);
  const [first] = forgetSteps;
  const members = forgetSteps.flatMap((step) => step.members);
  return first && { ...first, members, names: forgetSteps.flatMap(({ names }) => names) };
}
