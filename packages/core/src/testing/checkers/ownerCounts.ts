/** S3: for every address, owners plus deliverable grants are exactly one. No leak, no duplicate. */

import { recordId } from '../../entries/idsAndSignatures.ts';
import type { RecordBody } from '../../entries/types.ts';
import type { Estate, Holding, OutboxEntry } from '../../estate/types.ts';
import { isRemnant } from '../../pool/epochs.ts';
import type { Checker, Machine, World } from '../contract/index.ts';
import {
  changedHoldings,
  excusesDoubleGrant,
  grantsToRetired,
  isCounterDropped,
  isWrittenOff,
  newEntries,
  removedPools,
} from '../truth/index.ts';

/** The member whose register lists a holding or a grant. */
type Owner = Pick<Machine, 'cluster' | 'member'>;

/**
 * Counts the owners and deliverable grants of each block. A grant is deliverable while it is in its donor's outbox and
 * the recipient has not accepted a grant with its number.
 */
class BlockOwnerCounts {
  private readonly counts: number[] = [];
  private readonly changedBlocks = new Set<number>();
  private readonly acceptedCounters = new Map<string, Map<string, number>>();
  /**
   * The pairs of recipient and donor whose grant counter the recipient has replaced with its floor. The grants up to
   * the dropped counter still count as accepted.
   */
  private readonly droppedCounterPairs = new Set<string>();
  /** Unaccepted grants that a Byzantine member removed from its outbox in this write. */
  private readonly droppedGrants: OutboxEntry['record'][] = [];
  /**
   * The holdings that this write dropped because their record was overturned. Their blocks may be left without an
   * owner, including any space that was coalesced into that record.
   */
  private readonly overturnedHoldings: Holding[] = [];
  /** Grants that were in flight to force-forgotten members. */
  private readonly grantsToBarred: OutboxEntry[] = [];

  /** Applies a register change. Returns a violation if a block no longer has exactly one owner. */
  applyChange(node: Machine, before: Estate | undefined, after: Estate): string | undefined {
    const { gone, come: added } = changedHoldings(before, after);
    for (const { pool, prefix } of gone) this.adjustCounts(node, pool, prefix, -1);
    for (const { pool, prefix } of added) this.adjustCounts(node, pool, prefix, 1);
    this.overturnedHoldings.push(...gone.filter(isOverruledInViewOf(node)));
    this.applyAcceptedGrants(node, before, after);
    const { givenUp } = node.cluster;
    const isCensus = givenUp.isCensus(before, after);
    const barredGrants = givenUp.leftTo(before, after);
    this.grantsToBarred.push(
      ...barredGrants.filter((entry) => this.isUnaccepted(node.member, entry)),
    );
    for (const entry of newEntries(after, before)) {
      if (!barredGrants.includes(entry)) this.changeGrant(node, entry, -1);
    }
    for (const entry of newEntries(before, after)) this.changeGrant(node, entry, 1);
    this.discountForgotten(node, added, isCensus || isSealUndone(before, after));
    return this.checkRemovals(node, removedPools(before, after)) ?? this.checkCounts(node.cluster);
  }

  /** The blocks of a pool that this write removes must have no owner left. */
  private checkRemovals(
    { cluster, name }: Machine,
    remnants: readonly Holding[],
  ): string | undefined {
    for (const remnant of remnants) {
      for (const block of cluster.givenUp.blocksOf([remnant])) {
        this.changedBlocks.delete(block);
        if ((this.counts[block] ?? 0) === 0 || excusesDoubleGrant(cluster, 'S3', block)) continue;
        return `${name} removes pool ${remnant.pool}, although ${describeHolders(cluster, block)}`;
      }
    }
    return undefined;
  }

  private adjustCounts(
    { cluster, member }: Owner,
    pool: string,
    prefix: string,
    delta: number,
  ): void {
    const { from, to } = cluster.space.range(pool, prefix);
    for (let block = from; block < to; block += 1) {
      if (cluster.givenUp.has(member, block)) continue;
      this.counts[block] = (this.counts[block] ?? 0) + delta;
      this.changedBlocks.add(block);
    }
  }

