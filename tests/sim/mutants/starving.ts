// Small pools: situations in which a container must get an address, or learn why it cannot.
import { formatPrefix, prefixOf, subtract } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Cluster, ClusterOptions, SimNode } from '@hedgerow/core/testing';
import { cutLink, minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

const lan = { name: 'default', prefix: '10.0.0.0/24', subnet: 'pool' } as const;
const slice: Pool = { ...lan, blockLength: 32, range: ['10.0.0.200-10.0.0.250'] };
const twoBlocks: Pool = { ...lan, prefix: '10.0.0.0/27', blockLength: 28 };
const size = 51;

/** With the default tuning. `heal` makes L8 apply. */
function setUp(
  sim: Simulator,
  nodes: number,
  pool: Pool,
  overrides: Pick<ClusterOptions, 'offlineBlocks' | 'runDir'> = {},
): Cluster {
  const cluster = startCluster(sim, 1, nodes, { pools: [pool], tuning: {}, ...overrides });
  cluster.heal();
  wait(cluster, 3 * minute);
  return cluster;
}

const countRunning = ({ nodes }: Cluster): number =>
  nodes.reduce((sum, { containers }) => sum + containers.running.length, 0);

/** Starts one container on each of these nodes at once. Returns how many got an address. */
function startContainers(cluster: Cluster, nodes: readonly SimNode[]): number {
  const before = countRunning(cluster);
  for (const node of nodes) node.containers.add();
  wait(cluster, 5_500);
  return countRunning(cluster) - before;
}

const repeatNodes = (count: number, node: (index: number) => SimNode): readonly SimNode[] =>
  Array.from({ length: count }, (_, index) => node(index));

function stopAll({ containers }: SimNode): void {
  while (containers.del(0) !== undefined);
}

/** What a node found when a container got no address. */
function refusalKind(cluster: Cluster, node: SimNode): string | undefined {
  if (startContainers(cluster, [node]) > 0) return 'an address';
  return [...(node.state?.searches?.values() ?? [])][0]?.shortage?.kind;
}

/** The first violation, or the first step whose result is not the expected one. */
function firstProblem(
  cluster: Cluster,
  ...steps: readonly [string, unknown, unknown][]
): string | undefined {
  const mismatch = steps.find(([, got, expected]) => got !== expected);
  return (
    cluster.violation?.message ?? (mismatch && `${mismatch[0]}: ${mismatch[1]}, not ${mismatch[2]}`)
  );
}

const countRecords = (cluster: Cluster): number => nodeAt(cluster, 0).replica?.size ?? 0;

/** The whole slice at once on all nodes, then one too many, then again after some have stopped. */
export function lanSlice(
  sim: Simulator,
  nodes = 5,
  overrides: Pick<ClusterOptions, 'runDir'> = {},
): string | undefined {
  const cluster = setUp(sim, nodes, slice, overrides);
  const idle = cluster.nodes.flatMap(({ state }) => [...(state?.blocks.values() ?? [])]).length;
  const first = startContainers(
    cluster,
    repeatNodes(size, (index) => nodeAt(cluster, (index * index) % nodes)),
  );
  const full = refusalKind(cluster, nodeAt(cluster, 2));
  const before = countRecords(cluster);
  for (let waves = 0; waves < 5; waves += 1) startContainers(cluster, cluster.nodes);
  const moved = countRecords(cluster) - before;
  for (const node of [nodeAt(cluster, 0), nodeAt(cluster, 1)]) stopAll(node);
  const stopped = size - countRunning(cluster);
  const cooling = refusalKind(cluster, nodeAt(cluster, 2));
  wait(cluster, 30_000);
  const second = startContainers(
    cluster,
    repeatNodes(stopped, (index) => nodeAt(cluster, 2 + (index % (nodes - 2)))),
  );
  return firstProblem(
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
function allOnOne(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 4, slice);
  const first = startContainers(
    cluster,
    repeatNodes(size, () => nodeAt(cluster, 1)),
  );
  stopAll(nodeAt(cluster, 1));
  wait(cluster, 31_000);
  const second = startContainers(
    cluster,
    repeatNodes(size, () => nodeAt(cluster, 2)),
  );
  return firstProblem(cluster, ['on one node', first, size], ['on the next', second, size]);
}

/** More nodes than blocks: a container runs on each node in turn, and every node is ready. Then both blocks are partly used. */
function fewBlocks(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 4, twoBlocks);
  const served = cluster.nodes.filter((node) => {
    const isServed = startContainers(cluster, [node]) === 1;
    stopAll(node);
    wait(cluster, 31_000);
    return isServed;
  });
  const ready = cluster.nodes.filter(({ state }) => state?.onDemand?.has(lan.name));
  const both = startContainers(cluster, [nodeAt(cluster, 0), nodeAt(cluster, 1)]);
  return firstProblem(
    cluster,
    ['served', served.length, 4],
    ['ready', ready.length, 4],
    ['on two nodes', both, 2],
    ['on a third', refusalKind(cluster, nodeAt(cluster, 2)), 'stranded'],
  );
}

/** The last free address is on a node that cannot be reached. */
function lastCutOff(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 5, { pools: [slice], tuning: {} });
  const isolated = nodeAt(cluster, 4);
  startContainers(
    cluster,
    repeatNodes(size, (index) => nodeAt(cluster, index % 5)),
  );
  isolated.containers.del(0);
  wait(cluster, 31_000);
  for (const node of cluster.nodes) if (node !== isolated) cutLink(cluster, node, isolated);
  wait(cluster, minute);
  const partitionRefusal = refusalKind(cluster, nodeAt(cluster, 1));
  cluster.links.mendAll();
  wait(cluster, minute);
  return firstProblem(
    cluster,
    ['cut off', partitionRefusal, 'unreachable'],
    ['connected', startContainers(cluster, [nodeAt(cluster, 1)]), 1],
  );
}

