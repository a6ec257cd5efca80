/** L4: no storm. Traffic returns to the idle rate, and what a node stores in a minute is bounded, whatever happens to it. */
import type { Checker, Machine, World } from '../contract/index.ts';
import { hasNoQuorum, isSealed } from '../truth/index.ts';

/** The writes allowed per node in the quiet period: recently opened, unused blocks may still return to reserve. */
const maxQuietWrites = 4;

/**
 * Bounds the traffic of an idle cluster. Each node may:
 * - compare hashes with one peer per period, in at most four messages;
 * - send heartbeats to its guardians;
 * - tell all peers if it is in contact with a removed member whose register it guarded;
 * - repeat an unserved request for space to all members, after the longest backoff.
 */
export function idleTrafficBounded(): Checker {
  let writes = 0;
  return {
    invariant: 'L4',
    says: 'traffic returns to the idle rate',
    stored({ cluster }) {
      if (cluster.quiet === undefined) return undefined;
      writes += 1;
      const maxTotalWrites = maxQuietWrites * cluster.nodes.length;
      if (writes <= maxTotalWrites || isForcedToRevote(cluster)) return undefined;
      return `${writes} writes in an idle cluster: a loop does not terminate`;
    },
    settled(cluster) {
      const { quiet: baseline, links, nodes, steps, nowMs } = cluster;
      if (baseline === undefined) return undefined;
      if (writes > maxQuietWrites * nodes.length && isForcedToRevote(cluster))
        return void cluster.excuse('L4', 'a Byzantine member', 'checkpoint rounds do not end');
      const durationMs = nowMs - baseline.sinceMs;
      let maxMessages = 16 * nodes.length;
      for (const node of nodes) {
        maxMessages +=
          idleMessageBudget(node, durationMs) +
          disputeMessageBudget(node, durationMs) +
          retryMessageBudget(node, durationMs);
      }
      const sent = links.sent - baseline.sent;
      if (sent > maxMessages) {
        return `${sent} messages in ${durationMs / 1000} idle seconds; the limit is ${Math.ceil(maxMessages)}`;
      }
      const stepCount = steps - baseline.steps;
      const maxSteps = 3 * maxMessages + nodes.length * (durationMs / 1_000);
      if (stepCount <= maxSteps) return undefined;
      return `${stepCount} steps in ${durationMs / 1000} idle seconds; the limit is ${Math.ceil(maxSteps)}`;
    },
  };
}

/**
 * True while a Byzantine member keeps proposing a checkpoint that only it voted for. Each round forces another vote.
 */
function isForcedToRevote({ checkpoints, nodes }: World): boolean {
  return nodes.some(({ member, replica }) => {
    if (checkpoints?.liars.has(member) !== true) return false;
    const latestProposal = replica?.proposals?.latestOf(member);
    return (
      latestProposal?.votes.size === 1 &&
      (replica?.proposals?.roundOf(member) ?? 0) > latestProposal.round
    );
  });
}

/** The most messages that one idle node sends in `durationMs`. */
function idleMessageBudget({ state, replica, cluster }: Machine, durationMs: number): number {
  if (state === undefined) return 0;
  const { nodes } = cluster;
  let maxMessages = (durationMs / (state.tuning.syncMs * 0.75)) * 4;
  const guardians = state.register.proposing?.proposer.set.members.length ?? 0;
  const heartbeats = Math.ceil(durationMs / (state.tuning.heartbeatMs * 0.9));
  maxMessages += guardians * (heartbeats + 2 * maxQuietWrites);
  // An heir sends a hold-down report with each heartbeat. Allow for those even if its hold-down has ended by now.
  const isHeir = Object.keys(state.register.value.estate.in).some((from) =>
    replica?.registers.isGone(from),
  );
  if (isHeir || state.holdDownDeadlines.size > 0) maxMessages += guardians * heartbeats;
  const connected = [...state.peers].flatMap(([peer, each]) => (each.connected ? [peer] : []));
  const connectedDeparted = connected.filter(
    (peer) => state.keptEpochs.has(peer) && replica?.registers.isGone(peer),
  );
  maxMessages += connectedDeparted.length * connected.length * (heartbeats + 1);
  const rounds = durationMs / (state.tuning.roundPauseMaxMs * 0.75);
  for (const { answers, pausesAll } of state.demands.values()) {
    if (answers.size > 0) maxMessages += rounds * 2 * (pausesAll ? nodes.length - 1 : 3);
  }
  const resends = durationMs / (state.tuning.resendMaxMs * 0.75);
  const stuckGrants = state.register.value.estate.outbox.filter(({ to }) =>
    acceptsNoGrants(cluster, to),
  );
  return maxMessages + stuckGrants.length * resends * 2;
}

