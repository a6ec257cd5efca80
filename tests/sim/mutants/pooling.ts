// Situations for mutants around pools that authorities add, change and grow.
import type { Properties } from '@hedgerow/core/internal/pool';
import type { SimNode } from '@hedgerow/core/testing';
import { cutLink, minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

const spare = { name: 'spare', prefix: '10.96.0.0/22', blockLength: 26, subnet: 'pool' } as const;

/** Two pools with the same addresses are wanted on the two sides of a partition: one of them is added. */
export function poolsAddedInPartition(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 3, 5, { spare });
  const minority = [nodeAt(cluster, 3), nodeAt(cluster, 4)] as const;
  for (const one of minority) {
    for (const other of cluster.nodes) if (!minority.includes(other)) cutLink(cluster, one, other);
  }
  const requestPool = (node: SimNode, name: string): void =>
    node.take({ type: 'membership', entries: [cluster.replicas.want({ ...spare, name })] });
  requestPool(nodeAt(cluster, 1), 'one');
  requestPool(minority[0], 'other');
  wait(cluster, minute);
  cluster.links.mendAll();
  wait(cluster, 3 * minute);
  if (cluster.violation !== undefined) return cluster.violation.message;
  const pools = new Set(
    cluster.nodes.map(({ replica }) => [...(replica?.pools.current.keys() ?? [])].join()),
  );
  return pools.size === 1 && pools.has('default,one') ? undefined : [...pools].join(' and ');
}

/** A pool gets a range, a static area in it, is disabled and enabled, and is widened. Each time every node starts containers. */
export function restricted(sim: Simulator): string | undefined {
  const pools = [
    { name: 'default', prefix: '10.96.0.0/24', blockLength: 28, subnet: 'pool' },
  ] as const;
  const cluster = startCluster(sim, 5, 3, { pools });
  const steps: readonly Properties[] = [
    { range: ['10.96.0.101-10.96.0.250'] },
    { static: ['10.96.0.101-10.96.0.250'], range: ['10.96.0.20-10.96.0.250'] },
    { disabled: true },
    { disabled: null, static: null, range: null },
  ];
  const count = (): number =>
    cluster.nodes.reduce((sum, node) => sum + node.containers.running.length, 0);
  for (const properties of steps) {
    nodeAt(cluster, 1).take({
      type: 'membership',
      entries: [cluster.replicas.change('default', properties)],
    });
    wait(cluster, minute);
    const before = count();
    for (const node of cluster.nodes) node.containers.add();
    wait(cluster, 10_000);
    if (cluster.violation !== undefined) return cluster.violation.message;
    const started = count() - before;
    if (started !== (properties.disabled ? 0 : 3))
      return `${started} containers start after ${JSON.stringify(properties)}`;
  }
  return undefined;
}

const layout = { blockLength: 28, subnet: 'pool' } as const;
const pool = { name: 'default', prefix: '10.96.0.192/26', ...layout };
const spareSpace = { name: 'spare', prefix: '10.96.0.0/23', ...layout };

/**
 * On the two sides of a partition: a growth, and a pool in the addresses that it takes. After that, a growth that is based on the
 * first prefix, and one that would swallow another pool. Only the first one is carried out, and containers fill the pool.
 */
export function poolGrownInPartition(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 3, 5, { pools: [pool], spare: spareSpace });
  const minority = [nodeAt(cluster, 3), nodeAt(cluster, 4)];
  for (const one of minority) {
    for (const other of cluster.nodes) if (!minority.includes(other)) cutLink(cluster, one, other);
  }
  const requestPool = (node: number, name: string, prefix: string, grows?: string): void => {
    const entries = [cluster.replicas.want({ name, prefix, ...layout }, grows)];
    nodeAt(cluster, node).take({ type: 'membership', entries });
    wait(cluster, minute);
  };
  requestPool(1, 'default', '10.96.0.128/25', pool.prefix);
  requestPool(3, 'inside', '10.96.0.128/26');
  requestPool(3, 'default', '10.96.0.0/24', pool.prefix);
  cluster.links.mendAll();
  wait(cluster, 3 * minute);
  requestPool(2, 'beside', '10.96.1.0/24');
  requestPool(2, 'default', '10.96.0.0/23', '10.96.0.128/25');
  for (let count = 0; count < 150; count += 1) nodeAt(cluster, count % 5).containers.add();
  wait(cluster, minute);
  if (cluster.violation !== undefined) return cluster.violation.message;
  const [waiting] = nodeAt(cluster, 2).replica?.pools.wanted ?? [];
  if (waiting !== undefined) return `the request for ${waiting.body.pool.prefix} is still accepted`;
  const poolViews = cluster.nodes.map(({ replica }) =>
    [...(replica?.pools.current.values() ?? [])]
      .map(({ prefix, gateway }) => [prefix, gateway])
      .join(' '),
  );
  const isRight = poolViews.every((text) => text === '10.96.0.128/25,10.96.0.193 10.96.1.0/24,');
  return isRight ? undefined : [...new Set(poolViews)].join(' and ');
}
