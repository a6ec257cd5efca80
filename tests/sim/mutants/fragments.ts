// Situations in which an owner has a fragmented prefix to coalesce. Each returns what is wrong, or nothing.

import { signRecord } from '@hedgerow/core/internal/entries';
import { featureLevel } from '@hedgerow/core/internal/membership';
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import {
  cutLink,
  forget,
  minute,
  nodeAt,
  type Simulator,
  startCluster,
  tuning,
  wait,
} from './helpers.ts';
import { guardiansOf, kill } from './replacing.ts';

const setupFailed = 'the situation does not come about';

const pools = [
  { name: 'default', prefix: '10.32.0.0/16', blockLength: 26, subnet: 'pool' },
] as const;

type Holding = SimNode['disk']['register']['estate']['holdings'][number];

/** The holdings in a node's register, whether or not it knows of them. */
function holdingsOf({ cluster, member }: SimNode): readonly Holding[] {
  return cluster.registers.of(member).flatMap(({ holdings }) => holdings);
}

function holdingsByKind(node: SimNode, kind: string): readonly Holding[] {
  const view = node.cluster.nodes[0]?.replica?.view;
  return holdingsOf(node).filter(({ record }) => view?.kindOf(record) === kind);
}

/** No node has announced a level yet. The heir, which is not the first node, has one record per holding of a forgotten member. */
function afterForget(sim: Simulator, now: boolean, seed = 1): { cluster: Cluster; heir: SimNode } {
  const cluster = startCluster(sim, seed, 11, { pools });
  const victim = cluster.nodes.find(
    (node) =>
      node.index > 0 &&
      holdingsOf(node).length > 3 &&
      !guardiansOf(node).includes(nodeAt(cluster, 0)),
  ) as SimNode;
  kill(sim, victim);
  wait(cluster, minute);
  forget(cluster, victim, now);
  wait(cluster, minute);
  const heir = cluster.nodes.find(
    (node) => node.isUp && holdingsByKind(node, 'reclaim').length > 2,
  );
  if (heir === undefined) throw new Error(`${setupFailed}: no heir has fragments`);
  return { cluster, heir };
}

function allowCoalescing(nodes: readonly SimNode[]): void {
  for (const node of nodes) {
    node.featureLevel = featureLevel;
    node.take({ type: 'announce', body: node.announcement(), level: featureLevel });
  }
}

/** A container on this node requests the first address of a prefix. */
function requestAddress(node: SimNode, prefix: string): void {
  node.take({ type: 'wanted', pool: 'default', requested: prefix.replace(/\/\d+$/, '/32') });
}

/** What the checkers say once the cluster has been idle, or that it has a dispute although all are honest. */
function firstProblem(cluster: Cluster): string | undefined {
  wait(cluster, 3 * minute);
  cluster.quiet = { sent: cluster.links.sent, steps: cluster.steps, sinceMs: cluster.nowMs };
  wait(cluster, 3 * minute);
  const [dispute] = cluster.nodes.flatMap(({ replica }) => replica?.view.disputes() ?? []);
  if (dispute !== undefined) return `honest members dispute ${dispute.prefix}`;
  cluster.settled();
  return cluster.violation?.message;
}

/** The heir coalesces the inherited space once the hold-down has ended, and others learn of it. */
function heirCoalesces(sim: Simulator): string | undefined {
  const { cluster, heir } = afterForget(sim, false);
  const heldDown = (): readonly Holding[] =>
    holdingsOf(heir).filter(({ use }) => use === 'resting');
  const before = JSON.stringify(heldDown());
  if (heldDown().length === 0) return `${setupFailed}: nothing is in hold-down`;
  allowCoalescing(cluster.nodes);
  wait(cluster, minute);
  if (JSON.stringify(heldDown()) !== before) return 'a block in hold-down got another record';
  wait(cluster, tuning.forgetRestMs);
  return (
    firstProblem(cluster) ??
    (holdingsByKind(heir, 'coalesce').length > 0 ? undefined : 'nothing is coalesced')
  );
}

/** Applies `cut` to the heir's link to each other node, and then lets the heir coalesce. */
function proposeCutOff(heir: SimNode, cut: (other: SimNode) => void): void {
  const cluster = heir.cluster as Cluster;
  cluster.tried.add('partition');
  for (const other of cluster.nodes) if (other !== heir) cut(other);
  allowCoalescing(cluster.nodes.filter(({ isUp }) => isUp));
  wait(cluster, 2 * tuning.heartbeatMs);
  if (!heir.state?.register.writing?.some(({ change }) => change?.kind === 'coalesce'))
    throw new Error(`${setupFailed}: no write is under way`);
}

/** The heir has an open block amid its fragments. */
function withOpenBlock(sim: Simulator, seed = 1): { cluster: Cluster; heir: SimNode } {
  const { cluster, heir } = afterForget(sim, true, seed);
  requestAddress(heir, holdingsByKind(heir, 'reclaim').at(-1)?.prefix ?? '');
  wait(cluster, 5_000);
  if (!holdingsByKind(heir, 'reclaim').some(({ use }) => use === 'committed'))
    throw new Error(`${setupFailed}: no block has opened`);
  return { cluster, heir };
}

