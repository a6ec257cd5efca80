/**
 * Checks that a member that was forgotten while it ran stops allocating once it can know of its removal. This is part
 * of invariant S1: no address is live on two nodes.
 */
import { estateOf, type NodeState } from '../../cluster/state/index.ts';
import type { Checker, Machine } from '../contract/index.ts';

/** A node must learn of its removal within this many sync and heartbeat periods of contact with a peer that knows. */
const maxPeriodsToLearnRemoval = 20;

/**
 * Records when each agent knows, or should know, that its addresses belong to others: it was forgotten, has left, or
 * was quarantined as a clone or after a rollback. From then on the plugin must allocate nothing there, even while the
 * agent is down, until a later start is trusted again.
 */
export function stopsAfterRemoval(): Checker {
  const stopReasons = new Map<Machine, string>();
  const informedPeerSinceMs = new Map<Machine, number>();

  return {
    invariant: 'S1',
    says: 'who can know that others have its addresses gives out none',
    claimed(node, address) {
      const reason = stopReasons.get(node);
      if (reason === undefined) return undefined;
      return `${node.name} allocates ${node.cluster.space.textOf(address)} although ${reason}`;
    },
    stepped(node) {
      const { state, cluster } = node;
      if (state === undefined) return undefined;
      const reason = reasonToStop(node, state);
      if (reason !== undefined) stopReasons.set(node, reason);
      else if (!state.quarantined) stopReasons.delete(node);
      if (reason !== undefined || !hasInformedPeer(node)) {
        informedPeerSinceMs.delete(node);
        return undefined;
      }
      const sinceMs = informedPeerSinceMs.get(node) ?? cluster.nowMs;
      informedPeerSinceMs.set(node, sinceMs);
      const { syncMs, heartbeatMs } = state.tuning;
      if (cluster.nowMs - sinceMs > maxPeriodsToLearnRemoval * (syncMs + heartbeatMs)) {
        stopReasons.set(node, 'members that know of its removal have long been reachable');
      }
      return undefined;
    },
  };
}

/** The evidence from which this agent knows that it must stop allocating, if it has any. */
function reasonToStop({ member, replica }: Machine, state: NodeState): string | undefined {
  if (replica?.registers.isGone(member)) return 'its replicated set records its removal';
  if (estateOf(state).sealed) return 'its register is sealed';
  if (!state.quarantined) return undefined;
  // Ignore the alarm `strays`, because a node whose run directory was wiped keeps allocating from its remaining blocks.
  const stoppingAlarm = [...state.alarms.values()].find(({ countsLive, code }) => {
    return countsLive && code !== 'strays';
  });
  return stoppingAlarm === undefined ? undefined : `it raised ${stoppingAlarm.code}`;
}

/** True while a connected, working agent knows that this node's member has departed. */
function hasInformedPeer({ cluster, member, state }: Machine): boolean {
  if (!cluster.wronglyForgotten.has(member) && !cluster.returned.has(member)) return false;
  return cluster.nodes.some(
    ({ replica, pausedUntilMs, member: other }) =>
      replica?.registers.isGone(member) === true &&
      pausedUntilMs <= cluster.nowMs &&
      state?.peers.get(other)?.connected === true,
  );
}
