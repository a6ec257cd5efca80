/** Checks that all ownership views become identical and correct within a bounded number of rounds (L1 and S7). */
import { covers, prefixOf } from '../../address/index.ts';
import { equalBytes } from '../../crypto/index.ts';
import { recordId } from '../../entries/idsAndSignatures.ts';
import type { OutboxEntry } from '../../estate/index.ts';
import { guardianSetText } from '../../register/quorum.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import type { Replica } from '../../replica/types.ts';
import type { Checker, Limit, Machine, World } from '../contract/index.ts';
import {
  excusesDoubleGrant,
  hasNoGuardians,
  hasNoQuorum,
  hasShutOut,
  isBehindDoubleGrant,
  isLost,
  isRetiredIn,
  recordExcuse,
} from '../truth/index.ts';

const undoneChange: Limit = 'a change that only force-forgotten members knew';

/** Checks that the nodes' views have converged, once the cluster has had time to recover from the last fault. */
export function convergence(): Checker {
  return {
    invariant: 'L1',
    says: 'all views are identical within a bounded number of rounds',
    settled: (cluster) =>
      checkSetsEqual(cluster) ?? checkGrantsDelivered(cluster) ?? checkViewCorrect(cluster),
  };
}

/** The nodes that exchange entries. Members send a retired node only their checkpoint, from which it learns of its end. */
function replicatingNodes({ nodes }: World): readonly Machine[] {
  const running = nodes.filter(
    ({ replica, member }) => replica !== undefined && !isRetired(replica, member),
  );
  return running.filter((node) => !hasAbandonedCheckpoint(node, running));
}

/**
 * True if the node knows that it was force-forgotten, and has a later checkpoint than all remaining members. They must
 * not take that checkpoint, and the node cannot return to theirs.
 */
function hasAbandonedCheckpoint(node: Machine, running: readonly Machine[]): boolean {
  const isForgotten = ({ replica, member }: Machine): boolean =>
    replica?.registers.isOverridden(member) === true;
  const generationOf = ({ replica }: Machine): number => replica?.checkpoint?.generation ?? 0;
  if (!isForgotten(node)) return false;
  const remaining = running.filter((each) => !isForgotten(each));
  const isAhead =
    remaining.length > 0 && remaining.every((each) => generationOf(each) < generationOf(node));
  return isAhead && recordExcuse(node.cluster, undoneChange, 'L1');
}

function checkSetsEqual(cluster: World): string | undefined {
  const nodeNamesBySet = new Map<string, string[]>();
  for (const { replica, name } of replicatingNodes(cluster)) {
    if (replica === undefined) continue;
    const { generation, id } = replica.checkpoint ?? {};
    const checkpointSuffix =
      id === undefined ? '' : ` upon checkpoint ${generation}, ${id.slice(0, 8)}`;
    const key = `${replica.hash().slice(0, 8)} (${replica.size} entries${checkpointSuffix})`;
    nodeNamesBySet.set(key, [...(nodeNamesBySet.get(key) ?? []), name]);
  }
  if (nodeNamesBySet.size <= 1) return undefined;
  return `nodes have different sets: ${[...nodeNamesBySet].map(([set, names]) => `${names.join(' ')}: ${set}`).join('; ')}`;
}

function checkGrantsDelivered(cluster: World): string | undefined {
  for (const { member, outbox } of cluster.registers.all()) {
    if (isLost(cluster, member)) continue;
    const entry = outbox.find((each) => {
      if (isLost(cluster, each.to)) return false;
      const limit = limitOfPendingGrant(cluster, member, outbox, each);
      if (limit !== undefined) cluster.excuse('L1', limit);
      return limit === undefined;
    });
    if (entry === undefined) continue;
    if (hasNoQuorum(cluster, member) || hasNoQuorum(cluster, entry.to)) continue;
    if (hasNoGuardians(cluster, entry.to)) continue;
    if (hasShutOut(cluster, entry.to, member)) continue;
    return `${member} still waits for ${entry.to} to acknowledge grant ${entry.counter} of ${entry.record.body.prefix}`;
  }
  return undefined;
}

/** The limit that lets a grant stay in the donor's outbox, if any. */
function limitOfPendingGrant(
  cluster: World,
  donor: string,
  outbox: readonly OutboxEntry[],
  entry: OutboxEntry,
): Limit | undefined {
  if (cluster.liars.has(donor) || cluster.liars.has(entry.to)) return 'a Byzantine member';
  if (isQuarantined(cluster, donor) || waitsForQuarantine(cluster, outbox, entry.to))
    return 'a quarantined node';
  // Only a census can end a grant to a retired member. The check of the recovery steps (L5) covers it.
  if (isRetiredIn(cluster, entry.to)) return 'a grant to a retired member';
  return isBehindDoubleGrant(cluster, outbox, entry) ? 'space that was granted twice' : undefined;
}

/**
 * True if a quarantine keeps the recipient from accepting its entries of this outbox. After a mere wipe of its run
 * directory it accepts grants, but no handover or reclaim, and nothing that follows those.
 */
function waitsForQuarantine(
  cluster: World,
  outbox: readonly OutboxEntry[],
  recipient: string,
): boolean {
  if (!isQuarantined(cluster, recipient)) return false;
  if (cluster.nodesOf(recipient).some(({ state }) => state?.isInDoubt)) return true;
  return outbox.some(
    ({ to, record, promisedTo }) =>
      to === recipient && (record.body.kind !== 'grant' || promisedTo !== undefined),
  );
}

