/**
 * L6: dead guardians are replaced within a few heartbeats while a quorum remains, whether the register's owner runs or is dead too.
 * So are ephemeral ones, once three lasting members work.
 */
import { isDraining, mayGuard, minLastingMembers } from '../../cluster/members/index.ts';
import type { Checker, Machine, World } from '../contract/index.ts';
import { hasNoQuorum, isFenced, isRemoved, isStopped } from '../truth/index.ts';

/**
 * The most heartbeats until a dead guardian is replaced. It allows for a dead owner, whose guardians must first notice
 * its silence and then dial each other.
 */
const maxHeartbeatsToReplace = 12;
/** Extra milliseconds for reconnections and retries, whose delays do not depend on the heartbeat interval. */
const reconnectSlackMs = 120_000;

/**
 * Checks that dead guardians are replaced in time, once per heartbeat after faults have stopped. The time limit
 * restarts when a delayed message of a dead owner or guardian arrives, because its recipient must assume that the
 * sender is alive.
 */
export function deadGuardiansReplaced(): Checker {
  let problemSinceMs = new Map<string, number>();
  let nextCheckMs = 0;
  const lastContactMs = new Map<string, number>();
  return {
    invariant: 'L6',
    says: 'a dead guardian is replaced while a quorum remains',
    stepped({ cluster, state }, input) {
      const { nowMs, healedAtMs } = cluster;
      if (healedAtMs === undefined || state === undefined) return undefined;
      const isFromPeer = input.type === 'message' || input.type === 'gossip';
      if (isFromPeer && state.peers.get(input.from)?.connected !== true)
        lastContactMs.set(input.from, nowMs);
      if (nowMs < nextCheckMs) return undefined;
      const { heartbeatMs } = state.tuning;
      nextCheckMs = nowMs + heartbeatMs;
      const previousSinceMs = problemSinceMs;
      problemSinceMs = new Map();
      const healthyNodes = cluster.nodes.filter(isHealthy);
      for (const owner of cluster.nodes) {
        const deadGuardians = replaceableGuardians(cluster, owner, healthyNodes);
        for (const dead of deadGuardians) {
          const violation = `${dead} is dead and still a guardian of ${owner.name}`;
          const contactTimesMs = [...deadGuardians, owner.member].map(
            (member) => lastContactMs.get(member) ?? 0,
          );
          const sinceMs = Math.max(previousSinceMs.get(violation) ?? nowMs, ...contactTimesMs);
          problemSinceMs.set(violation, sinceMs);
          const isLate = nowMs - sinceMs > maxHeartbeatsToReplace * heartbeatMs + reconnectSlackMs;
          if (isLate && !hasNoQuorum(cluster, owner.member))
            return `${violation} after ${Math.round((nowMs - sinceMs) / 1000)} seconds`;
        }
      }
      return undefined;
    },
    settled: findEphemeralGuardian,
  };
}

/** The dead guardians of a register, if all its other guardians work and enough members can replace them. */
function replaceableGuardians(
  cluster: World,
  owner: Machine,
  healthyNodes: readonly Machine[],
): readonly string[] {
  const { member } = owner;
  const { registers } = cluster;
  if (!healthyNodes.includes(owner) && !isStopped(cluster, member)) return [];
  if (isRemoved(cluster, member)) return [];
  const { epoch = 0, members = [] } = registers.setsOf(member).at(-1) ?? {};
  const guardians = members.map((each) => each.member);
  const dead = guardians.filter((each) => isStopped(cluster, each));
  if (dead.length === 0) return [];
  // Collect the members that could be guardians in the next epoch. A store that stopped voting in that epoch cannot,
  // and a clone and its original count once.
  const eligibleMembers = new Set(
    healthyNodes
      .filter((node) => mayGuardInViewOf(node, node.member, member))
      .filter(({ disk }) => disk.acceptors.get(`${member} ${epoch + 1}`)?.abstains === undefined)
      .map((node) => node.member),
  );
  const eligibleGuardians = guardians.filter((each) => eligibleMembers.has(each));
  if (
    eligibleGuardians.length + dead.length < guardians.length ||
    eligibleMembers.size < guardians.length
  )
    return [];
  return isFenced(cluster, member) ? [] : dead;
}

function mayGuardInViewOf({ state, replica }: Machine, member: string, owner: string): boolean {
  if (state === undefined || replica === undefined) return true;
  return mayGuard({ state, env: { replica } }, member, owner);
}

/** Names an ephemeral guardian of another member, although three lasting members work and could have replaced it. */
function findEphemeralGuardian(cluster: World): string | undefined {
  const healthyNodes = cluster.nodes.filter(isHealthy);
  const isEphemeral = (member: string): boolean =>
    healthyNodes.some(({ replica }) => replica?.admissions.isEphemeral(member));
  const lasting = healthyNodes.filter(
    ({ member, state }) => !isEphemeral(member) && state !== undefined && !isDraining(state),
  );
  if (new Set(lasting.map(({ member }) => member)).size < minLastingMembers) return undefined;
  for (const { member: owner, name } of healthyNodes) {
    if (hasNoQuorum(cluster, owner) || isFenced(cluster, owner)) continue;
    const { members = [] } = cluster.registers.setsOf(owner).at(-1) ?? {};
    const guardian = members.find(({ member }) => member !== owner && isEphemeral(member));
    if (guardian) return `${guardian.member} is ephemeral and still a guardian of ${name}`;
  }
  return undefined;
}

function isHealthy({ state, isGone, isLeaving, replica, member }: Machine): boolean {
  if (state === undefined || isGone || isLeaving) return false;
  return state.booted && !state.quarantined && replica?.registers.isGone(member) === false;
}
