/** Ephemeral members in the main mix. They have their own random stream, so they change no other draw of a seed. */
import {
  type Action,
  action,
  bury,
  type FaultEvent,
  type Machine,
  Random,
  tellForget,
  type World,
} from '@hedgerow/core/testing';
import { isWorking } from './probes.ts';

/** No batch joins a run that has had this many nodes. */
const maxTotalNodes = 40;

/** Ephemeral members join together, and later die at the same moment, whatever they are doing. */
export const ephemeralBatch: FaultEvent = {
  name: 'ephemeralBatch',
  args: [
    { name: 'count', says: 'how many join', least: 1, most: 5 },
    { name: 'lastsMs', says: 'how long they run', least: 0, most: 300_000 },
    {
      name: 'removeMs',
      says: 'how soon a controller removes them; 0 for never',
      least: 0,
      most: 60_000,
    },
  ],
  hourly: () => 0,
  draw: (random) => [2 + random.below(4), Math.round(random.scaled(1_000, 300_000)), 0],
  play(cluster, [count = 1, lastsMs = 0, removeMs = 0]) {
    if (cluster.nodes.length + count > maxTotalNodes) return undefined;
    const batch = Array.from({ length: count }, () => cluster.addNode(undefined, true));
    for (const node of batch) node.start();
    cluster.after(lastsMs, () => killBatch(cluster, batch, removeMs));
    return `${count} ephemeral members join, and die after ${lastsMs} ms`;
  },
};

/** The batch survives if the faults have ended, or if fewer than two working members would remain. */
function killBatch(cluster: World, batch: readonly Machine[], removeMs: number): void {
  const survivors = cluster.nodes.filter((node) => isWorking(node) && !batch.includes(node));
  if (cluster.healedAtMs !== undefined || survivors.length < 2) return;
  cluster.injected('dieBeyond');
  for (const node of batch) if (!node.isGone) bury(node, 'dieBeyond');
  cluster.say(() => `${batch.map(({ name }) => name).join(', ')} die together`);
  if (removeMs > 0) cluster.after(removeMs, () => removeBatch(cluster, batch));
}

/** A controller removes the dead with `now`, which allows early checkpoints. */
function removeBatch(cluster: World, batch: readonly Machine[]): void {
  const controller = cluster.nodes.find(isWorking);
  if (controller === undefined || cluster.healedAtMs !== undefined) return;
  cluster.tried.add('forget');
  // A clone of a dead member may still run.
  const dead = batch.filter(({ member }) => cluster.nodesOf(member).every(({ isDead }) => isDead));
  cluster.say(() => `${controller.name} removes ${dead.map(({ name }) => name).join(', ')}`);
  for (const { member } of dead) tellForget(controller, member, true);
}

/** True if ephemeral members join in this seed, as they do in 20% of the seeds. */
export function hasEphemeralMembers(seed: number): boolean {
  return new Random(seed, 211).chance(0.2);
}

/** True if a controller removes the dead workers in this seed, as it does in half of the seeds that have any. */
export function hasController(seed: number): boolean {
  return hasEphemeralMembers(seed) && new Random(seed, 213).chance(0.5);
}

/**
 * Draws one or two batches, which join in the first half of the run. With a controller, three short ones come first,
 * because early checkpoints end once a fault has removed a lasting member.
 */
export function ephemeralActions(seed: number, lastsMs: number): readonly Action[] {
  const random = new Random(seed, 212);
  const removeMs = hasController(seed) ? 5_000 : 0;
  const batches = Array.from({ length: 1 + random.below(2) }, () => {
    const atMs = random.below(lastsMs / 2);
    const [count = 1, batchMs = 0] = ephemeralBatch.draw(random);
    return action(atMs, ephemeralBatch, { count, lastsMs: batchMs, removeMs });
  });
  const shortBatches = (removeMs > 0 ? [10_000, 40_000, 70_000] : []).map((atMs) =>
    action(atMs, ephemeralBatch, { count: 4, lastsMs: 5_000 + random.below(15_000), removeMs }),
  );
  return [...shortBatches, ...batches];
}
