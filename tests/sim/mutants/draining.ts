// Situations for the mutants of drains. Each returns what went wrong, or undefined.
import type { Cluster, ClusterOptions, SimNode } from '@hedgerow/core/testing';
import { claimsRunDir } from '../../../packages/node-agent/src/testing/claimsRunDir.ts';
import {
  checkDrainsComplete,
  cooldownTransferChecker,
  openBlocksKeptChecker,
} from '../../../packages/node-agent/src/testing/drains/checkers.ts';
import { managerOf } from '../../../packages/node-agent/src/testing/drains/manager.ts';
import { cutLink, minute, nodeAt, type Simulator, wait } from './helpers.ts';

/** A settled cluster with default timers, the real run directory, and every checker. */
export function drainCluster(
  { allCheckers, Cluster }: Simulator,
  size: number,
  overrides: ClusterOptions = {},
): Cluster {
  const cluster = new Cluster(3, size, {
    pools: [{ name: 'default', prefix: '10.96.0.0/20', blockLength: 26, subnet: 'pool' }],
    checkers: () => [...allCheckers(), openBlocksKeptChecker(), cooldownTransferChecker()],
    runDir: claimsRunDir,
    featureLevels: [5],
    ...overrides,
  });
  wait(cluster, 2 * minute);
  return cluster;
}

/** The uses of a node's holdings according to its register, such as `committed reserve`. */
export function holdingUses({ cluster, member }: SimNode): string {
  const holdings = cluster.registers.of(member).flatMap((estate) => estate.holdings);
  return [...new Set(holdings.map(({ use }) => use))].sort().join(' ');
}

/** The names of a node's guardians. */
export function guardianNames({ cluster, member }: SimNode): string {
  const { members = [] } = cluster.registers.setsOf(member).at(-1) ?? {};
  return members
    .map((each) => cluster.nodesOf(each.member)[0]?.name)
    .sort()
    .join(' ');
}

/** A node with offline blocks drains and starts a container. Then all nodes drain, and at last the manager dies. */
export function cordoned(testing: Simulator): string | undefined {
  const cluster = drainCluster(testing, 5, { offlineBlocks: 1, pinsBlocks: true });
  const [manager, node] = [managerOf(cluster), nodeAt(cluster, 3)];
  manager.drain(node);
  wait(cluster, 1_000);
  const leftover = checkDrainsComplete(cluster) ?? holdingUses(node);
  if (leftover !== '') return `a second after the order: ${leftover}`;
  node.containers.add();
  wait(cluster, 6_000);
  if (node.containers.running.length === 0) return 'no container starts on a draining node';
  manager.drain(...cluster.nodes);
  wait(cluster, minute);
  if (!cluster.nodes.every((each) => holdingUses(each).includes('committed')))
    return 'all drain, and close their blocks';
  manager.restore(nodeAt(cluster, 0));
  manager.stop();
  wait(cluster, 17 * minute);
  if (holdingUses(nodeAt(cluster, 1)) === '') return 'the order does not lapse';
  return cluster.violation?.message;
}

/** One of five nodes dies, and another drains. The three that stay are too few to replace a guardian of a set of four. */
export function drainedBesideDead(testing: Simulator): string | undefined {
  const cluster = drainCluster(testing, 5);
  testing.bury(nodeAt(cluster, 4), 'die');
  cluster.tried.add('die');
  wait(cluster, 5_000);
  managerOf(cluster).drain(nodeAt(cluster, 3));
  wait(cluster, 10 * minute);
  return checkDrainsComplete(cluster) ?? cluster.violation?.message;
}

/** Two of three nodes drain and are switched off in turn, each with a container. The last reboots, and two new nodes join. */
export function scaledToOne(testing: Simulator): string | undefined {
  const cluster = drainCluster(testing, 3);
  const [manager, last] = [managerOf(cluster), nodeAt(cluster, 0)];
  for (const node of [nodeAt(cluster, 1), nodeAt(cluster, 2)]) {
    node.containers.add();
    manager.drain(node);
    wait(cluster, 2_000);
    testing.bury(node, 'die');
    manager.delete(node);
    wait(cluster, 5_000);
  }
  if (cluster.nodes.some((node) => guardianNames(node) !== 'n0'))
    return 'a register depends on a deleted node';
  last.crash('reboot', false);
  last.containers.reboot();
  last.start();
  wait(cluster, 10_000);
  if (!last.state?.booted) return 'the last node does not boot';
  for (const node of [cluster.addNode(), cluster.addNode()]) node.start();
  wait(cluster, 10_000);
  if (cluster.nodes.some((node) => guardianNames(node) !== 'n0 n3 n4'))
    return 'a register does not get three guardians again';
  return cluster.violation?.message;
}

