// Small pools: situations in which a container must get an address, or learn why it cannot.
import { formatPrefix, prefixOf, subtract } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/pool';
import type { Cluster, ClusterOptions, SimNode } from '@hedgerow/core/testing';
import { at, clusterOf, minute, separate, type Testing, wait } from './stage.ts';

const lan = { name: 'default', prefix: '10.0.0.0/24', subnet: 'pool' } as const;
const slice: Pool = { ...lan, blockLength: 32, range: ['10.0.0.200-10.0.0.250'] };
const twoBlocks: Pool = { ...lan, prefix: '10.0.0.0/27', blockLength: 28 };
const size = 51;

/** With the default tuning. `heal` makes L8 apply. */
function stage(
  all: Testing,
  nodes: number,
  pool: Pool,
  more: Pick<ClusterOptions, 'offlineBlocks' | 'runDir'> = {},
): Cluster {
  const cluster = clusterOf(all, 1, nodes, { pools: [pool], tuning: {}, ...more });
  cluster.heal();
  wait(cluster, 3 * minute);
  return cluster;
}

const running = ({ nodes }: Cluster): number =>
  nodes.reduce((sum, { containers }) => sum + containers.running.length, 0);

/** Starts one container on each of these nodes at once. Returns how many got an address. */
function start(cluster: Cluster, nodes: readonly SimNode[]): number {
  const before = running(cluster);
  for (const node of nodes) node.containers.add();
  wait(cluster, 5_500);
  return running(cluster) - before;
}

const times = (count: number, node: (index: number) => SimNode): readonly SimNode[] =>
  Array.from({ length: count }, (_, index) => node(index));

function stopAll({ containers }: SimNode): void {
  while (containers.del(0) !== undefined);
}

/** What a node found when a container got no address. */
function refusal(cluster: Cluster, node: SimNode): string | undefined {
  if (start(cluster, [node]) > 0) return 'an address';
  return [...(node.state?.searches?.values() ?? [])][0]?.shortage?.kind;
}

/** The first violation, or the first step whose result is not the expected one. */
function verdict(
  cluster: Cluster,
  ...steps: readonly [string, unknown, unknown][]
): string | undefined {
  const wrong = steps.find(([, got, expected]) => got !== expected);
  return cluster.violation?.message ?? (wrong && `${wrong[0]}: ${wrong[1]}, not ${wrong[2]}`);
}

const records = (cluster: Cluster): number => at(cluster, 0).replica?.size ?? 0;

/** The whole slice at once on all nodes, then one too many, then again after some have stopped. */
export function lanSlice(
  all: Testing,
  nodes = 5,
  more: Pick<ClusterOptions, 'runDir'> = {},
): string | undefined {
  const cluster = stage(all, nodes, slice, more);
  const idle = cluster.nodes.flatMap(({ state }) => [...(state?.blocks.values() ?? [])]).length;
  const first = start(
    cluster,
    times(size, (index) => at(cluster, (index * index) % nodes)),
  );
  const full = refusal(cluster, at(cluster, 2));
  const before = records(cluster);
  for (let waves = 0; waves < 5; waves += 1) start(cluster, cluster.nodes);
  const moved = records(cluster) - before;
  for (const node of [at(cluster, 0), at(cluster, 1)]) stopAll(node);
  const stopped = size - running(cluster);
  const cooling = refusal(cluster, at(cluster, 2));
  wait(cluster, 30_000);
  const second = start(
    cluster,
    times(stopped, (index) => at(cluster, 2 + (index % (nodes - 2)))),
  );
  return verdict(
    cluster,
    ['idle nodes leave half of the slice in reserve', idle <= Math.max(nodes, size / 2), true],
    ['started', first, size],
    ['one too many', full, 'full'],
    ['grants in a full pool', moved, 0],
    ['right after the stop', cooling, 'cooldown'],
    ['started elsewhere', second, stopped],
  );
}

