/** Ephemeral members in the main mix. They have their own random stream, so they change no other draw of a seed. */
import {
  type Action,
  action,
  bury,
  type FaultEvent,
  type Machine,
  Random,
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
  ],
  hourly: () => 0,
  draw: (random) => [2 + random.below(4), Math.round(random.scaled(1_000, 300_000))],
  play(cluster, [count = 1, lastsMs = 0]) {
    if (cluster.nodes.length + count > maxTotalNodes) return undefined;
    const batch = Array.from({ length: count }, () => cluster.addNode(undefined, true));
    for (const node of batch) node.start();
    cluster.after(lastsMs, () => killBatch(cluster, batch));
    return `${count} ephemeral members join, and die after ${lastsMs} ms`;
  },
};

/** The batch survives if the faults have ended, or if fewer than two working members would remain. */
function killBatch(cluster: World, batch: readonly Machine[]): void {
  const survivors = cluster.nodes.filter((node) => isWorking(node) && !batch.includes(node));
  if (cluster.healedAtMs !== undefined || survivors.length < 2) return;
  cluster.injected('dieBeyond');
  for (const node of batch) if (!node.isGone) bury(node, 'dieBeyond');
  cluster.say(() => `${batch.map(({ name }) => name).join(', ')} die together`);
}

/** True if ephemeral members join in this seed, as they do in 20% of the seeds. */
export function hasEphemeralMembers(seed: number): boolean {
  return new Random(seed, 211).chance(0.2);
}

/** Draws one or two batches, which join in the first half of the run. */
export function ephemeralActions(seed: number, lastsMs: number): readonly Action[] {
  const random = new Random(seed, 212);
  return Array.from({ length: 1 + random.below(2) }, () => {
    const atMs = random.below(lastsMs / 2);
    const [count = 1, batchMs = 0] = ephemeralBatch.draw(random);
    return action(atMs, ephemeralBatch, { count, lastsMs: batchMs });
  });
}
