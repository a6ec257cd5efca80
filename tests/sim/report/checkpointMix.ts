// Runs of all other mixes with a checkpoint every 20 entries, and counts of what the checkpoints did.
import { isRetired } from '@hedgerow/core/internal/checkpoint';
import { type Cluster, type ClusterOptions, Random, type Script } from '@hedgerow/core/testing';

/** Seeds from this one on play this mix. */
export const checkpointFrom = 4_220_000_000;

interface Run {
  readonly script: Script;
  readonly options: ClusterOptions;
}

/** A run has this many changes of a host's address, whose entries bring on further checkpoints. */
const announcements = 120;

/** In one run of three, a member lies about checkpoints. */
const lies = { falseProposal: 5, voteTwice: 5, falseCheckpoint: 10 };

/** The same cluster and faults for at most 10 minutes. The shortest time between checkpoints is 1 to 60 s. */
export function withCheckpoints(seed: number, { script, options }: Run): Run {
  if (!('faults' in script.events)) throw new Error('a mix has rates of faults');
  const random = new Random(seed, 14);
  const lastsMs = Math.min(script.lastsMs, 600_000);
  const checkpoints = { entries: 20, everyMs: Math.round(random.scaled(1_000, 60_000)) };
  const added = Array.from({ length: announcements }, () => ({
    atMs: random.below(lastsMs),
    name: 'announce',
    args: [random.below(1024), random.below(250)],
  }));
  const workload = { add: random.scaled(5, 100), del: random.scaled(5, 200), retry: 10 };
  const faults = { ...script.events.faults, ...(random.chance(1 / 3) && lies) };
  const events = {
    workload,
    ...script.events,
    faults,
    actions: [...(script.events.actions ?? []), ...added],
  };
  const { featureLevels: _, ...others } = options;
  return { script: { ...script, seed, lastsMs, events }, options: { ...others, checkpoints } };
}

/** What happened in a finished run, by name. The counts of several runs can be added up. */
export function checkpointCounts({ checkpoints, nodes }: Cluster): ReadonlyMap<string, number> {
  const { generations, recomputed, downloaded, confirmed } = checkpoints;
  const retired = [...new Set(nodes.map(({ member }) => member))].filter((member) =>
    nodes.some(({ replica }) => replica !== undefined && isRetired(replica, member)),
  );
  return new Map([
    ['checkpoints', generations.size],
    ['runs with 3 or more', Number(generations.size >= 3)],
    ['recomputed by a node', recomputed],
    ['downloaded by a node', downloaded],
    ['confirmed by the operator', confirmed],
    ['retired members', retired.length],
    ['runs that retired one', Number(retired.length > 0)],
  ]);
}

/** Such counts in one line. */
export function countsText(counts: ReadonlyMap<string, number>): string {
  return [...counts].map(([name, count]) => `${name}: ${count}`).join(', ');
}