/** One node needs the whole slice at once, and later another one does. */
function allOnOne(all: Testing): string | undefined {
  const cluster = stage(all, 4, slice);
  const first = start(
    cluster,
    times(size, () => at(cluster, 1)),
  );
  stopAll(at(cluster, 1));
  wait(cluster, 31_000);
  const second = start(
    cluster,
    times(size, () => at(cluster, 2)),
  );
  return verdict(cluster, ['on one node', first, size], ['on the next', second, size]);
}

/** More nodes than blocks: a container runs on each node in turn, and every node is ready. Then both blocks are partly used. */
function fewBlocks(all: Testing): string | undefined {
  const cluster = stage(all, 4, twoBlocks);
  const served = cluster.nodes.filter((node) => {
    const isServed = start(cluster, [node]) === 1;
    stopAll(node);
    wait(cluster, 31_000);
    return isServed;
  });
  const ready = cluster.nodes.filter(({ state }) => state?.onDemand?.has(lan.name));
  const both = start(cluster, [at(cluster, 0), at(cluster, 1)]);
  return verdict(
    cluster,
    ['served', served.length, 4],
    ['ready', ready.length, 4],
    ['on two nodes', both, 2],
    ['on a third', refusal(cluster, at(cluster, 2)), 'stranded'],
  );
}

/** The last free address is on a node that cannot be reached. */
function lastCutOff(all: Testing): string | undefined {
  const cluster = clusterOf(all, 1, 5, { pools: [slice], tuning: {} });
  const far = at(cluster, 4);
  start(
    cluster,
    times(size, (index) => at(cluster, index % 5)),
  );
  far.containers.del(0);
  wait(cluster, 31_000);
  for (const node of cluster.nodes) if (node !== far) separate(cluster, node, far);
  wait(cluster, minute);
  const apart = refusal(cluster, at(cluster, 1));
  cluster.links.mendAll();
  wait(cluster, minute);
  return verdict(
    cluster,
    ['cut off', apart, 'unreachable'],
    ['connected', start(cluster, [at(cluster, 1)]), 1],
  );
}

/** A network uses one address of a pool. Each node in turn gets the block for it, and nothing else moves. */
function narrowNetwork(all: Testing): string | undefined {
  const cluster = stage(all, 3, { ...lan, blockLength: 32 });
  const excluded = subtract(prefixOf(lan.prefix), [prefixOf('10.0.0.77/32')]).map(formatPrefix);
  const before = records(cluster);
  const served = cluster.nodes.filter((node) => {
    node.take({ type: 'wanted', pool: lan.name, excluded });
    wait(cluster, 2_000);
    return node.state?.blocks.get('default 10.0.0.77/32')?.phase === 'open';
  });
  return verdict(
    cluster,
    ['served', served.length, 3],
    ['few grants', records(cluster) - before <= 6, true],
  );
}

/** Offline blocks stay where they are, and are not called allocated. */
function offlineStays(all: Testing): string | undefined {
  const cluster = stage(all, 3, slice, { offlineBlocks: 1 });
  const started = start(
    cluster,
    times(size - 2, () => at(cluster, 1)),
  );
  return verdict(
    cluster,
    ['started', started, size - 2],
    ['one more', refusal(cluster, at(cluster, 1)), 'stranded'],
  );
}

/** Nodes open no block outside the range, and none of a disabled pool. */
function worthless(all: Testing): string | undefined {
  const opened = (pool: Pool): readonly number[] =>
    stage(all, 3, pool).nodes.flatMap(({ state }) =>
      [...(state?.blocks.values() ?? [])].map(({ usable }) => usable),
    );
  if (opened(slice).includes(0)) return 'a block without a usable address is open';
  return opened({ ...slice, disabled: true }).length > 0 ? 'a disabled pool has blocks' : undefined;
}

/** By name. */
export const starving = {
  lanSlice,
  allOnOne,
  fewBlocks,
  lastCutOff,
  narrowNetwork,
  offlineStays,
  worthless,
} as const;
