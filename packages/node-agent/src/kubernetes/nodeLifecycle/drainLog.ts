/** Logs the progress of the members that drain or have lost their Node. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { DrainedMember, DrainReport } from '../../contract/drains.ts';
import type { MemberReport } from '../../contract/members.ts';
import type { Log } from '../../member/index.ts';
import { nameOrId } from '../../support/text.ts';

/** Logs what has changed since the previous report. */
export type DrainLog = (report: DrainReport, members: readonly MemberReport[]) => void;

/** Creates a log that has one line for each stage that a member reaches. */
export function createDrainLog(log: Pick<Log, 'info'>): DrainLog {
  let previousStages = new Map<MemberId, string>();
  return ({ draining, deleted }, members) => {
    const stages = new Map<MemberId, string>();
    for (const each of draining) stages.set(each.member, drainingStageText(each));
    for (const each of deleted)
      stages.set(each.member, `has lost its Node, and ${deletedStageText(each)}`);
    for (const each of members) {
      const { member, name, isGone } = each;
      if (stages.get(member) === previousStages.get(member)) continue;
      const stage = stages.get(member) ?? (isGone ? 'is no longer a member' : 'no longer drains');
      log.info({ member, name }, `${nameOrId(each)} ${stage}`);
    }
    previousStages = stages;
  };
}

function drainingStageText({ guards, owned }: DrainedMember): string {
  return guards + owned > 0 ? 'drains' : 'has handed over its guardian seats and addresses';
}

function deletedStageText({ isConnected, guards, owned }: DrainedMember): string {
  if (isConnected) return 'drains while it answers';
  if (owned > 0) return 'still owns addresses';
  return guards > 0 ? 'still has guardian seats' : 'waits for its guardians to forget it';
}
