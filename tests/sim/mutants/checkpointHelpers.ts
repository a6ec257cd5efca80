// What situations around checkpoints are made of.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import type { CheckpointBase } from '../../../packages/core/src/checkpoint/index.ts';
import type { SignedEntry } from '../../../packages/core/src/entries/index.ts';
import { computeBaseAt, currentCut } from '../../../packages/core/src/replica/checkpoints.ts';
import { SimReplicas } from '../../../packages/core/src/testing/world/replicas.ts';
import { cutLink, minute, nodeAt, type Simulator, tuning, wait } from './helpers.ts';

export const setupFailed = 'the situation does not come about';

/** With so many entries per checkpoint, no honest member proposes one. */
export const neverDueEntries = 10_000;

/** Nodes 0 to 2 are independent. Node 3 is a sponsor, and has admitted nodes 4 and 5. */
export function checkpointCluster(sim: Simulator, size: number, entries: number = 20): Cluster {
  const checkpoints = { entries, everyMs: 10_000 };
  const cluster = new sim.Cluster(1, size, { checkers: sim.allCheckers, tuning, checkpoints });
  for (const fault of ['partition', 'crash', 'restore', 'rollback']) cluster.tried.add(fault);
  wait(cluster, 2 * minute);
  return cluster;
}

export function generationOf({ replica }: SimNode): number {
  return replica?.checkpoint?.generation ?? 0;
}

/** The node announces new addresses until the next checkpoint is due. */
export function fillLogs(node: SimNode): void {
  for (let count = 0; count < 40; count += 1) {
    node.host = (node.host + 1) % 250;
    node.take({ type: 'announce', body: node.announcement() });
    wait(node.cluster, 100);
  }
}

/** The node's side of the cluster makes so many checkpoints. False if it does not. */
export function advanceGenerations(node: SimNode, generations: number): boolean {
  const goal = generationOf(node) + generations;
  for (let tries = 0; tries < 2 * generations && generationOf(node) < goal; tries += 1) {
    fillLogs(node);
    wait(node.cluster, minute);
  }
  return generationOf(node) >= goal;
}

/** These nodes reach only each other. */
export function cutOff(cluster: Cluster, ...side: readonly SimNode[]): void {
  for (const one of side)
    for (const other of cluster.nodes) if (!side.includes(other)) cutLink(cluster, one, other);
}

/** The base of everything on a node's disk, as the unchanged code computes it. */
export function computeBase({ cluster, signer, disk }: SimNode): CheckpointBase {
  const replica = new SimReplicas(cluster.genesis, {}).load(signer, disk);
  const base = computeBaseAt(replica, currentCut(replica));
  if (base === undefined) throw new Error(`${setupFailed}: there is no base`);
  return base;
}

/** The node publishes entries, whoever signed them. */
export function publish(node: SimNode, ...entries: readonly SignedEntry[]): void {
  node.take({ type: 'membership', entries: entries as never });
  wait(node.cluster, 1_000);
}

/** The members that support the proposal of this round, other than the Byzantine member, as far as node 0 knows. */
export function supportersOf(byzantine: SimNode, round: number): readonly string[] {
  const proposals = nodeAt(byzantine.cluster as Cluster, 0).replica?.proposals?.all() ?? [];
  const supporters = proposals.flatMap((each) =>
    each.round === round ? [...each.supporters] : [],
  );
  return supporters.filter((member) => member !== byzantine.member);
}

/** Mends all links. Says what is wrong if the running nodes do not then agree, without an operator. */
export function healAndCheck(cluster: Cluster): string | undefined {
  cluster.links.mendAll();
  wait(cluster, 3 * minute);
  if (cluster.violation !== undefined) return cluster.violation.message;
  if (cluster.checkpoints?.confirmed) return 'an operator had to confirm a checkpoint';
  const running = cluster.nodes.filter(({ isUp }) => isUp);
  const sets = new Set(
    running.map(({ replica }) => `${replica?.checkpoint?.id} ${replica?.hash()}`),
  );
  return sets.size > 1 ? 'nodes have different checkpoints or sets' : undefined;
}
