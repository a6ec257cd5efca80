/** S8: a member's signature can transfer only space that the member owns. */

import { covers, prefixOf } from '../../address/index.ts';
import { verifyRecord } from '../../entries/idsAndSignatures.ts';
import type { SignedRecord } from '../../entries/types.ts';
import { epochOf, rootVersion } from '../../pool/epochs.ts';
import type { Checker, Machine } from '../contract/index.ts';
import {
  changedHoldings,
  excusesDoubleGrant,
  isCounterDropped,
  isNamedInCensus,
  isWrittenOff,
  newEntries,
  removedPools,
} from '../truth/index.ts';
import { undeliverableGrants } from './ownerCounts.ts';

type Estate = Parameters<typeof changedHoldings>[1];

/** The owner of each block, and the grants that the checker has seen. */
interface TrackedOwnership {
  readonly owners: Map<number, string>;
  readonly grants: ReadonlyMap<string, SignedRecord>;
}

/** Describes the first added holding that the node does not own according to `owners`. */
function checkNewHoldings(
  owners: ReadonlyMap<number, string>,
  { cluster, member, name }: Machine,
  added: Estate['holdings'],
): string | undefined {
  for (const { pool, prefix } of added) {
    for (const block of cluster.givenUp.blocksOf([{ pool, prefix }])) {
      const owner = owners.get(block);
      if (owner === member || excusesDoubleGrant(cluster, 'S8', block)) continue;
      if (cluster.liars.has(member) || cluster.liars.has(owner ?? '')) {
        cluster.excuse('S8', 'a Byzantine member');
        continue;
      }
      return `${name} accepts ${prefix}, which ${owner ?? 'nobody'} owns and did not grant to it`;
    }
  }
  return undefined;
}

/**
 * Tracks the owner of each block independently of the registers, and checks that only the owner holds it. A block moves
 * only when the owner's register has a grant, signed by the owner or decided by its guardians, and the recipient
 * accepts that grant. Grants of Byzantine or rolled-back members are left to other invariants.
 */
export function grantedByOwner(): Checker {
  const owners = new Map<number, string>();
  /** The grants seen so far, by donor, recipient and counter. */
  const grants = new Map<string, SignedRecord>();

  function transferOwnership(
    { cluster, member }: Machine,
    from: string,
    record: SignedRecord,
  ): string | undefined {
    const { pool, prefix } = record.body;
    for (const block of cluster.givenUp.blocksOf([{ pool, prefix }])) {
      const owner = owners.get(block);
      if (excusesDoubleGrant(cluster, 'S8', block)) continue;
      if (cluster.liars.has(from) && owner !== from) {
        cluster.excuse('S8', 'a Byzantine member');
        continue;
      }
      if (owner !== from) return `${prefix}, which ${from} granted and ${owner ?? 'nobody'} owned`;
      // A reclaim needs no signature of the owner: its guardians decide it, and the heir signs it.
      const isAuthorized = record.body.kind === 'reclaim' || record.writer === from;
      if (!isAuthorized || !verifyRecord(record, cluster.verify)) {
        return `${prefix}, which ${from} did not sign`;
      }
      owners.set(block, member);
    }
    return undefined;
  }

  function checkAcceptedGrants(
    node: Machine,
    before: Estate | undefined,
    after: Estate,
  ): string | undefined {
    if (before === undefined || before.in === after.in) return undefined;
    const { givenUp } = node.cluster;
    const isCensus = givenUp.isCensus(before, after);
    for (const [from, lastCounter] of Object.entries(after.in)) {
      // Skip a grant counter that a census raised. A census transfers space without a grant, so a grant with that
      // number may have gone to another member.
      if (isCensus && isNamedInCensus(node.cluster, from)) continue;
      for (let counter = (before.in[from] ?? 0) + 1; counter <= lastCounter; counter += 1) {
        const record = grants.get(`${from} ${node.member} ${counter}`);
        const problem = record && transferOwnership(node, from, record);
        if (problem !== undefined) return `${node.name} accepts ${problem}`;
      }
    }
    const { come: added } = changedHoldings(before, after);
    reassignForceForgotten(owners, node, added);
    return checkNewHoldings(owners, node, added);
  }

  return {
    invariant: 'S8',
    says: 'nothing changes hands but by a grant that its owner signed',
    register(node, before, after) {
      if (before === undefined) recordInitialOwners(owners, node, after);
      else applyCensus({ owners, grants }, node, before, after);
      const problem =
        recordPoolAdditions(owners, node, before, after) ??
        checkAcceptedGrants(node, before, after);
      reassignForceForgotten(owners, node, changedHoldings(before, after).come);
      for (const { to, counter, record } of newEntries(before, after)) {
        grants.set(`${node.member} ${to} ${counter}`, record);
      }
      return problem;
    },
  };
}

