/** L15: once faults have stopped, the name log serves on every member, and its voters follow the membership. */
import type { NameLogStatus } from '@hedgerow/core/internal/nameLog';
import type { World } from '@hedgerow/core/testing';
import type { NameReplica } from './replica.ts';
import { hasDeparted } from './safety.ts';

/** A serving log confirms a call at least this often, in virtual milliseconds. */
const maxSilenceMs = 600_000;

/** Returns how a settled cluster violates L15. `confirmedMs` is the time of the latest confirmed call. */
export function checkLiveness(
  cluster: World,
  running: readonly NameReplica[],
  confirmedMs: number,
): string | undefined {
  const healthy = running.filter(
    ({ node }) => !node.isGone && !node.state?.isInDoubt && !hasDeparted(cluster, node.member),
  );
  if (!canDecide(cluster, healthy)) {
    cluster.excuse('L15', 'too many voters are dead', 'the name log cannot decide');
    return undefined;
  }
  for (const replica of healthy) {
    const problem = replicaProblem(replica);
    if (problem) return `${replica.node.name} ${problem}: ${JSON.stringify(statusOf(replica))}`;
  }
  return cluster.nowMs - confirmedMs > maxSilenceMs ? 'the name log confirms no call' : undefined;
}

function statusOf({ names }: NameReplica): NameLogStatus {
  return names.status() as NameLogStatus;
}

/** True if a majority of the latest voters runs, or else every member, as a census requires. */
function canDecide(cluster: World, healthy: readonly NameReplica[]): boolean {
  const [latest] = healthy.map(statusOf).sort((a, b) => b.index - a.index);
  if (latest === undefined) return false;
  const isRunning = (member: string): boolean => healthy.some(({ node }) => node.member === member);
  // A restored replica has no vote while it waits for an absent peer, or until a majority has admitted its new store.
  const votingReplicas = healthy.filter((replica) => {
    const { unconfirmedBy, hasJoined } = statusOf(replica);
    return (
      latest.voters.includes(replica.node.member) && hasJoined && unconfirmedBy.every(isRunning)
    );
  });
  if (votingReplicas.length * 2 > latest.voters.length) return true;
  return cluster.nodes.every(({ member }) => isRunning(member) || hasDeparted(cluster, member));
}

function replicaProblem(replica: NameReplica): string | undefined {
  const { cluster, isLeaving, pendingLeave } = replica.node;
  const { state, voters, hasJoined } = statusOf(replica);
  if (state !== 'serving') return 'reaches no leader of the name log';
  if (voters.some((member) => hasDeparted(cluster, member))) return 'lists a departed voter';
  if (pendingLeave && voters.length > 1) return 'cannot hand over its vote';
  return hasJoined || isLeaving ? undefined : 'has not become a voter';
}