/** A network uses one address of a pool. Each node in turn gets the block for it, and nothing else moves. */
function narrowNetwork(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 3, { ...lan, blockLength: 32 });
  const excluded = subtract(prefixOf(lan.prefix), [prefixOf('10.0.0.77/32')]).map(formatPrefix);
  const before = countRecords(cluster);
  const served = cluster.nodes.filter((node) => {
    node.take({ type: 'wanted', pool: lan.name, excluded });
    wait(cluster, 2_000);
    return node.state?.blocks.get('default 10.0.0.77/32')?.phase === 'open';
  });
  return firstProblem(
    cluster,
    ['served', served.length, 3],
    ['few grants', countRecords(cluster) - before <= 6, true],
  );
}

/** Offline blocks stay where they are, and are not called allocated. */
function offlineStays(sim: Simulator): string | undefined {
  const cluster = setUp(sim, 3, slice, { offlineBlocks: 1 });
  const started = startContainers(
    cluster,
    repeatNodes(size - 2, () => nodeAt(cluster, 1)),
  );
  return firstProblem(
    cluster,
    ['started', started, size - 2],
    ['one more', refusalKind(cluster, nodeAt(cluster, 1)), 'stranded'],
  );
}

/** Nodes open no block outside the range, and none of a disabled pool. */
function worthless(sim: Simulator): string | undefined {
  const opened = (pool: Pool): readonly number[] =>
    setUp(sim, 3, pool).nodes.flatMap(({ state }) =>
      [...(state?.blocks.values() ?? [])].map(({ usable }) => usable),
    );
  if (opened(slice).includes(0)) return 'a block without a usable address is open';
  return opened({ ...slice, disabled: true }).length > 0 ? 'a disabled pool has blocks' : undefined;
}

/** By name. */
export const starvationSituations = {
  lanSlice,
  allOnOne,
  fewBlocks,
  lastCutOff,
  narrowNetwork,
  offlineStays,
  worthless,
} as const;
