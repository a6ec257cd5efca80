// Situations for the mutants of cordons. Each returns what went wrong, or undefined.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { checkCordonGuardians } from '../../../packages/node-agent/src/testing/drains/checkers.ts';
import { managerOf } from '../../../packages/node-agent/src/testing/drains/manager.ts';
import { drainCluster, guardianNames, holdingUses } from './draining.ts';
import { minute, nodeAt, type Simulator, wait } from './helpers.ts';

/** Starts a container on each node, and names the first node on which none starts. */
function checkContainersStart(cluster: Cluster, nodes: readonly SimNode[]): string | undefined {
  for (const { containers } of nodes) containers.add();
  wait(cluster, 6_000);
  const stopped = nodes.find(({ containers }) => containers.running.length === 0);
  return stopped && `no container starts on ${stopped.name}`;
}

/** Three nodes are cordoned for an upgrade. The first new node joins and dies, and its Node is deleted only later. */
export function firstSuccessorDies(testing: Simulator): string | undefined {
  const cluster = drainCluster(testing, 3);
  const [manager, old] = [managerOf(cluster), [...cluster.nodes]];
  manager.cordon(...old);
  const successor = cluster.addNode();
  successor.start();
  wait(cluster, 30_000);
  const weakened = checkCordonGuardians(cluster);
  if (weakened !== undefined) return weakened;
  testing.bury(successor, 'die');
  wait(cluster, 5_000);
  const stopped = checkContainersStart(cluster, old);
  manager.delete(successor);
  manager.restore(...old);
  wait(cluster, minute);
  if (cluster.nodes.some((node) => guardianNames(node) !== 'n0 n1 n2'))
    return 'a register still depends on the dead node';
  return stopped ?? cluster.violation?.message;
}

/** Two of three nodes are cordoned, and one restarts its agent. They are then switched off in turn, and deleted together. */
export function cordonedGoInTurn(testing: Simulator): string | undefined {
  const cluster = drainCluster(testing, 3);
  const [manager, cordoned] = [managerOf(cluster), [nodeAt(cluster, 1), nodeAt(cluster, 2)]];
  manager.cordon(...cordoned);
  wait(cluster, 5_000);
  nodeAt(cluster, 2).crash('stop', false);
  wait(cluster, 2_000);
  if (guardianNames(nodeAt(cluster, 0)) !== 'n0 n1 n2') return "an agent's restart shrinks a set";
  nodeAt(cluster, 2).start();
  for (const node of cordoned) {
    wait(cluster, minute);
    testing.bury(node, 'die');
  }
  manager.delete(...cordoned);
  wait(cluster, 6 * minute);
  if (nodeAt(cluster, 0).replica?.present.size !== 1) return 'the deleted nodes are not forgotten';
  return checkContainersStart(cluster, [nodeAt(cluster, 0)]) ?? cluster.violation?.message;
}

/** One node stays and one is cordoned, while an autoscaler removes the three others at once. */
export function taintedBesideCordoned(testing: Simulator): string | undefined {
  const cluster = drainCluster(testing, 5);
  const [manager, tainted] = [managerOf(cluster), cluster.nodes.slice(1, 4)];
  manager.cordon(nodeAt(cluster, 4));
  wait(cluster, 2_000);
  manager.drain(...tainted);
  wait(cluster, 2_000);
  const weakened = checkCordonGuardians(cluster);
  for (const node of tainted) testing.bury(node, 'die');
  manager.delete(...tainted);
  wait(cluster, 6 * minute);
  if (
    tainted.some((node) => holdingUses(node) !== '') ||
    nodeAt(cluster, 0).replica?.present.size !== 2
  )
    return 'the deleted nodes are not forgotten';
  return weakened ?? cluster.violation?.message;
}