/** True for a running member that accepts no grants, because it is quarantined or sealed. Donors keep resending. */
function acceptsNoGrants(cluster: World, member: string): boolean {
  const isEnded = isSealed(cluster, member);
  return cluster
    .nodesOf(member)
    .some(({ state }) => state !== undefined && (state.quarantined || isEnded));
}

/**
 * The permanent extra traffic after a member granted the same addresses twice. Guardians offer the disputed grant to
 * its recipient at each heartbeat. A donor rereads its register whenever a requester reports a grant that it does not
 * know.
 */
function disputeMessageBudget({ state, member, cluster }: Machine, durationMs: number): number {
  if (state === undefined || cluster.equivocations.length === 0) return 0;
  const { heartbeatMs, registerMaxMs, roundPauseMaxMs } = state.tuning;
  const { in: acceptedCounters } = state.register.value.estate;
  const isRequesting = [...state.demands.values()].some(({ answers }) => answers.size > 0);
  const rounds = isRequesting ? durationMs / (roundPauseMaxMs * 0.75) : 0;
  const retries = durationMs / (registerMaxMs * 0.5);
  let maxMessages = 0;
  for (const other of cluster.registers.all()) {
    const guardians = other.guardians.members.length;
    const isWaiting = other.outbox.some(
      ({ to, record: { body } }) => to === member && cluster.isTainted(body.pool, body.prefix),
    );
    if (isWaiting) maxMessages += guardians * (durationMs / (heartbeatMs * 0.9) + 2 * retries);
    if ((acceptedCounters[other.member] ?? 0) > (other.out[member] ?? 0)) {
      maxMessages += rounds * state.demands.size * 2 * guardians;
    }
  }
  return maxMessages;
}

/** The round trips of one stuck recovery attempt: read the register, read the proof, try the next step. */
const roundTripsPerRetry = 3;

/**
 * Returns how many messages this node may send in `durationMs` for retries that only an operator can end. Owners and
 * guardians keep reading registers that have no quorum. A recipient reads a quarantined donor's register each time a
 * guardian offers one of that donor's grants.
 */
function retryMessageBudget({ state, member, cluster }: Machine, durationMs: number): number {
  if (state === undefined) return 0;
  const { heartbeatMs, registerMaxMs } = state.tuning;
  let maxMessages = 0;
  for (const { member: owner, outbox } of cluster.registers.all()) {
    const sets = cluster.registers.setsOf(owner);
    const guardians = Math.max(0, ...sets.map((set) => set.members.length));
    const guardianIds = sets.flatMap(({ members }) => members.map((each) => each.member));
    const messagesPerRetry = 2 * roundTripsPerRetry * guardians;
    const isOwnerOrGuardian = owner === member || guardianIds.includes(member);
    if (isOwnerOrGuardian && hasNoQuorum(cluster, owner))
      maxMessages += messagesPerRetry * (durationMs / (registerMaxMs * 0.5));
    const hasStuckIncomingGrant =
      outbox.some(({ to }) => to === member) && acceptsNoGrants(cluster, owner);
    if (hasStuckIncomingGrant)
      maxMessages += guardians * (1 + messagesPerRetry) * (durationMs / (heartbeatMs * 0.9));
  }
  return maxMessages;
}

/** The most durable writes allowed per node and virtual minute. Normal operation stays far below it. */
const maxWritesPerMinute = 600;

/** Counts writes by node and minute. */
export function noWriteStorm(): Checker {
  const writeCounts = new Map<Machine, { minute: number; writes: number }>();
  return {
    invariant: 'L4',
    says: 'no node writes without end',
    stored(node) {
      const minute = Math.floor(node.cluster.nowMs / 60_000);
      let count = writeCounts.get(node);
      if (count?.minute !== minute) {
        count = { minute, writes: 0 };
        writeCounts.set(node, count);
      }
      count.writes += 1;
      if (count.writes <= maxWritesPerMinute) return undefined;
      return `${node.name} stored ${count.writes} times in one minute: a storm of writes`;
    },
  };
}