/**
 * Records a new machine's holdings. Blocks with a known owner keep it, so a clone or a returning node gains nothing.
 */
function recordInitialOwners(
  owners: Map<number, string>,
  { cluster, member }: Machine,
  { holdings }: Estate,
): void {
  for (const { pool, prefix } of holdings) {
    for (const block of cluster.givenUp.blocksOf([{ pool, prefix }])) {
      if (!owners.has(block)) owners.set(block, member);
    }
  }
}

/** Records this member as the owner of the blocks that it gains from members that are off and force-forgotten. */
function reassignForceForgotten(
  owners: Map<number, string>,
  { cluster, member }: Machine,
  added: Estate['holdings'],
): void {
  if (cluster.givenUp.members.size === 0) return;
  for (const block of cluster.givenUp.blocksOf(added)) {
    const owner = owners.get(block) ?? member;
    if (!isWrittenOff(cluster, owner)) continue;
    if (owner !== member) cluster.excuse('S8', 'space of a force-forgotten member');
    owners.set(block, member);
  }
}

/**
 * Records the node that adds or grows a pool as the owner of the new blocks. Reports a block that had an owner before,
 * unless its pool was removed.
 */
function recordPoolAdditions(
  owners: Map<number, string>,
  { cluster, member, name }: Machine,
  before: Estate | undefined,
  after: Estate,
): string | undefined {
  for (const block of cluster.givenUp.blocksOf(removedPools(before, after))) owners.delete(block);
  for (const { pool, prefix, version } of changedHoldings(before, after).come) {
    const epoch = epochOf({ version });
    if (version > rootVersion({ epoch })) continue;
    const initialPool = cluster.space.all.find(({ name }) => name === pool);
    if (
      initialPool !== undefined &&
      epoch === 0 &&
      covers(prefixOf(initialPool.prefix), prefixOf(prefix))
    )
      continue;
    for (const block of cluster.givenUp.blocksOf([{ pool, prefix }])) {
      const owner = owners.get(block) ?? member;
      owners.set(block, owner);
      if (owner === member || excusesDoubleGrant(cluster, 'S8', block)) continue;
      if (!isWrittenOff(cluster, owner))
        return `${name} adds pool ${pool}, and ${owner} owns addresses of it`;
      cluster.excuse('S8', 'a change that only force-forgotten members knew');
    }
  }
  return undefined;
}

/** Updates the blocks' owners after a census, which transfers a member's space without that member's signature. */
function applyCensus(
  tracked: TrackedOwnership,
  node: Machine,
  before: Estate,
  after: Estate,
): void {
  revertLostGrants(tracked, node, before, after);
  const { owners } = tracked;
  const { cluster, member } = node;
  const { givenUp } = cluster;
  for (const { to, record } of givenUp.leftTo(before, after)) {
    for (const block of givenUp.blocksOf([record.body])) {
      if (owners.get(block) === member) owners.set(block, to);
    }
  }
  if (!givenUp.isCensus(before, after)) return;
  for (const [donor, { to, record }] of [...givenUp.members].flatMap((each) =>
    undeliverableGrants(cluster, each),
  )) {
    for (const block of givenUp.blocksOf([record.body]))
      if (owners.get(block) === donor) owners.set(block, to);
  }
  for (const block of givenUp.blocksOf(changedHoldings(before, after).come)) {
    // The heir also gets a block without an owner. Such a block belongs to a new pool, whose addition only some
    // guardians had accepted before the census.
    const owner = owners.get(block);
    if (owner === undefined || isNamedInCensus(cluster, owner)) owners.set(block, member);
  }
}

/**
 * Returns to their donors the accepted grants that a register lost when a census restored it. The donors own those
 * blocks until they deliver the grants again.
 */
function revertLostGrants(
  tracked: TrackedOwnership,
  { cluster, member }: Machine,
  before: Estate,
  after: Estate,
): void {
  for (const [from, lastCounter] of Object.entries(before.in)) {
    if (isCounterDropped(before, after, from)) continue;
    for (let counter = (after.in[from] ?? 0) + 1; counter <= lastCounter; counter += 1) {
      const record = tracked.grants.get(`${from} ${member} ${counter}`);
      for (const block of cluster.givenUp.blocksOf(record === undefined ? [] : [record.body])) {
        if (tracked.owners.get(block) === member) tracked.owners.set(block, from);
      }
    }
  }
}
