/**
 * Refuses a downloaded checkpoint that would undo a census, whichever peer offers it. A joining node can have one from a
 * force-forgotten machine that does not know of its end yet.
 */

import { bitsOf, formatPrefix, prefixOf } from '../../address/index.ts';
import type { Checkpoint, CheckpointBase } from '../../checkpoint/index.ts';
import type { MemberId } from '../../crypto/index.ts';
import { alarm } from '../../diagnostics/index.ts';
import type { BaseRecord, OwnershipView } from '../../ownership/types.ts';
import { currentCut } from '../../replica/checkpoints.ts';
import { currentMembers } from '../members/index.ts';
import { clearAlarm, findAlarm, raiseAlarm, type Turn } from '../state/index.ts';
import { checkpointState } from './state.ts';

/** Returns true if the checkpoint would undo a census, and then remembers not to download it again. */
export function refuseIfUndoesCensus(turn: Turn, { id, base }: Checkpoint): boolean {
  if (!undoesCensus(turn, base)) return false;
  checkpointState(turn).refusedIds.add(id);
  return true;
}

/**
 * True if the base gives a remaining member's space to the side that a census removed, by a record that this node does
 * not know. All remaining members agreed on that side's records, so a checkpoint that one of them had passes.
 */
function undoesCensus(turn: Turn, base: CheckpointBase): boolean {
  const { registers, view } = turn.env.replica;
  if (registers.overridden.size === 0 || registers.isOverridden(turn.state.member)) return false;
  const living = new Set(currentMembers(turn));
  const lacksCensus = base.voters.some((voter) => registers.isOverridden(voter));
  // A base that lacks the census can also list members that only the force-forgotten ones knew.
  const isRemoved = (member: MemberId): boolean =>
    lacksCensus ? !living.has(member) : registers.isOverridden(member);
  // A member may really have granted its space, in entries that this node has missed.
  const missedPublishers = publishersOfMissingEntries(turn, base);
  return base.records
    .filter(({ id, owner }) => isRemoved(owner) && view.kindOf(id) === undefined)
    .flatMap((record) => currentOwners(view, record))
    .some((owner) => living.has(owner) && !missedPublishers.has(owner));
}

/** The members that have published entries before the base's cut which this node lacks. */
function publishersOfMissingEntries(
  { env }: Turn,
  { logs }: CheckpointBase,
): ReadonlySet<MemberId> {
  const ownCut = currentCut(env.replica);
  const missed = logs.filter(({ client, next }) => next > (ownCut.get(client) ?? 0));
  return new Set(missed.map(({ publisher }) => publisher));
}

/** The view's owner of the first address of each prefix that the record owns. */
function currentOwners(view: OwnershipView, { pool, owns }: BaseRecord): readonly MemberId[] {
  return owns.flatMap((owned) => {
    const prefix = prefixOf(owned);
    const first = formatPrefix({ ...prefix, length: bitsOf(prefix.family) });
    return view.lookup(pool, first)?.owner ?? [];
  });
}

/** Raises an alarm while members report a refused checkpoint. Discards the refusals that no peer's report needs. */
export function updateRefusedCheckpointAlarm(turn: Turn): void {
  const { reports, refusedIds } = checkpointState(turn);
  const refusedReports = [...reports].filter(([, { id }]) => refusedIds.has(id));
  for (const id of refusedIds)
    if (!refusedReports.some(([, report]) => report.id === id)) refusedIds.delete(id);
  const { registers } = turn.env.replica;
  const members = refusedReports.map(([peer]) => peer).filter((peer) => !registers.isGone(peer));
  const [member] = members.sort();
  if (findAlarm(turn, 'checkpoint', 'undone')?.args?.['member'] !== member)
    clearAlarm(turn, 'checkpoint', 'undone');
  if (member !== undefined) raiseAlarm(turn, 'undone', alarm('checkpoint', 'undone', { member }));
}
