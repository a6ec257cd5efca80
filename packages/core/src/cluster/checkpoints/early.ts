/**
 * Early checkpoints, which keep the history of departed ephemeral members from slowing every later join.
 *
 * Generations also measure how long a departed member stays listed, and how long a grant may be in flight. An early
 * checkpoint therefore needs the support of every lasting member, and none supports it while it knows of anything that
 * needs that time. These rules only withhold signatures, so the safety of the vote does not depend on them.
 */

import type { Proposal } from '../../checkpoint/index.ts';
import type { MemberId } from '../../crypto/index.ts';
import { retentionGenerations } from '../../replica/fold.ts';
import { createPinCheck, departedPins } from '../blocks/index.ts';
import { checkpointTuning } from '../contract/index.ts';
import { currentAcceptor } from '../guarding/index.ts';
import { currentMembers, isEphemeral, lastingAmong, seemsAlive } from '../members/index.ts';
import { estateOf, type Turn } from '../state/index.ts';
import { checkpointState } from './state.ts';
import { isCheckpointDue } from './status.ts';

/** A departed member counts as this many entries, because every joining node pays for it until it is retired. */
const entriesPerDeparture = 100;

/** True if the cluster has ephemeral members, and the regular pace allows no checkpoint now. */
export function isEarly(turn: Turn): boolean {
  if (!turn.env.replica.admissions.hasEphemeral) return false;
  return turn.env.nowMs < checkpointState(turn).regularAtMs || !isCheckpointDue(turn);
}

/** True if this node may take part in an early checkpoint: enough members have departed, and nothing needs more time. */
export function allowsEarlyCheckpoint(turn: Turn): boolean {
  const { checkpointEntries } = checkpointTuning(turn.state.tuning);
  if (newDepartures(turn) < Math.max(1, Math.floor(checkpointEntries / entriesPerDeparture)))
    return false;
  return !needsFullRetention(turn) && !knowsDelayedGrant(turn) && !hasTimedHoldDown(turn);
}

/**
 * True if this node should propose an early checkpoint. Each member pays for it in proportion to the cluster's size, so a
 * large cluster waits for more departures.
 */
export function wantsEarlyCheckpoint(turn: Turn): boolean {
  const members = currentMembers(turn);
  if (isEphemeral(turn) || 2 * newDepartures(turn) < members.length) return false;
  return lastingAmong(turn, members).every((member) => seemsAlive(turn, member));
}

/** True if every lasting member among the voters supports the proposal. */
export function hasLastingSupport(
  turn: Turn,
  { supporters }: Proposal,
  voters: readonly MemberId[],
): boolean {
  return lastingAmong(turn, voters).every((member) => supporters.has(member));
}

/** True for an ephemeral member that may still be in its first heartbeat, in which no node votes. */
export function isTooNewToVote(turn: Turn, member: MemberId): boolean {
  return isEphemeral(turn, member) && !checkpointState(turn).earlierMembers.has(member);
}

/** Notes the current members for `isTooNewToVote`. Called once per heartbeat. */
export function ageMembers(turn: Turn): void {
  if (!turn.env.replica.admissions.hasEphemeral) return;
  const slice = checkpointState(turn);
  slice.earlierMembers = slice.recentMembers;
  slice.recentMembers = new Set(currentMembers(turn));
}

function departedMembers({ env }: Turn): readonly MemberId[] {
  const { members, registers } = env.replica;
  return [...members.keys()].filter((member) => registers.isGone(member));
}

/** How many members have departed since the last checkpoint. */
function newDepartures(turn: Turn): number {
  const ended = turn.env.replica.checkpoint?.base.ended;
  return departedMembers(turn).filter((member) => !ended?.has(member)).length;
}

/**
 * True while a departed member that an operator may have to name again has not been listed for all its generations: one
 * that was lasting, was force-forgotten, or still pins blocks.
 */
function needsFullRetention(turn: Turn): boolean {
  const { checkpoint, registers } = turn.env.replica;
  const generation = checkpoint?.generation ?? 0;
  const pinning = new Set(departedPins(turn.env).map(({ member }) => member));
  return departedMembers(turn)
    .filter(
      (member) =>
        !isEphemeral(turn, member) || registers.isOverridden(member) || pinning.has(member),
    )
    .map((member) => checkpoint?.base.ended.get(member) ?? generation)
    .some((since) => generation - since < retentionGenerations);
}

/**
 * True if a register that this node owns or guards has a grant in flight from before the last checkpoint. Further
 * generations could retire its recipient, or lift the recipient's floor above it.
 */
function knowsDelayedGrant(turn: Turn): boolean {
  const { state, env } = turn;
  const generation = env.replica.checkpoint?.generation ?? 0;
  const outboxOf = (member: MemberId) =>
    member === state.member
      ? estateOf(state).outbox
      : (currentAcceptor(turn, member)?.record.accepted?.cell.value.outbox ?? []);
  return currentMembers(turn).some((member) =>
    outboxOf(member).some((grant) => (grant.generation ?? 0) < generation),
  );
}

/**
 * True if this node has space in a hold-down that a timer will end. Until then its former owner should stay listed: it may
 * still run, and report that. A pinned block may stay in hold-down forever, so it does not count.
 */
function hasTimedHoldDown(turn: Turn): boolean {
  const isPinned = createPinCheck(turn);
  return estateOf(turn.state).holdings.some((each) => each.use === 'resting' && !isPinned(each));
}
