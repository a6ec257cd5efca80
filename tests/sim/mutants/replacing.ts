// Situations in which guardians die or flap faster than the reclaim delay. Each returns what is wrong, or nothing.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { cutLink, minute, nodeAt, type Simulator, startCluster, tuning, wait } from './helpers.ts';

/** The present guardians of a node. */
export function guardiansOf({ cluster, member }: SimNode): readonly SimNode[] {
  const members = cluster.registers.setsOf(member).at(-1)?.members ?? [];
  return members.flatMap((each) => cluster.nodesOf(each.member) as readonly SimNode[]);
}

/** The reconfigurations of these nodes' registers so far. */
export function countReconfigurations(nodes: readonly SimNode[]): number {
  const epochs = nodes.map(({ cluster, member }) => cluster.registers.setsOf(member).at(-1)?.epoch);
  return epochs.reduce((sum: number, epoch = 1) => sum + epoch - 1, 0);
}

/** True if the node opens one more block within 10 s. */
export function opensBlock(node: SimNode): boolean {
  const open = (): readonly string[] =>
    node.disk.register.estate.holdings.flatMap(({ use, prefix }) =>
      use === 'committed' ? [prefix] : [],
    );
  const before = open();
  node.take({ type: 'wanted', pool: 'default' });
  node.cluster.runUntil(node.cluster.nowMs + 10_000);
  return open().some((prefix) => !before.includes(prefix));
}

/** A machine fails permanently. */
export function kill({ bury }: Pick<Simulator, 'bury'>, node: SimNode): void {
  bury(node, 'die');
  node.cluster.tried.add('die');
}

/** Cuts all links of a node for a while. */
function isolate(cluster: Cluster, node: SimNode, forMs: number): void {
  cluster.tried.add('partition');
  for (const other of cluster.nodes) if (other !== node) cutLink(cluster, node, other);
  wait(cluster, forMs);
  cluster.links.mendAll();
}

/** One guardian of a running or a dead owner dies; L6 watches. */
function guardianDies(sim: Simulator, isOwnerDead: boolean): string | undefined {
  const cluster = startCluster(sim, 3, 7);
  cluster.heal();
  const owner = nodeAt(cluster, 1);
  if (isOwnerDead) kill(sim, owner);
  wait(cluster, minute);
  kill(sim, guardiansOf(owner)[0] as SimNode);
  wait(cluster, 6 * minute);
  return cluster.violation?.message;
}

/** Two of nine members die at once, both guardians of one owner. */
function twoDieAtOnce(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 4, 9);
  const owner = nodeAt(cluster, 0);
  for (const node of guardiansOf(owner).slice(0, 2)) kill(sim, node);
  return opensBlock(owner) ? cluster.violation?.message : 'two deaths cost a register its quorum';
}

/** One of five members is unreachable for five heartbeats of every seven, for two reclaim delays. */
function oneFlaps(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 5, 5);
  const before = countReconfigurations(cluster.nodes);
  for (let times = 0; times < 17; times += 1) {
    isolate(cluster, nodeAt(cluster, 4), 5 * tuning.heartbeatMs);
    wait(cluster, 2 * tuning.heartbeatMs);
  }
  const moves = countReconfigurations(cluster.nodes) - before;
  if (moves === 0) return 'the situation does not come about: no guardian was replaced';
  return moves > 6 * 4
    ? `a flapping member caused ${moves} reconfigurations`
    : cluster.violation?.message;
}

/** Ten members are partitioned in halves for less than the reclaim delay. */
function halves(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 6, 10);
  const side = new Set(cluster.nodes.slice(0, 5));
  const stuck = cluster.nodes.filter(
    (node) => guardiansOf(node).filter((each) => side.has(each) === side.has(node)).length === 3,
  );
  if (stuck.length === 0) return 'the situation does not come about: every register has a quorum';
  const before = countReconfigurations(stuck);
  cluster.tried.add('partition');
  cluster.links.divide(side);
  wait(cluster, 5 * minute);
  cluster.links.mendAll();
  wait(cluster, 3 * minute);
  const moves = countReconfigurations(stuck) - before;
  return moves > 0
    ? `${moves} registers without a quorum moved after a partition`
    : cluster.violation?.message;
}

/** One of four members is down for less than the reclaim delay. */
function oneOfFourIsDown(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 7, 4);
  nodeAt(cluster, 3).crash('test', false);
  wait(cluster, 5 * minute);
  const isWeak = cluster.nodes.some((node) => guardiansOf(node).length < 4);
  return isWeak
    ? 'a short outage left a set that survives no rollback'
    : cluster.violation?.message;
}

/** By name. */
export const replacementSituations = {
  guardianDies: (sim: Simulator): string | undefined => guardianDies(sim, false),
  guardianOfDeadDies: (sim: Simulator): string | undefined => guardianDies(sim, true),
  twoDieAtOnce,
  oneFlaps,
  halves,
  oneOfFourIsDown,
};
