// Situations for mutants around pools that authorities add and change.
import type { Properties } from '@hedgerow/core/pool';
import type { SimNode } from '@hedgerow/core/testing';
import { at, clusterOf, minute, separate, type Testing, wait } from './stage.ts';

const spare = { name: 'spare', prefix: '10.96.0.0/22', blockLength: 26, subnet: 'pool' } as const;

/** Two pools with the same addresses are wanted on the two sides of a partition: one of them is added. */
export function wantedApart(all: Testing): string | undefined {
  const cluster = clusterOf(all, 3, 5, { spare });
  const far = [at(cluster, 3), at(cluster, 4)] as const;
  for (const one of far) {
    for (const other of cluster.nodes) if (!far.includes(other)) separate(cluster, one, other);
  }
  const hear = (node: SimNode, name: string): void =>
    node.take({ type: 'membership', entries: [cluster.replicas.want({ ...spare, name })] });
  hear(at(cluster, 1), 'one');
  hear(far[0], 'other');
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
export function restricted(all: Testing): string | undefined {
  const pools = [
    { name: 'default', prefix: '10.96.0.0/24', blockLength: 28, subnet: 'pool' },
  ] as const;
  const cluster = clusterOf(all, 5, 3, { pools });
  const steps: readonly Properties[] = [
    { range: ['10.96.0.101-10.96.0.250'] },
    { static: ['10.96.0.101-10.96.0.250'], range: ['10.96.0.20-10.96.0.250'] },
    { disabled: true },
    { disabled: null, static: null, range: null },
  ];
  const count = (): number =>
    cluster.nodes.reduce((sum, node) => sum + node.containers.running.length, 0);
  for (const properties of steps) {
    at(cluster, 1).take({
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
