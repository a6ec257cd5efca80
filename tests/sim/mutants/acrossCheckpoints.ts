// Situations in which something must survive a checkpoint, or must not. Each returns what is wrong, or nothing.
import { formatPrefix, halves, type Prefix, prefixOf } from '@hedgerow/core/address';
import { entryId, type RecordBody, recordId, signRecord } from '@hedgerow/core/internal/entries';
import type { SimNode } from '@hedgerow/core/testing';
import { publishInNewLog } from '../../../packages/core/src/testing/events/falseCheckpoints.ts';
import {
  advanceGenerations,
  checkpointCluster,
  cutOff,
  generationOf,
  healAndCheck,
  publish,
  setupFailed,
} from './checkpointHelpers.ts';
import { forget, minute, nodeAt, type Simulator, wait } from './helpers.ts';
import { kill } from './replacing.ts';

type Predecessor = Pick<RecordBody, 'pool' | 'version'> & { readonly record: string };

/** A record that the node signs beside its register, which does not know of it. */
function forgeRecord(
  node: SimNode,
  before: readonly Predecessor[],
  prefix: string,
  owner: SimNode,
) {
  const body: RecordBody = {
    network: node.state?.network ?? '',
    pool: before[0]?.pool ?? '',
    prefix,
    version: Math.max(...before.map(({ version }) => version)) + 1,
    owner: owner.member,
    predecessors: before.map(({ record }) => record).sort(),
    kind: before.length > 1 ? 'coalesce' : 'grant',
  };
  return { ...body, record: recordId(body), entry: signRecord(node.signer, body) };
}

function halvesOf(prefix: string): readonly [string, string] {
  const [low, high] = halves(prefixOf(prefix)) as readonly [Prefix, Prefix];
  return [formatPrefix(low), formatPrefix(high)];
}

/** The node's largest holding in reserve. Its node counts as a Byzantine member from now on. */
function taintReserve({ disk, cluster, member }: SimNode) {
  const holdings = disk.register.estate.holdings.filter(({ use }) => use === 'reserve');
  const [holding] = holdings.toSorted(
    (a, b) => prefixOf(a.prefix).length - prefixOf(b.prefix).length,
  );
  if (holding === undefined) throw new Error(`${setupFailed}: there is no reserve`);
  cluster.liars.add(member);
  const { from, to } = cluster.space.range(holding.pool, holding.prefix);
  for (let block = from; block < to; block += 1) cluster.tainted.add(block);
  return holding;
}

function ownerAt({ replica }: SimNode, prefix: string): string | undefined {
  return replica?.view.lookup('default', prefix)?.owner;
}

/** A record is published before a checkpoint, and its predecessor after it. */
function pendingAcross(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 4);
  const [first, donor, next] = [nodeAt(cluster, 0), nodeAt(cluster, 1), nodeAt(cluster, 2)];
  const holding = taintReserve(donor);
  const late = forgeRecord(donor, [holding], holding.prefix, next);
  const { entry } = forgeRecord(next, [late], holding.prefix, first);
  publish(first, entry);
  if (!advanceGenerations(first, 2)) return 'no checkpoint is made beside a pending record';
  if (!first.replica?.checkpoint?.base.entries.has(entryId(entry)))
    return 'a base drops a pending record';
  publish(first, late.entry);
  return ownerAt(next, holding.prefix) === first.member ? undefined : 'a pending record is lost';
}

/** A record whose addresses have passed on is published again after a checkpoint. */
function replayedAcross(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 4);
  const [first, donor, next] = [nodeAt(cluster, 0), nodeAt(cluster, 1), nodeAt(cluster, 2)];
  const holding = taintReserve(donor);
  const one = forgeRecord(donor, [holding], holding.prefix, next);
  const two = forgeRecord(next, [one], holding.prefix, first);
  publish(first, one.entry, two.entry, forgeRecord(first, [two], holding.prefix, next).entry);
  if (!advanceGenerations(first, 1)) return setupFailed;
  publish(first, two.entry);
  if (!advanceGenerations(first, 1)) return setupFailed;
  return first.replica?.has(entryId(two.entry)) ? 'a base keeps an old record' : undefined;
}

/**
 * A Byzantine member coalesces a quarter that it owns at a high version with one that it granted before the checkpoint.
 */
function coalescedAcross(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 4);
  const [first, byzantine, other] = [nodeAt(cluster, 0), nodeAt(cluster, 1), nodeAt(cluster, 2)];
  const holding = taintReserve(byzantine);
  const [half] = halvesOf(holding.prefix);
  const [low, high] = halvesOf(half);
  const granted = forgeRecord(byzantine, [holding], high, other);
  const returned = forgeRecord(other, [granted], high, byzantine);
  publish(
    first,
    forgeRecord(byzantine, [holding], low, other).entry,
    granted.entry,
    returned.entry,
  );
  if (!advanceGenerations(first, 1) || ownerAt(first, low) !== other.member) return setupFailed;
  publish(first, forgeRecord(byzantine, [holding, returned], half, byzantine).entry);
  return ownerAt(first, low) === other.member ? undefined : 'a member takes back what it granted';
}

/**
 * A Byzantine member grants a block to a node that exchanges no entries, and to another. The others make a checkpoint
 * of the second grant.
 */
