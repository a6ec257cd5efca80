// What one change costs a large cluster, and how long the cluster takes to recover from faults.
import { prefixOf, sizeOf } from '../../packages/core/src/address/index.ts';
import {
  allFaultEvents,
  bury,
  type SimNode,
  tellForget,
} from '../../packages/core/src/testing/index.ts';
import type { LargeCluster } from './crowd.ts';

/** One node announces a new name. Returns the milliseconds until all nodes know it, and the bytes per node. */
export function measureOneChange(crowd: LargeCluster): {
  readonly ms: number;
  readonly bytes: number;
} {
  const { tally, living } = crowd;
  const author = pick(living, 0.4);
  const name = `renamed-${Math.floor(crowd.cluster.nowMs)}`;
  const knowsNewName = ({ replica }: SimNode): boolean =>
    replica?.members.get(author.member)?.name === name;
  const wasOn = tally.isOn;
  tally.clear();
  tally.isOn = true;
  author.take({ type: 'announce', body: { ...author.announcement(), name } });
  crowd.until(() => knowsNewName(author), 0.1, 1_000);
  const ms = crowd.until(() => living.every(knowsNewName), crowd.linkMs / 4, 60_000) ?? Number.NaN;
  // Gossip advertises the ids of new updates for some seconds.
  crowd.pass(5_000);
  tally.isOn = wasOn;
  let bytes = 0;
  for (const kind of ['gossip', 'ids']) bytes += tally.kinds.get(kind)?.bytes ?? 0;
  return { ms, bytes: bytes / living.length };
}

/** A machine dies, and an operator runs `forget` on another. Returns the milliseconds until that is done. */
export function measureForget(crowd: LargeCluster): number | undefined {
  const dead = pick(crowd.living, 0.7);
  bury(dead, 'die');
  crowd.pass(5 * crowd.pace.heartbeatMs);
  const operator = pick(crowd.living, 0.2);
  tellForget(operator, dead.member, false);
  return crowd.until(() => operator.forgotten.some(({ member }) => member === dead.member), 10);
}

/** The time between two machine failures. */
const failureIntervalMs = 5_000;

/**
 * Some machines die and are not forgotten. Returns the milliseconds until their reserve is reclaimed. Each register
 * keeps a quorum of its guardians, because a lost quorum would need an operator.
 */
export function measureReclaim(crowd: LargeCluster, count: number): number | undefined {
  const { cluster } = crowd;
  const die = allFaultEvents.find(({ name }) => name === 'die');
  const living = new Set(crowd.living);
  const countDead = (): number => [...living].filter(({ isUp }) => !isUp).length;
  for (let at = 3, before = 0; before < count; at += 7) {
    die?.play(cluster, [at]);
    if (countDead() > before) crowd.pass(failureIntervalMs);
    before = countDead();
  }
  const dead = [...living].filter(({ isUp }) => !isUp);
  const isReclaimed = (): boolean => {
    const shares = crowd.living[0]?.replica?.view.shares('default');
    return dead.every((node) => (shares?.get(node.member) ?? 0n) <= unreclaimableAddresses(node));
  };
  return crowd.until(isReclaimed, 5_000, 6 * crowd.pace.reclaimMs);
}

/** Counts the node's addresses in blocks that are open or in hold-down. Those are never reclaimed. */
function unreclaimableAddresses({ disk }: SimNode): bigint {
  const { holdings } = disk.register.estate;
  const used = holdings.filter(({ use }) => use !== 'reserve');
  return used.reduce((sum, { prefix }) => sum + sizeOf(prefixOf(prefix)), 0n);
}

/** Partitions two halves for five minutes, while both change. Returns the milliseconds that they need to converge. */
export function measurePartitionHealing(crowd: LargeCluster): number | undefined {
  const { living } = crowd;
  const { links } = crowd.cluster;
  links.divide(new Set(living.filter(({ index }) => index % 2 === 0)));
  crowd.pass(60_000);
  for (const node of living.slice(0, 10)) {
    node.take({ type: 'announce', body: { ...node.announcement(), name: `apart-${node.index}` } });
  }
  crowd.pass(240_000);
  links.mendAll();
  return crowd.until(() => crowd.areEqual(), 50);
}

/** The state of the survivors after many nodes have failed at once. */
export interface SurvivorStats {
  readonly isOnePiece: boolean;
  /** Share of the living that gave a container an address within five seconds. */
  readonly serving: number;
  /** Until one change reached all of them, milliseconds. */
  readonly changeMs: number;
}

/** So large a share of the nodes dies at once. */
export function measureMassFailure(crowd: LargeCluster, share: number): SurvivorStats {
  const { living } = crowd;
  const count = Math.round(living.length * share);
  for (const node of living.filter((_, at) => (at * count) % living.length < count))
    bury(node, 'die');
  const survivors = crowd.living;
  const isOnePiece = crowd.isOnePiece();
  const before = new Map(survivors.map((node) => [node, node.containers.running.length]));
  for (const node of survivors) node.containers.add();
  crowd.pass(5_000);
  const allocatingNodes = survivors.filter(
    (node) => node.containers.running.length > (before.get(node) ?? 0),
  );
  const { ms: changeMs } = measureOneChange(crowd);
  return { isOnePiece, serving: allocatingNodes.length / survivors.length, changeMs };
}

function pick(nodes: readonly SimNode[], share: number): SimNode {
  const node = nodes[Math.floor(nodes.length * share)];
  if (node === undefined) throw new Error('no node is left');
  return node;
}
