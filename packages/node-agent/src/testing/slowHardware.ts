/** Simulates a node whose votes queue behind its disk, and whose checkpoint computations take many steps. */
import { type Action, action, type FaultEvent, type Random } from '@hedgerow/core/testing';

/** A restart resets the share of a checkpoint job, so the fault sets it again at this interval. */
const reapplyIntervalMs = 1_000;

/** Slows one node's disk until the faults end, and its checkpoint computations until the next restart after that. */
export const slowHardware: FaultEvent = {
  name: 'slowHardware',
  args: [
    { name: 'node', says: 'picks the node', least: 0, most: 11 },
    { name: 'voteMs', says: 'the longest write of a vote', least: 20, most: 1_000 },
    { name: 'items', says: "one step's share of a checkpoint job", least: 2, most: 32 },
  ],
  hourly: () => 0,
  draw: () => [],
  play(cluster, [pick = 0, voteMs = 0, items = 2]) {
    const node = cluster.nodes[pick % cluster.nodes.length];
    if (node === undefined) return undefined;
    const reapplySlowness = (): void => {
      const isActive = cluster.healedAtMs === undefined;
      node.disk.voteMs = isActive ? voteMs : undefined;
      if (node.state?.checkpoints) Object.assign(node.state.checkpoints, { itemsPerStep: items });
      if (isActive) cluster.after(reapplyIntervalMs, reapplySlowness);
    };
    reapplySlowness();
    return `${node.name} takes up to ${voteMs} ms to store a vote, and computes ${items} items per step`;
  },
};

/** Draws the actions that slow one to three nodes. */
export function slowHardwareActions(random: Random): readonly Action[] {
  return Array.from({ length: 1 + random.below(3) }, () =>
    action(0, slowHardware, {
      node: random.below(12),
      voteMs: Math.round(random.scaled(20, 1_000)),
      items: Math.round(random.scaled(2, 32)),
    }),
  );
}
