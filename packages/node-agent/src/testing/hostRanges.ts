/** Hosts with ranges in the main mix. They have their own random streams, so they change no other draw of a seed. */
import { hasHostRanges } from '@hedgerow/core/internal/pool';
import { type Action, type FaultEvent, Random } from '@hedgerow/core/testing';

/** The most blocks among which hosts choose, so that two sometimes name the same one. */
const nameableBlocks = 16;

/** Restarts an agent with another `--range`. */
export const nameRange: FaultEvent = {
  name: 'nameRange',
  args: [
    { name: 'node', says: 'the node', least: 0, most: 1023 },
    { name: 'block', says: 'its range in the first pool; 0: any', least: 0, most: nameableBlocks },
  ],
  hourly: () => 0,
  draw: (random) => [random.below(1024), random.below(nameableBlocks + 1)],
  play(cluster, [pick = 0, block = 0]) {
    const { nodes, space } = cluster;
    const target = nodes[pick % nodes.length];
    const pool = space.all.find(hasHostRanges);
    if (!target?.isUp || target.program || pool === undefined) return undefined;
    const { from, to } = space.range(pool.name, pool.prefix);
    target.crash('stop', false);
    target.namedRanges = block === 0 ? [] : [space.prefixOf(from + ((block - 1) % (to - from)))];
    cluster.after(1_000, () => target.start());
    return `the agent of ${target.name} restarts with ${target.namedRanges[0] ?? 'no named range'}`;
  },
};

/** True if the pools of this seed give each host a range, unless its nodes are peers. */
export function drawsHostRanges(seed: number): boolean {
  return new Random(seed, 201).chance(0.2);
}

/** Draws up to four changes of a host's named range. */
export function namedRangeActions(seed: number, lastsMs: number): readonly Action[] {
  const random = new Random(seed, 202);
  return Array.from({ length: random.below(5) }, () => ({
    atMs: random.below(lastsMs),
    name: nameRange.name,
    args: nameRange.draw(random),
  }));
}