/** A node with a container is cut off and reported as deleted. So is a drained node without one. */
export function deletedWhileRunning(testing: Simulator): string | undefined {
  const cluster = drainCluster(testing, 6);
  const [manager, busy, empty] = [managerOf(cluster), nodeAt(cluster, 4), nodeAt(cluster, 5)];
  const isSealed = ({ member }: SimNode): boolean =>
    cluster.registers.of(member).some(({ sealed }) => sealed);
  busy.containers.add();
  manager.delete(empty);
  wait(cluster, 6 * minute);
  if (isSealed(empty)) return 'a member that answers is forgotten';
  for (const node of [busy, empty])
    for (const other of cluster.nodes) if (other !== node) cutLink(cluster, node, other);
  manager.delete(busy);
  wait(cluster, 10_000);
  if (holdingUses(busy) !== 'committed') return `the deleted member has: ${holdingUses(busy)}`;
  wait(cluster, 6 * minute);
  return (
    cluster.violation?.message ??
    (isSealed(empty) ? undefined : 'the empty member is not forgotten')
  );
}

/** A drained node releases the only address of a pool, and is switched off. Containers wait for it on all other nodes. */
export function drainedInCooldown(testing: Simulator): string | undefined {
  const range = ['10.96.0.5'];
  const cluster = drainCluster(testing, 4, {
    pools: [{ name: 'default', prefix: '10.96.0.0/28', blockLength: 32, subnet: 'pool', range }],
  });
  const node = nodeAt(cluster, 3);
  node.containers.add();
  managerOf(cluster).drain(node);
  wait(cluster, 6_000);
  if (node.containers.del(0) === undefined) return 'the container does not come about';
  wait(cluster, 2_000);
  testing.bury(node, 'die');
  // The new owner has the cooldown only in memory.
  const owner = cluster.nodes.find((each) => holdingUses(each) !== '');
  owner?.crash('stop', false);
  cluster.after(4_000, () => owner?.start());
  for (let seconds = 2; seconds < 35; seconds += 3) {
    for (const other of cluster.nodes.slice(0, 3)) other.containers.add();
    wait(cluster, 3_000);
  }
  const isServed = cluster.nodes.some(({ containers }) => containers.running.length > 0);
  return (
    cluster.violation?.message ?? (isServed ? undefined : 'the address does not serve after 35 s')
  );
}

/** A member changes the lists of an operator's order, and then replays an order that has been replaced. */
export function forgedDrain(testing: Simulator): string | undefined {
  const cluster = drainCluster(testing, 4);
  const [manager, victim] = [managerOf(cluster), nodeAt(cluster, 1)];
  manager.drain(victim);
  wait(cluster, 1_000);
  const old = nodeAt(cluster, 0).state?.drains?.order;
  if (old === undefined) return 'the order does not come about';
  manager.restore(victim);
  manager.stop();
  wait(cluster, minute);
  for (const order of [{ ...old, sequence: 2 * old.sequence }, old]) {
    victim.take({
      type: 'message',
      from: nodeAt(cluster, 2).member,
      message: { type: 'drains', order, leftMs: minute },
    });
    if (victim.state?.drains?.listed.size !== 0) return 'a node follows a forged or replayed order';
  }
  return cluster.violation?.message;
}

/** The member that should take a draining node's seat has just been switched off, and still seems connected. */
export function successorDies(testing: Simulator): string | undefined {
  const cluster = drainCluster(testing, 6);
  const [manager, owner] = [managerOf(cluster), nodeAt(cluster, 0)];
  const isGuardian = ({ name }: SimNode): boolean => guardianNames(owner).includes(name);
  const guardian = cluster.nodes.find(isGuardian);
  const successor = cluster.nodes.find((node) => node !== owner && !isGuardian(node));
  if (!guardian || !successor) return 'the choice of guardians does not come about';
  testing.bury(successor, 'die');
  manager.drain(guardian);
  wait(cluster, 1_000);
  manager.delete(successor);
  wait(cluster, 6_000);
  return checkDrainsComplete(cluster) ?? cluster.violation?.message;
}
