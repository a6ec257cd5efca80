/** `--forget-after` on simulated nodes: the agent's own policy orders `forget`, and a node without a quorum stops allocating. */
import { hasConfirmedQuorum, isIsolated } from '@hedgerow/core/internal/cluster';
import { type FaultEvent, type SimNode, tellForget } from '@hedgerow/core/testing';
import type { PeerStatus } from '../contract/status.ts';
import {
  type ForgetWatchState,
  observationIntervalMs,
  planUnattendedForgets,
} from '../member/forgetting/unattended.ts';
import { isUnconnectedByDesign, msSinceContact } from '../member/status/peers.ts';

/** Sets `--forget-after` on all present and future nodes, until the faults end. */
export const forgetAfterEvent: FaultEvent = {
  name: 'forgetAfter',
  args: [{ name: 'afterMs', says: 'the value of the option', least: 30_000, most: 300_000 }],
  hourly: () => 0,
  draw: () => [],
  play(cluster, [afterMs = 0]) {
    const observers: (() => void)[] = [];
    const observe = (): void => {
      if (cluster.healedAtMs !== undefined) return;
      for (const node of cluster.nodes) {
        observers[node.index] ??= createForgetAfterTick(node as SimNode, afterMs);
        observers[node.index]?.();
      }
      cluster.after(observationIntervalMs(afterMs), observe);
    };
    observe();
    return `all nodes forget members that are unreachable for ${afterMs} ms`;
  },
};

function createForgetAfterTick(node: SimNode, afterMs: number): () => void {
  const { cluster } = node;
  const dueMembers = createForgetPolicy(node, afterMs);
  let lastQuorumMs = cluster.nowMs;
  return () => {
    const { state, replica } = node;
    if (state === undefined || node.pausedUntilMs > cluster.nowMs) return;
    if (hasConfirmedQuorum(state)) lastQuorumMs = cluster.nowMs;
    if (cluster.nowMs - lastQuorumMs >= afterMs && !isIsolated(state))
      node.take({ type: 'isolated', afterMs });
    const isIdle = !state.booted || state.quarantined || state.isLeaving;
    if (isIdle || !replica?.admissions.mayOrder(node.member)) return;
    for (const member of dueMembers()) {
      if (cluster.nodesOf(member).some(({ isDead }) => !isDead))
        cluster.wronglyForgotten.add(member);
      cluster.tried.add('forget');
      cluster.say(() => `— ${node.name} forgets ${member} after ${afterMs} ms`);
      tellForget(node, member, false, false);
    }
  };
}

/** Returns a function that lists the members that the node must now forget. Call it every `observationIntervalMs`. */
export function createForgetPolicy(node: SimNode, forgetAfterMs: number): () => readonly string[] {
  const pendingForgets = new Set<string>();
  let watch: ForgetWatchState = { gone: {}, forgotten: {} };
  let [lastStartCount, seenOutcomes] = [-1, 0];
  return () => {
    const elapsedMs = lastStartCount === node.life ? observationIntervalMs(forgetAfterMs) : 0;
    if (elapsedMs === 0) {
      watch = { gone: {}, forgotten: watch.forgotten };
      pendingForgets.clear();
    }
    const refusedMembers = node.forgotten
      .slice(seenOutcomes)
      .filter(({ member, outcome }) => pendingForgets.delete(member) && outcome === 'refused')
      .map(({ member }) => member);
    [lastStartCount, seenOutcomes] = [node.life, node.forgotten.length];
    const orders = planUnattendedForgets(watch, {
      peers: peersOf(node),
      elapsedMs,
      forgetAfterMs,
      refused: refusedMembers,
    });
    watch = orders.watch;
    for (const member of orders.dial)
      node.cluster.links.send(node, member, { type: 'syncHash', hash: node.replica?.mark() ?? '' });
    const due = orders.forget.filter((member) => !pendingForgets.has(member));
    for (const member of due) pendingForgets.add(member);
    return due;
  };
}

/** The fields of `status` that the policy reads. */
function peersOf({ state, replica, cluster, clock, member: self }: SimNode): readonly PeerStatus[] {
  const env = { nowMs: clock.localMs(cluster.nowMs) };
  const parts = { shell: { state }, env } as Parameters<typeof isUnconnectedByDesign>[0];
  const others = [...(replica?.present.keys() ?? [])].filter((member) => member !== self);
  return others.map((member) => {
    const connected = state?.peers.get(member)?.connected === true;
    const apart = !connected && isUnconnectedByDesign(parts, member);
    const revoked = !replica?.admissions.isAdmitted(member);
    const lastHeardMs = msSinceContact(parts, member);
    return { member, name: member, connected, apart, revoked, lastHeardMs } as PeerStatus;
  });
}
