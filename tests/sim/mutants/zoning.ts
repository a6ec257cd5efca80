// A situation for the mutants of pools by zone.
import { minute, nodeAt, type Simulator, tuning, wait } from './helpers.ts';

/** A pool with offline blocks moves from all nodes to one zone, while containers start and request addresses everywhere. */
export function rezoned({ allCheckers, Cluster }: Simulator): string | undefined {
  const pools = [
    { name: 'default', prefix: '10.96.0.0/24', blockLength: 28, subnet: 'pool' },
  ] as const;
  const cluster = new Cluster(5, 4, {
    checkers: allCheckers,
    tuning,
    pools,
    zones: 2,
    offlineBlocks: 1,
  });
  wait(cluster, minute);
  nodeAt(cluster, 0).containers.add();
  // The first zone has no member, so every node still has reserve that it could open.
  for (const zone of ['empty', 'zone-1']) {
    const entries = [cluster.replicas.change('default', { zone: [zone] })];
    nodeAt(cluster, 1).take({ type: 'membership', entries });
    wait(cluster, minute);
    for (const node of cluster.nodes) node.containers.add();
    nodeAt(cluster, 2).take({ type: 'wanted', pool: 'default', requested: '10.96.0.200/32' });
    wait(cluster, minute);
  }
  cluster.settled();
  return cluster.violation?.message;
}
