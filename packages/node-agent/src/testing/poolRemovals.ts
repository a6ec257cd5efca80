/** Removals of pools in the main mix. They have their own random streams, so they change no other draw of a seed. */
import { formatPrefix, halves, overlaps, prefixOf } from '@hedgerow/core/address';
import type { ClusterEntry } from '@hedgerow/core/internal/entries';
import { type Pools, removalOf } from '@hedgerow/core/internal/membership';
import type { Pool } from '@hedgerow/core/internal/pool';
import { type Action, type FaultEvent, nodeAt, Random, type World } from '@hedgerow/core/testing';

const poolNames = ['trial-a', 'trial-b'] as const;

/**
 * An operator takes the next step in the life of a pool, as one node sees it: adds it, disables it, requests its removal,
 * and stops its containers. Sometimes the operator cancels the removal instead.
 */
export const cyclePool: FaultEvent = {
  name: 'cyclePool',
  args: [
    { name: 'node', says: 'the node', least: 0, most: 1023 },
    {
      name: 'choice',
      says: 'picks the name of a new pool; 0 cancels a removal',
      least: 0,
      most: 11,
    },
  ],
  hourly: () => 0,
  draw: (random) => [random.below(1024), random.below(12)],
  play(cluster, [pick, choice = 0]) {
    const node = nodeAt(cluster, pick);
    if (node.replica === undefined || node.isGone) return undefined;
    const { replicas } = cluster;
    const { pools, view } = node.replica;
    const publish = (entry: ClusterEntry, what: string): string => {
      node.take({ type: 'membership', entries: [entry] });
      return `${node.name} learns that ${what}`;
    };
    const pool = poolNames.map((name) => pools.current.get(name)).find(Boolean);
    if (pool === undefined) {
      const next = newPool(cluster, pools, poolNames[choice % 2] as string);
      if (next === undefined) return undefined;
      const request = replicas.want(next, undefined, pools.nextSequence(next));
      return publish(request, `${next.prefix} is to be pool ${next.name}`);
    }
    const { name } = pool;
    const sequence = pools.nextSequence(pool);
    if (!pool.disabled)
      return publish(replicas.change(name, { disabled: true }, sequence), `${name} is disabled`);
    if (!pool.isEnding) {
      const request = replicas.want(removalOf(pool, view), undefined, sequence);
      return publish(request, `${name} is to be removed`);
    }
    if (choice === 0)
      return publish(replicas.change(name, { disabled: null }, sequence), `${name} is enabled`);
    stopContainers(cluster, pool);
    return `the containers of ${name} stop`;
  },
};

/** A pool in the first free quarter of the spare addresses. */
function newPool({ space: { spare } }: World, pools: Pools, name: string): Pool | undefined {
  if (spare === undefined) return undefined;
  const taken = [...pools.current.values()].map(({ prefix }) => prefixOf(prefix));
  const quarters = (halves(prefixOf(spare.prefix)) ?? []).flatMap((half) => halves(half) ?? []);
  const free = quarters.find((quarter) => !taken.some((each) => overlaps(each, quarter)));
  const epoch = pools.epochFor(name);
  return free && { ...spare, name, prefix: formatPrefix(free), ...(epoch > 0 && { epoch }) };
}

function stopContainers({ nodes, space }: World, { name, prefix }: Pool): void {
  const { from, to } = space.numbersOf(name, prefix);
  for (const { containers, isDead } of nodes) {
    for (let at = isDead ? -1 : containers.running.length - 1; at >= 0; at -= 1) {
      if (containers.running[at]?.addresses.some((each) => each >= from && each < to))
        containers.del(at);
    }
  }
}

/** True if this seed removes pools, as 20% of the seeds without peers do. */
export function removesPools(seed: number): boolean {
  return new Random(seed, 221).chance(0.2);
}

/** Draws 15 to 40 steps, which are enough for several removals. */
export function poolCycleActions(seed: number, lastsMs: number): readonly Action[] {
  const random = new Random(seed, 222);
  return Array.from({ length: 15 + random.below(26) }, () => ({
    atMs: random.below(lastsMs),
    name: cyclePool.name,
    args: cyclePool.draw(random),
  }));
}