  private changeGrant(node: Machine, { to, counter, record }: OutboxEntry, delta: number): void {
    if ((this.acceptedCounters.get(to)?.get(node.member) ?? 0) >= counter) {
      // Exempt these blocks if the donor is Byzantine. The recipient accepted a forged grant under this counter and
      // will skip the real one, which harms only the donor.
      if (delta > 0 && node.cluster.liars.has(node.member))
        markBlocksTainted(node.cluster, record.body);
      return;
    }
    // Do not subtract a removed grant if a census took its blocks, because they were subtracted then. If the donor
    // wrongly takes that grant back, its blocks have two owners, and the checker reports that.
    if (delta < 0 && node.cluster.givenUp.hasAll(to, record.body)) return;
    this.adjustCounts(node, record.body.pool, record.body.prefix, delta);
    // A Byzantine donor can lose space by granting the same addresses twice. If one recipient grants them back, the
    // donor drops both grants from its outbox, although the other was never accepted. Record the dropped grant, so that
    // its ownerless blocks are not reported as a violation.
    if (delta < 0 && node.cluster.liars.has(node.member)) this.droppedGrants.push(record);
  }

  private applyAcceptedGrants(node: Machine, before: Estate | undefined, after: Estate): void {
    if (before?.in === after.in) return;
    const counters = this.acceptedCounters.get(node.member) ?? new Map<string, number>();
    this.acceptedCounters.set(node.member, counters);
    for (const from of new Set([...counters.keys(), ...Object.keys(after.in)])) {
      const memberPairKey = `${node.member} ${from}`;
      if (isCounterDropped(before, after, from)) this.droppedCounterPairs.add(memberPairKey);
      if (after.in[from] === undefined && this.droppedCounterPairs.has(memberPairKey)) continue;
      const counter = after.in[from] ?? 0;
      const lastCounter = counters.get(from) ?? 0;
      if (counter === lastCounter) continue;
      for (const donorEstate of node.cluster.registers.of(from)) {
        for (const entry of donorEstate.outbox) {
          const [lowCounter, highCounter] =
            counter > lastCounter ? [lastCounter, counter] : [counter, lastCounter];
          if (
            isRemnant(entry.record.body) ||
            entry.to !== node.member ||
            entry.counter <= lowCounter ||
            entry.counter > highCounter
          )
            continue;
          // Exempt the blocks of a Byzantine donor. A forged grant may have used this counter, and then the real one is
          // never accepted.
          if (node.cluster.liars.has(from)) markBlocksTainted(node.cluster, entry.record.body);
          const { pool, prefix } = entry.record.body;
          // A register that a census restored may have lost accepted grants, which become deliverable again.
          const delta = counter > lastCounter ? -1 : 1;
          this.adjustCounts({ cluster: node.cluster, member: from }, pool, prefix, delta);
        }
      }
      counters.set(from, counter);
    }
  }

  private isUnaccepted(from: string, { to, counter }: OutboxEntry): boolean {
    return (this.acceptedCounters.get(to)?.get(from) ?? 0) < counter;
  }

  /**
   * Stops counting force-forgotten members as owners of `added`, the holdings that another register has gained. Outside
   * a census, this applies only to members whose machines are off.
   */
  private discountForgotten(
    { cluster, member: heir }: Machine,
    added: readonly Holding[],
    isCensus: boolean,
  ): void {
    const { givenUp, registers } = cluster;
    if (givenUp.members.size === 0) return;
    const doublyOwned = new Set(
      givenUp.blocksOf(added).filter((block) => (this.counts[block] ?? 0) > 1),
    );
    for (const member of doublyOwned.size > 0 ? givenUp.members : []) {
      // Skip the heir. It is listed as force-forgotten if an earlier attempt to force-forget it failed.
      if (member === heir) continue;
      if (!isCensus && !isWrittenOff(cluster, member)) continue;
      for (const { holdings, outbox } of registers.of(member)) {
        const unacceptedGrants = outbox.filter((entry) => this.isUnaccepted(member, entry));
        const incomingGrants = this.grantsToBarred.filter(({ to }) => to === member);
        const stuckGrants = undeliverableGrants(cluster, member).flatMap(([donor, entry]) =>
          this.isUnaccepted(donor, entry) ? [entry] : [],
        );
        const pieces = [
          ...holdings,
          ...[...unacceptedGrants, ...incomingGrants, ...stuckGrants].map(bodyOf),
        ];
        for (const block of givenUp.blocksOf(pieces)) {
          if (!doublyOwned.has(block) || givenUp.has(member, block)) continue;
          if (!isCensus) cluster.excuse('S3', 'space of a force-forgotten member');
          givenUp.take(member, block);
          // The heir has the block. A grant between two force-forgotten members is listed for both, but was counted once.
          this.counts[block] = Math.max(1, (this.counts[block] ?? 0) - 1);
        }
      }
    }
  }

