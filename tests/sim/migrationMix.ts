// Small runs in which the first pool is migrated from another allocator, under a mix of faults that the seed draws.
import type * as testing from '@hedgerow/core/testing';

/** A rolled-back database forgets a fence that it had confirmed: see docs/explanation/migration-fence.md. */
const leftOut = ['restore', 'lostTail'];

/** Script and options of a seed. `all`: the simulator, as it is or with a mutant in it. */
export function migrationRun(all: typeof testing, seed: number) {
  const random = new all.Random(seed, 9);
  const mixed = Object.entries(all.mixFaults(random, ['leave', 'revoke', 'seek', 'stop']));
  const others = Object.fromEntries(mixed.filter(([name]) => !leftOut.includes(name)));
  const faults = { ...others, migrate: random.scaled(60, 600) };
  // In every other run the pool is unused at first, so that plain members may begin.
  const actions =
    seed % 2 === 0 ? [{ atMs: 0, name: 'migrate', args: [seed % 5, 5, seed >> 1] }] : [];
  const first = Array.from({ length: seed % 2 === 0 ? 4 : 0 }, (_, at) => ({
    atMs: 3_000 * (at + 1),
    name: 'migrate',
    args: [seed + at, 0, 0],
  }));
  const events = { faults, actions: [...actions, ...first], workload: { add: 60, del: 40 } };
  const script = { seed, nodes: 2 + (seed % 5), lastsMs: 600_000, events };
  return [script, { founders: seed % 3 === 0 ? 2 : 1 }] as const;
}
