// How long a large cluster takes to recover from faults.
import { bury, type SimNode, tellForget } from '../../packages/core/src/testing/index.ts';
import type { LargeCluster } from './crowd.ts';

/** A machine dies, and an operator runs `forget` on another. Returns the milliseconds until that is done. */
export function measureForget(crowd: LargeCluster): number | undefined {
  const dead = pick(crowd.living, 0.7);
  bury(dead, 'die');
  crowd.pass(5 * crowd.pace.heartbeatMs);
  const operator = pick(crowd.living, 0.2);
  tellForget(operator, dead.member, false);
  return crowd.until(() => operator.forgotten.some(({ member }) => member === dead.member), 10);
}

/** This share of the nodes dies at once. Returns the share of the survivors that allocate within five seconds. */
export function measureMassFailure(crowd: LargeCluster, share: number): number {
  const { living } = crowd;
  const count = Math.round(living.length * share);
  for (const node of living.filter((_, at) => (at * count) % living.length < count))
    bury(node, 'die');
  const survivors = crowd.living;
  const before = new Map(survivors.map((node) => [node, node.containers.running.length]));
  for (const node of survivors) node.containers.add();
  crowd.pass(5_000);
  const allocatingNodes = survivors.filter(
    (node) => node.containers.running.length > (before.get(node) ?? 0),
  );
  return allocatingNodes.length / survivors.length;
}

function pick(nodes: readonly SimNode[], share: number): SimNode {
  const node = nodes[Math.floor(nodes.length * share)];
  if (node === undefined) throw new Error('no node is left');
  return node;
}