  private checkCounts(cluster: World): string | undefined {
    // Skip the check during setup, when the founders' estates are added one by one and some blocks have no owner yet.
    if (cluster.steps === 0) return undefined;
    for (const body of [
      ...this.droppedGrants.splice(0).map((record) => record.body),
      ...this.overturnedHoldings.splice(0),
    ])
      markBlocksTainted(cluster, body, (block) => this.counts[block] === 0);
    for (const block of this.changedBlocks) {
      if (this.counts[block] === 1 || excusesDoubleGrant(cluster, 'S3', block)) continue;
      this.changedBlocks.clear();
      return `${cluster.space.prefixOf(block)} has ${this.counts[block]} owners and deliverable grants: ${describeHolders(cluster, block)}`;
    }
    this.changedBlocks.clear();
    return undefined;
  }
}

/** True if a census gives a sealed register back to its owner, because every member that knew of the seal is force-forgotten. */
function isSealUndone(before: Estate | undefined, after: Estate): boolean {
  return before?.sealed === true && after.sealed !== true;
}

function isOverruledInViewOf({ replica }: Machine): (holding: Holding) => boolean {
  return ({ record }) => replica?.view.status(record) === 'fallen';
}

function bodyOf({ record }: OutboxEntry): RecordBody {
  return record.body;
}

function markBlocksTainted(
  { space, tainted }: World,
  { pool, prefix }: Pick<Holding, 'pool' | 'prefix'>,
  isLost: (block: number) => boolean = () => true,
): void {
  const { from, to } = space.range(pool, prefix);
  for (let block = from; block < to; block += 1) if (isLost(block)) tainted.add(block);
}

function describeHolders(cluster: World, block: number): string {
  const holders: string[] = [];
  for (const { member, holdings, outbox } of cluster.registers.all()) {
    for (const { pool, prefix, use } of holdings) {
      const range = cluster.space.range(pool, prefix);
      if (block >= range.from && block < range.to) holders.push(`${member} holds ${prefix} ${use}`);
    }
    for (const { to, counter, record } of outbox) {
      const range = cluster.space.range(record.body.pool, record.body.prefix);
      if (block < range.from || block >= range.to) continue;
      holders.push(`${member} grants ${record.body.prefix} to ${to} (#${counter})`);
    }
  }
  return holders.join(', ') || 'nobody';
}

/** Checks that each block has exactly one owner or one deliverable grant: see `BlockOwnerCounts`. */
export function oneOwnerPerBlock(): Checker {
  const counts = new BlockOwnerCounts();
  return {
    invariant: 'S3',
    says: 'for every address, owners plus deliverable grants are exactly one',
    register: (node, before, after) => counts.applyChange(node, before, after),
  };
}

/**
 * Returns the pending grants to `member` whose space only a census can reclaim, each with its donor. For a retired
 * member, these are all grants. For a force-forgotten member, they are the published ones: a grant is published before
 * it leaves the outbox, and the heir's next census can take its space between those two steps.
 */
export function undeliverableGrants(
  cluster: World,
  member: string,
): readonly (readonly [donor: string, entry: OutboxEntry])[] {
  const toRetired = grantsToRetired(cluster, member);
  if (toRetired.length > 0) return toRetired;
  const isPublished = ({ record }: OutboxEntry): boolean =>
    cluster.nodes.some(
      ({ replica }) =>
        replica?.registers.isOverridden(member) === true &&
        replica.view.status(recordId(record.body)) === 'active',
    );
  return cluster.registers
    .all()
    .flatMap(({ member: donor, outbox }) =>
      outbox
        .filter((each) => each.to === member && isPublished(each))
        .map((each) => [donor, each] as const),
    );
}