function grantedTwiceAcross(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 5);
  const [first, byzantine, loser] = [nodeAt(cluster, 0), nodeAt(cluster, 1), nodeAt(cluster, 2)];
  const holding = taintReserve(byzantine);
  const prefix = holding.prefix.replace(/\d+$/, '26');
  const unmutes = cluster.nodes.map((node) => mute(node, loser));
  const { entry: record } = forgeRecord(byzantine, [holding], prefix, loser);
  const counter = (loser.disk.register.estate.in[byzantine.member] ?? 0) + 1;
  loser.take({
    type: 'message',
    from: byzantine.member,
    message: { type: 'grant', record, counter },
  });
  wait(cluster, 1_000);
  loser.take({ type: 'wanted', pool: 'default', requested: prefix.replace(/\d+$/, '32') });
  wait(cluster, 5_000);
  const isOpen = (): boolean =>
    [...(loser.state?.blocks.values() ?? [])].some(
      (block) => block.prefix === prefix && block.phase === 'open',
    );
  if (!isOpen()) return `${setupFailed}: the block is not open`;
  cutOff(cluster, loser);
  for (const unmute of unmutes) unmute();
  publish(first, forgeRecord(byzantine, [holding], prefix, first).entry);
  if (!advanceGenerations(first, 1) || !isOpen()) return setupFailed;
  cluster.links.mendAll();
  wait(cluster, minute);
  if (isOpen()) return 'a block stays open that the checkpoint gives to another member';
  return loser.alarms.some(({ cause }) => cause === 'space-lost') ? undefined : 'there is no alarm';
}

/** The node gets no entries from the sender until the returned function is called. */
function mute(node: SimNode, sender: SimNode): () => void {
  const deliver = node.take.bind(node);
  node.take = (input) => {
    const isFromSender = 'from' in input && input.from === sender.member;
    const type = input.type === 'message' ? input.message.type : input.type;
    if (!isFromSender || !['gossip', 'ack', 'syncUpdate'].includes(type)) deliver(input);
  };
  return () => {
    node.take = deliver;
  };
}

/** One log position has an entry on a node that is cut off, and another one on the others, who make a checkpoint. */
function positionUsedTwice(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 5);
  const [first, restored, isolated] = [nodeAt(cluster, 0), nodeAt(cluster, 1), nodeAt(cluster, 2)];
  cutOff(cluster, isolated);
  const others = cluster.nodes.filter((node) => node !== isolated);
  const [, lost] = [others, [isolated]].map((side) => {
    const entry = cluster.replicas.change('default', { exclude: [] });
    const update = publishInNewLog(restored, 'x', [entry]);
    for (const node of side) node.take({ type: 'gossip', from: restored.member, update });
    return entry;
  });
  if (lost === undefined || !advanceGenerations(first, 1)) return setupFailed;
  return (
    healAndCheck(cluster) ?? (first.replica?.has(entryId(lost)) ? undefined : 'an entry is lost')
  );
}

/** Two nodes that are cut off together publish entries, which lie after the cut of the others' checkpoint. */
function writtenAfterCut(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 7);
  const [first, isolated, companion] = [nodeAt(cluster, 0), nodeAt(cluster, 2), nodeAt(cluster, 6)];
  cutOff(cluster, isolated, companion);
  for (const node of [isolated, companion])
    publish(node, cluster.replicas.change('default', { exclude: [] }));
  if (!advanceGenerations(first, 1)) return 'no checkpoint is made';
  // A node publishes dropped entries again in its own log, so only the companion's log shows a loss.
  const isLacking = () => isolated.replica && companion.replica?.diff(isolated.replica.vector());
  if (isLacking()) return setupFailed;
  cluster.links.mendAll();
  cutOff(cluster, companion);
  wait(cluster, minute);
  if (generationOf(isolated) < generationOf(first)) return setupFailed;
  return isLacking() ? 'a checkpoint shortens a log' : healAndCheck(cluster);
}

/** One member is revoked, and another forgotten. Many generations later their admissions are published again. */
function admittedAgain(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 7);
  const [first, revoked, forgotten] = [nodeAt(cluster, 0), nodeAt(cluster, 1), nodeAt(cluster, 2)];
  const ended = [revoked, forgotten];
  const proofs = ended.flatMap(({ member }) => first.replica?.admissions.proofOf(member) ?? []);
  kill(sim, forgotten);
  wait(cluster, minute);
  forget(cluster, forgotten, true);
  wait(cluster, minute);
  kill(sim, revoked);
  publish(first, ...cluster.replicas.revoke(revoked.member));
  if (!advanceGenerations(first, 7)) return cluster.violation?.message ?? 'checkpoints stop';
  if (first.replica?.members.has(forgotten.member)) return 'an ended member stays listed';
  publish(first, ...proofs);
  const readmitted = ended.find(({ member }) => first.replica?.admissions.isAdmitted(member));
  return readmitted ? `${readmitted.name} is a member again` : cluster.violation?.message;
}

/** By name. */
export const acrossCheckpoints = {
  pendingAcross,
  replayedAcross,
  coalescedAcross,
  grantedTwiceAcross,
  positionUsedTwice,
  writtenAfterCut,
  admittedAgain,
} as const;
