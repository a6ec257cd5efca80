// Situations in which an authority removes a pool, and adds its name or its addresses again.
import { removalOf } from '@hedgerow/core/internal/membership';
import type { Pool, Properties } from '@hedgerow/core/internal/pool';
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { kill } from './deadEnds.ts';
import { setupFailed } from './grantHelpers.ts';
import { cutLink, forget, minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

const spare = { name: 'spare', prefix: '10.96.0.0/22', blockLength: 26, subnet: 'pool' } as const;
const trial = { ...spare, name: 'trial' };

function request(node: SimNode, pool: Pool): void {
  const { cluster, replica } = node;
  const entry = cluster.replicas.want(pool, undefined, replica?.pools.nextSequence(pool));
  node.take({ type: 'membership', entries: [entry] });
  wait(cluster, minute);
}

function change(node: SimNode, name: string, properties: Properties): void {
  const { cluster, replica } = node;
  const entry = cluster.replicas.change(name, properties, replica?.pools.nextSequence({ name }));
  node.take({ type: 'membership', entries: [entry] });
}

function remove(node: SimNode, name: string): void {
  change(node, name, { disabled: true });
  const pool = poolOn(node, name);
  if (node.replica && pool) request(node, removalOf(pool, node.replica.view));
}

function poolOn({ replica }: SimNode, name: string): Pool | undefined {
  return replica?.pools.current.get(name);
}

/** Starts two containers, of which one also uses the newest pool. */
function startContainers({ cluster, containers }: SimNode): void {
  containers.add();
  containers.add();
  wait(cluster, 10_000);
}

function stopContainers({ cluster, containers }: SimNode): void {
  while (containers.running.length > 0) containers.del(0);
  wait(cluster, 2 * minute);
}

function clusterWithTrial(sim: Simulator, size: number): Cluster {
  const cluster = startCluster(sim, 3, size, { spare });
  request(nodeAt(cluster, 0), trial);
  return cluster;
}

/** Each running node must have exactly these pools. */
function checkPools(cluster: Cluster, expected: string): string | undefined {
  const wrong = cluster.nodes.find(
    ({ state, isGone }) => state && !isGone && [...state.pools.keys()].join() !== expected,
  );
  return cluster.violation?.message ?? (wrong && `${wrong.name} lacks the pools "${expected}"`);
}

/** The pool stays while a container runs on the keystone's owner, or on another node. */
function removalBesideContainer(sim: Simulator): string | undefined {
  for (const index of [0, 2]) {
    const cluster = clusterWithTrial(sim, 3);
    const user = nodeAt(cluster, index);
    startContainers(user);
    remove(nodeAt(cluster, 1), trial.name);
    const early = checkPools(cluster, 'default,trial');
    if (early !== undefined) return early;
    stopContainers(user);
    const late = checkPools(cluster, 'default');
    if (late !== undefined) return late;
  }
  return undefined;
}

/** A node with an open block is cut off, and never learns of the removal. Once it is back, another name takes the addresses. */
function removalInPartition(sim: Simulator): string | undefined {
  const cluster = clusterWithTrial(sim, 3);
  const [operator, apart] = [nodeAt(cluster, 0), nodeAt(cluster, 2)];
  startContainers(apart);
  for (const node of cluster.nodes) if (node !== apart) cutLink(cluster, node, apart);
  remove(operator, trial.name);
  const early = checkPools(cluster, 'default,trial');
  if (early !== undefined) return early;
  cluster.links.mendAll();
  stopContainers(apart);
  request(operator, { ...trial, name: 'other' });
  for (const node of cluster.nodes) startContainers(node);
  return checkPools(cluster, 'default,other');
}

/** The only pool, which has the keystone, is removed. Its remnant is inherited, and its name returns. */
function foundingPoolReturns(sim: Simulator): string | undefined {
  const pool = { ...spare, name: 'default' };
  const cluster = startCluster(sim, 3, 4, { pools: [pool] });
  const operator = nodeAt(cluster, 1);
  remove(operator, pool.name);
  wait(cluster, minute);
  const removed = checkPools(cluster, '');
  if (removed !== undefined) return removed;
  const founder = nodeAt(cluster, 0);
  founder.isLeaving = true;
  founder.take({ type: 'leave' });
  wait(cluster, 2 * minute);
  request(operator, { ...pool, epoch: 2 });
  startContainers(operator);
  if (operator.containers.running.length !== 2) return 'the new pool serves no container';
  return cluster.violation?.message;
}

/** The remnant's owner is not the keystone's when the name returns, and a node that was off never sees the name absent. */
function nameReturnsElsewhere(sim: Simulator): string | undefined {
  const cluster = clusterWithTrial(sim, 5);
  const [owner, operator, absent] = [nodeAt(cluster, 0), nodeAt(cluster, 1), nodeAt(cluster, 4)];
  startContainers(owner);
  remove(operator, trial.name);
  absent.crash('stop', false);
  stopContainers(owner);
  if (poolOn(operator, trial.name) !== undefined) return setupFailed;
  owner.isLeaving = true;
  owner.take({ type: 'leave' });
  wait(cluster, 2 * minute);
  request(operator, { ...trial, epoch: 2 });
  absent.start();
  wait(cluster, minute);
  startContainers(absent);
  if (absent.containers.running.length !== 2) return 'the new pool serves no container';
  return checkPools(cluster, 'default,trial');
}

/** A dead member's open block delays the removal until it is forgotten, and its hold-down has ended. */
function removalAfterHoldDown(sim: Simulator): string | undefined {
  const cluster = clusterWithTrial(sim, 4);
  const dead = nodeAt(cluster, 3);
  startContainers(dead);
  kill(sim, [dead]);
  wait(cluster, minute);
  forget(cluster, dead, false);
  remove(nodeAt(cluster, 0), trial.name);
  const early = checkPools(cluster, 'default,trial');
  wait(cluster, 6 * minute);
  return early ?? checkPools(cluster, 'default');
}

/** A request that lost against a pool stays lost after that pool's removal. */
function lostRequestStaysLost(sim: Simulator): string | undefined {
  const cluster = clusterWithTrial(sim, 3);
  request(nodeAt(cluster, 1), { ...trial, name: 'loser' });
  remove(nodeAt(cluster, 1), trial.name);
  wait(cluster, minute);
  return checkPools(cluster, 'default');
}

/** The situations by name. */
export const poolRemovalSituations = {
  removalBesideContainer,
  removalInPartition,
  foundingPoolReturns,
  nameReturnsElsewhere,
  removalAfterHoldDown,
  lostRequestStaysLost,
};
