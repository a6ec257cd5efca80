// What one change costs a large cluster, and how long it takes to get over what happens to large clusters.
import { prefixOf, sizeOf } from '../../packages/core/src/address/index.ts';
import {
  allFaultEvents,
  bury,
  type SimNode,
  tellForget,
} from '../../packages/core/src/testing/index.ts';
import type { Crowd } from './crowd.ts';

/** One node says something new of itself: how long until everybody knows, in milliseconds, and what that cost each node. */
export function changeOne(crowd: Crowd): { readonly ms: number; readonly bytes: number } {
  const { tally, living } = crowd;
  const author = pick(living, 0.4);
  const name = `renamed-${Math.floor(crowd.cluster.nowMs)}`;
  const knows = ({ replica }: SimNode): boolean =>
    replica?.members.get(author.member)?.name === name;
  const wasOn = tally.isOn;
  tally.clear();
  tally.isOn = true;
  author.take({ type: 'announce', body: { ...author.announcement(), name } });
  crowd.until(() => knows(author), 0.1, 1_000);
  const ms = crowd.until(() => living.every(knows), crowd.linkMs / 4, 60_000) ?? Number.NaN;
  // Ids of what was new are told for some seconds.
  crowd.pass(5_000);
  tally.isOn = wasOn;
  let bytes = 0;
  for (const kind of ['gossip', 'ids']) bytes += tally.kinds.get(kind)?.bytes ?? 0;
  return { ms, bytes: bytes / living.length };
}

/** A machine burns down, and somebody types `forget` on any other: until that has worked, milliseconds. */
export function forgetOne(crowd: Crowd): number | undefined {
  const dead = pick(crowd.living, 0.7);
  bury(dead, 'die');
  crowd.pass(5 * crowd.pace.heartbeatMs);
  const operator = pick(crowd.living, 0.2);
  tellForget(operator, dead.member, false);
  return crowd.until(() => operator.forgotten.some(({ member }) => member === dead.member), 10);
}

/** Between two machines that burn down. Milliseconds. */
const betweenMs = 5_000;

/**
 * Some machines burn down, and nobody says so: until others have all that these had in reserve, milliseconds. Each register
 * keeps a quorum of its guardians; where one has lost it, an operator must say what becomes of it.
 */
export function loseSilently(crowd: Crowd, count: number): number | undefined {
  const { cluster } = crowd;
  const die = allFaultEvents.find(({ name }) => name === 'die');
  const living = new Set(crowd.living);
  const gone = (): number => [...living].filter(({ isUp }) => !isUp).length;
  for (let at = 3, before = 0; before < count; at += 7) {
    die?.play(cluster, [at]);
    if (gone() > before) crowd.pass(betweenMs);
    before = gone();
  }
  const dead = [...living].filter(({ isUp }) => !isUp);
  const isBack = (): boolean => {
    const shares = crowd.living[0]?.replica?.view.shares('default');
    return dead.every((node) => (shares?.get(node.member) ?? 0n) <= inUse(node));
  };
  return crowd.until(isBack, 5_000, 6 * crowd.pace.reclaimMs);
}

/** Addresses in blocks that containers of this node may use, or that rest there: nobody takes those over. */
function inUse({ disk }: SimNode): bigint {
  const { holdings } = disk.register.estate;
  const used = holdings.filter(({ use }) => use !== 'reserve');
  return used.reduce((sum, { prefix }) => sum + sizeOf(prefixOf(prefix)), 0n);
}

/** Two halves do not hear each other for five minutes, while both change: until all are equal after that, milliseconds. */
export function partition(crowd: Crowd): number | undefined {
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

/** What is left of a cluster that loses so many nodes at once. */
export interface Remains {
  readonly isOnePiece: boolean;
  /** Share of the living that gave a container an address within five seconds. */
  readonly serving: number;
  /** Until one change reached all of them, milliseconds. */
  readonly changeMs: number;
}

/** So large a share of the nodes dies at once. */
export function loseMany(crowd: Crowd, share: number): Remains {
  const { living } = crowd;
  const count = Math.round(living.length * share);
  for (const node of living.filter((_, at) => (at * count) % living.length < count))
    bury(node, 'die');
  const left = crowd.living;
  const isOnePiece = crowd.isOnePiece();
  const before = new Map(left.map((node) => [node, node.containers.running.length]));
  for (const node of left) node.containers.add();
  crowd.pass(5_000);
  const serves = left.filter((node) => node.containers.running.length > (before.get(node) ?? 0));
  const { ms: changeMs } = changeOne(crowd);
  return { isOnePiece, serving: serves.length / left.length, changeMs };
}

function pick(nodes: readonly SimNode[], share: number): SimNode {
  const node = nodes[Math.floor(nodes.length * share)];
  if (node === undefined) throw new Error('no node is left');
  return node;
}