/** While the heir's write waits, a guardian reclaims the reserve that it is about. */
function reclaimedMeanwhile(sim: Simulator): string | undefined {
  const { cluster, heir } = withOpenBlock(sim);
  proposeCutOff(heir, (other) => cutLink(cluster, heir, other));
  wait(cluster, 2 * tuning.reclaimMs);
  if (holdingsOf(heir).some(({ use }) => use === 'reserve'))
    return `${setupFailed}: nothing is reclaimed`;
  cluster.links.mendAll();
  return firstProblem(cluster);
}

/** The guardians decide and publish the heir's write, and die before the heir learns of it. A census returns its register. */
function decidedUnknown(sim: Simulator): string | undefined {
  const { cluster, heir } = withOpenBlock(sim, 2);
  const deliver = heir.take.bind(heir);
  heir.take = (input) => {
    if (input.type !== 'message' || input.message.type !== 'registerAnswer') deliver(input);
  };
  proposeCutOff(heir, () => {});
  heir.crash('test', false);
  heir.take = deliver;
  wait(cluster, 2 * tuning.reclaimMs);
  if (holdingsByKind(heir, 'coalesce').length === 0)
    return `${setupFailed}: no guardian published the record`;
  const lost = guardiansOf(heir).filter((node) => node !== heir && node.index > 0);
  for (const fault of ['dieBeyond', 'forgetUnsafe']) cluster.tried.add(fault);
  for (const node of lost) kill(sim, node);
  heir.start();
  wait(cluster, minute);
  sim.tellGiveUp(
    nodeAt(cluster, 0),
    lost.map(({ member }) => member),
  );
  wait(cluster, 3 * minute);
  if (heir.replica?.registers.givenBack(heir.member) === undefined)
    return `${setupFailed}: the register is not returned`;
  const stale = holdingsOf(heir).find(
    ({ pool, prefix, record }) => heir.replica?.view.lookup(pool, prefix)?.record !== record,
  );
  return stale && `${stale.prefix} is held by a record that has a successor there`;
}

/** A second record for one of the heir's fragments appears before it coalesces them. */
function fragmentIsDisputed(sim: Simulator): string | undefined {
  const { cluster, heir } = afterForget(sim, true);
  const [held] = holdingsByKind(heir, 'reclaim') as [Holding];
  const entries = heir.replica?.ids().map((id) => heir.replica?.get(id)) ?? [];
  const reclaim = entries.find(
    (entry) =>
      entry?.type === 'ownership' &&
      entry.body.kind === 'reclaim' &&
      entry.body.prefix === held.prefix,
  );
  const victim = cluster.nodes.find(({ isDead }) => isDead) as SimNode;
  if (reclaim?.type !== 'ownership') return `${setupFailed}: the reclaim is not in the set`;
  const { member: owner } = nodeAt(cluster, 0);
  const second = signRecord(victim.signer, { ...reclaim.body, owner, kind: 'grant' });
  cluster.liars.add(victim.member);
  cluster.tried.add('equivocate');
  // This input publishes whatever it is given.
  nodeAt(cluster, 0).take({ type: 'membership', entries: [second as never] });
  wait(cluster, 5_000);
  if (!heir.replica?.view.lookup(held.pool, held.prefix)?.disputed)
    return `${setupFailed}: no dispute`;
  allowCoalescing(cluster.nodes);
  wait(cluster, minute);
  const isKept = holdingsOf(heir).some(({ record }) => record === held.record);
  return isKept ? undefined : 'disputed space shares a record with undisputed space';
}

/** One of two members has fragments, and its disk is restored from a snapshot that has all its grants. */
function aloneAndRestored(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 2, 2);
  const [owner, other] = [nodeAt(cluster, 0), nodeAt(cluster, 1)];
  const move = (to: SimNode, block: string): boolean => {
    for (let times = 0; times < 30; times += 1) {
      requestAddress(to, block);
      wait(cluster, 2_000);
      if (to.replica?.view.lookup('default', block)?.owner === to.member) return true;
    }
    return false;
  };
  const lastReserve = (): string =>
    holdingsOf(owner)
      .findLast(({ use }) => use === 'reserve')
      ?.prefix.replace(/\d+$/, '26') ?? '';
  const block = lastReserve();
  // The block moves between two heartbeats, so that the disk's copy is from before any coalescing.
  wait(cluster, 3_000);
  if (!move(other, block) || !move(owner, block)) return `${setupFailed}: ${block} does not move`;
  if (holdingsByKind(owner, 'coalesce').length > 0)
    return `${setupFailed}: it has coalesced already`;
  const { length } = owner.disk.history;
  allowCoalescing(cluster.nodes);
  wait(cluster, minute);
  for (const fault of ['restore', 'rollback']) cluster.tried.add(fault);
  owner.crash('test', false);
  owner.disk.rollBack(owner.disk.history.length - length);
  owner.memory.forget();
  owner.start();
  wait(cluster, 2_000);
  return move(other, lastReserve()) ? undefined : "an honest member's grant is refused";
}

/** By name. */
export const fragmentSituations = {
  heirCoalesces,
  reclaimedMeanwhile,
  decidedUnknown,
  fragmentIsDisputed,
  aloneAndRestored,
};
