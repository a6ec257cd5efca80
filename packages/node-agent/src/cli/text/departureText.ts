/** What `hedgerow forget` says, for people. */

import type { ForgetReport } from '../../contract/departures.ts';
import { addressCount, plural, shortId, timeText } from '../../support/text.ts';

/** Pieces that are listed one by one. */
const maxRows = 8;

const offlineRisk =
  'A node with --offline-blocks also allocates after a reboot, without reaching any member: make sure that it cannot boot again.';

/** What will happen when this member is forgotten. */
export function forgetPlanText(report: ForgetReport, now: boolean): string {
  const { owned } = report;
  const heard = heardText(report);
  const rows = owned.slice(0, maxRows).map((each) => {
    return `  ${each.pool}  ${each.prefix}  ${addressCount(each.size)}`;
  });
  const more = owned.length - rows.length;
  return [
    `Forget ${whoText(report)}: you confirm that it is permanently off. ${heard}`,
    owned.length === 0 ? 'This node knows of no address space that it owns.' : 'It owns:',
    ...rows,
    ...(more > 0 ? [`  and ${plural(more, 'more prefix')}`] : []),
    `All its space passes permanently to this node or to one of its guardians. ${restText(report, now)}`,
    'Power it off first: if it still runs, new containers will get the same addresses as its containers.',
    offlineRisk,
    'It can return only as a new member, with an empty state directory.',
  ].join('\n');
}

/** How sure it is that it is off. */
function heardText({ lastHeardMs, triedMs, isRevoked, answers }: ForgetReport): string {
  if (triedMs !== undefined)
    return `IT IS STILL RUNNING: it tried to connect ${timeText(triedMs)} ago, and was rejected because it is revoked.`;
  if (answers !== undefined) return `IT SEEMS TO BE RUNNING: ${answers}`;
  if (isRevoked === true)
    return 'It is revoked, so members ignore it: the lack of contact does not prove that it is off.';
  if (lastHeardMs === null) return 'This node has no record of contact with it.';
  return `Its last contact with this node was ${timeText(lastHeardMs)} ago.`;
}

/** What will happen when these members are given up by a census. */
export function unsafePlanText(reports: readonly ForgetReport[], now: boolean): string {
  const [first] = reports;
  const who = reports.map(whoText).join(', ');
  const rows = reports.map((each) => {
    const size = each.owned.reduce((sum, { size: more }) => sum + more, 0);
    return `  ${whoText(each)}: ${addressCount(size)} in ${plural(each.owned.length, 'prefix')}`;
  });
  return [
    `Force-forget ${who} without a quorum of guardians: you confirm that each is permanently off.`,
    ...reports.flatMap((each) =>
      each.answers === undefined ? [] : `${whoText(each)} SEEMS TO BE RUNNING: ${each.answers}`,
    ),
    'According to this node, they own:',
    ...rows,
    'This node polls every remaining member, and takes over the part of that space that no other member owns.',
    'A member that answers rejects their grants and stops guarding their registers. This cannot be undone after the',
    `first answer. ${first === undefined ? '' : restText(first, now)}`,
    'Addresses can be duplicated if one of them still runs, or if a running member is unknown to this node.',
    'This node may be the one that is cut off: check on those machines that they are off.',
    offlineRisk,
  ].join('\n');
}

function restText({ restMs }: ForgetReport, now: boolean): string {
  if (now) return 'The addresses can be allocated again immediately (--now).';
  return `Addresses that may have been in use are allocated again only after a hold-down of ${timeText(restMs)}.`;
}

/** The warning for `--now` on a member whose space has already passed to an heir; undefined for any other member. */
export function lateNowText(report: ForgetReport): string | undefined {
  if (!report.isGone || report.owned.length > 0) return undefined;
  return `warning: --now has no effect on ${whoText(report)}, which was already removed. A hold-down that has begun continues: "hedgerow status" on the heir shows when it ends, and docs/runbooks/full-pool.md says how to shorten it.`;
}

/** How a `forget` ended that was carried out. */
export function forgottenText(report: ForgetReport): string {
  const { heir, message } = report;
  const who = heir === undefined ? '' : ` Heir: ${whoText(heir)}.`;
  return `${whoText(report)} is forgotten: ${message ?? 'done'}.${who}`;
}

function whoText({ name, member }: { readonly name: string; readonly member: string }): string {
  return name === '' ? shortId(member) : `${name} (${shortId(member)})`;
}