/** True if a machine of this member is quarantined, as after a wipe of its run directory. It then completes no grants. */
function isQuarantined(cluster: World, member: string): boolean {
  return cluster.nodesOf(member).some(({ state }) => state?.quarantined === true);
}

function checkViewCorrect(cluster: World): string | undefined {
  const replica = replicatingNodes(cluster)[0]?.replica;
  for (const { member, holdings } of cluster.registers.all()) {
    for (const { pool, prefix, record } of holdings) {
      const piece = replica?.view.lookup(pool, prefix);
      if (piece?.owner === member || excusesDoubleGrant(cluster, 'L1', { pool, prefix })) continue;
      // A census reassigned this space, so the old register's holding is void.
      if (cluster.givenUp.hasAll(member, { pool, prefix })) continue;
      // A force-forget undoes the addition or growth of a pool that only the named members knew of.
      const isAdded = !cluster.space.all.some((each) =>
        covers(prefixOf(each.prefix), prefixOf(prefix)),
      );
      const isUnknown =
        !replica?.pools.current.has(pool) || (isAdded && replica.view.status(record) === undefined);
      const isUndone = replica?.registers.isOverridden(member) && isUnknown;
      if (isUndone && recordExcuse(cluster, undoneChange, 'L1')) continue;
      if (mayBeUnpublished(cluster, member, pool, prefix)) continue;
      if (hasNoQuorum(cluster, member)) continue;
      if (awaitsDonorWithoutQuorum(cluster, record)) continue;
      return `${member} holds ${prefix}, and the view says ${piece?.owner ?? 'several owners'}`;
    }
  }
  return undefined;
}

/** A recipient that crashes as it accepts a grant has the record only once the donor repeats it, which needs a quorum. */
function awaitsDonorWithoutQuorum(cluster: World, record: string): boolean {
  return cluster.registers
    .all()
    .some(
      ({ member: donor, outbox }) =>
        outbox.some((entry) => recordId(entry.record.body) === record) &&
        hasNoQuorum(cluster, donor),
    );
}

/**
 * True if the replicated set may lack the grant of this block, because the recipient, `member`, stopped permanently or
 * was quarantined before publishing the grant. The donor publishes it once the recipient has been silent for long.
 */
function mayBeUnpublished(cluster: World, member: string, pool: string, prefix: string): boolean {
  if (!isLost(cluster, member) && !isQuarantined(cluster, member)) return false;
  const isUnpublished = cluster.registers.all().some(
    ({ member: owner, outbox, unpublished = [] }) =>
      outbox.some(
        ({ to, record: { body } }) =>
          to === member && body.pool === pool && covers(prefixOf(body.prefix), prefixOf(prefix)),
      ) ||
      // A pool that the member has added but not yet published is also unknown to other nodes.
      (owner === member && unpublished.some(({ body }) => body.kind === 'pool')),
  );
  return (
    isUnpublished && (isLost(cluster, member) || recordExcuse(cluster, 'a quarantined node', 'L1'))
  );
}

/**
 * S7: replicas with the same records have the same view, byte for byte, and the same pools, whatever the order of
 * arrival. The checker compares nodes with equal hashes: a sample during the run, and all at its end.
 */
export function sameViews(): Checker {
  let steps = 0;
  const derivedStatesDiffer = (one: Replica, other: Replica): boolean =>
    // Skip replicas that share one view object. `unionLaws` compares that object with a freshly built view.
    one.view !== other.view &&
    one.checkpoint?.id === other.checkpoint?.id &&
    one.hash() === other.hash() &&
    (membersFingerprint(one) !== membersFingerprint(other) ||
      poolsFingerprint(one) !== poolsFingerprint(other) ||
      !equalBytes(one.view.canonicalBytes(), other.view.canonicalBytes()));
  return {
    invariant: 'S7',
    says: 'replicas with the same records have the same view',
    stepped(node) {
      steps += 1;
      if (steps % 4096 !== 0) return undefined;
      const { nodes } = node.cluster;
      const other = nodes[(steps / 4096) % nodes.length]?.replica;
      if (
        other === undefined ||
        node.replica === undefined ||
        !derivedStatesDiffer(node.replica, other)
      ) {
        return undefined;
      }
      return `${node.name} has another view of the same records than another node`;
    },
    settled(cluster) {
      const replicas = cluster.nodes.flatMap(({ replica }) => replica ?? []);
      const [first, ...others] = replicas;
      if (first === undefined || !others.some((other) => derivedStatesDiffer(first, other)))
        return undefined;
      return 'nodes with equal hashes have different views';
    },
  };
}

/** The current pools as a string, for comparisons. */
export function poolsFingerprint({ pools }: Pick<Replica, 'pools'>): string {
  return JSON.stringify([...pools.current.values()]);
}

function membersFingerprint({ members, registers }: Replica): string {
  return [...members]
    .map(([member, { sequence, nodeAddresses }]) => {
      const set = registers.latest(member);
      const registerText = `${set && guardianSetText(set)} ${registers.isGone(member)}`;
      return `${member} ${sequence} ${nodeAddresses.join()} ${registerText}`;
    })
    .sort()
    .join();
}
