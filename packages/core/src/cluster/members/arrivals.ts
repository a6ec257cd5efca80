/**
 * Follows the members that are joining. When many join at once, each knows that the others are admitted long before they
 * have started and connected, and all answer slowly. A node that knows this chooses its guardians once, and does not add to
 * the load by repeating its requests. This affects only timing; safety never depends on it.
 */
import type { MemberId } from '../../crypto/types.ts';
import { type NodeState, sliceOf, type Turn } from '../state/index.ts';

/** For each newcomer, arrivals may pause this long before this node stops expecting more. Milliseconds. */
const pausePerNewcomerMs = 2_000;
/** This node expects no arrival later than this after the last admission. Milliseconds. */
const maxArrivalMs = 40_000;
/** Fewer newcomers are no crowd, and leave the timeouts as they are. */
const minCrowdSize = 4;
/** Further newcomers lengthen no wait. */
const maxCountedNewcomers = 6;

/** Starts to follow arrivals. The members that this node knows by now are none. */
export function watchArrivals(turn: Turn): void {
  sliceOf(turn.state, 'members').arrivals = {
    replicaSize: turn.env.replica.size,
    connectedCount: 0,
    admittedCount: turn.env.replica.admissions.members().length,
    admittedAtMs: Number.NEGATIVE_INFINITY,
    expectedCount: 0,
    expectedLastingCount: 0,
    newcomerCount: 0,
    progress: 0,
    untilMs: Number.NEGATIVE_INFINITY,
  };
}

/** Extends the wait for arrivals if a member was admitted, has started or has connected. */
export function updateArrivals(turn: Turn): void {
  const { arrivals } = sliceOf(turn.state, 'members');
  if (arrivals === undefined) return;
  const { nowMs, replica } = turn.env;
  if (nowMs >= arrivals.untilMs) arrivals.newcomerCount = 0;
  const connectedCount = [...turn.state.peers.values()].filter((peer) => peer.connected).length;
  if (replica.size === arrivals.replicaSize && connectedCount === arrivals.connectedCount) return;
  arrivals.replicaSize = replica.size;
  arrivals.connectedCount = connectedCount;
  const admitted = replica.admissions.members();
  if (admitted.length > arrivals.admittedCount) arrivals.admittedAtMs = nowMs;
  arrivals.admittedCount = admitted.length;
  const latestMs = arrivals.admittedAtMs + maxArrivalMs;
  if (nowMs >= latestMs) return;
  const expected = admitted.filter((member) => mayRun(turn, member));
  const newcomers = expected.filter((member) => (replica.pins.of(member)?.sequence ?? 0) <= 1);
  const count = Math.min(newcomers.length, maxCountedNewcomers);
  const progress = expected.length + replica.present.size + connectedCount;
  if (progress > arrivals.progress)
    arrivals.untilMs = Math.min(latestMs, nowMs + count * pausePerNewcomerMs);
  arrivals.progress = progress;
  arrivals.expectedCount = expected.length;
  arrivals.expectedLastingCount = expected.filter(
    (each) => !replica.admissions.isEphemeral(each),
  ).length;
  arrivals.newcomerCount = nowMs < arrivals.untilMs ? count : 0;
}

/** False for a member that has departed or is leaving, or whose connection has ended. */
function mayRun({ state, env }: Turn, member: MemberId): boolean {
  const { connected, lostAtMs, isLeaving } = state.peers.get(member) ?? {};
  const isLost = !connected && lostAtMs !== undefined;
  return !isLost && !isLeaving && !env.replica.registers.isGone(member);
}

/** How many members this node expects to run soon, including itself. It is 0 unless some are arriving. */
export function expectedMemberCount({ arrivals }: NodeState): number {
  return arrivals?.newcomerCount ? arrivals.expectedCount : 0;
}

/** How many of the expected members are not ephemeral. */
export function expectedLastingCount({ arrivals }: NodeState): number {
  return arrivals?.newcomerCount ? arrivals.expectedLastingCount : 0;
}

/** True while many members are arriving. */
export function isInCrowd({ arrivals }: NodeState): boolean {
  return (arrivals?.newcomerCount ?? 0) >= minCrowdSize;
}

/** Lengthens a timeout by the number of newcomers, while they are a crowd. */
export function stretchInCrowd(state: NodeState, timeoutMs: number): number {
  return state.arrivals && isInCrowd(state) ? state.arrivals.newcomerCount * timeoutMs : timeoutMs;
}
