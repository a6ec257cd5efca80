// Finds records that grant the same addresses from one predecessor, and the members that may hold them now. A record's
// successors are indexed only once two of them may overlap, so honest owners cause no extra work.
//
// Records are compared at each address, where a record's parent is its highest predecessor that contains the address.
// It is not enough to exempt a record's ancestors. Example: A grants half of P to B (R1), and B grants a quarter back (R2).
// A then signs R3 over the whole half, with the predecessors P and R2. R1 is an ancestor of R3, but in B's remaining
// quarter both have the parent P.
import { comparePrefix, formatPrefix, mergePrefixes, sizeOf } from '../address/index.ts';
import type { MemberId } from '../crypto/types.ts';
import { ClaimList, type ClaimOverlap } from './claimList.ts';
import { type Claim, claimsOf, claimsOnParent } from './lineage.ts';
import type { RecordState } from './partition.ts';
import type { Contender, Dispute } from './types.ts';

/** Two successors of one record that take the same addresses. */
interface ConflictingSuccessors extends ClaimOverlap<RecordState> {
  readonly parent: RecordState;
}

export class Equivocations {
  /** The records from which two successors may have taken the same addresses. */
  private readonly forkedRecords: Set<RecordState>;
  private cachedDisputes: readonly Dispute[] | undefined;

  /** `suspects` are the records whose active successors may overlap. */
  constructor(suspects: Iterable<RecordState> = []) {
    this.forkedRecords = new Set(suspects);
  }

  /**
   * Registers a record that is about to become active, and returns the disputes that it causes: one for each outermost
   * overlapping prefix. `suspects` are the predecessors from which another record may have taken the same addresses.
   */
  addRecord(
    record: RecordState,
    claims: readonly Claim[],
    suspects: ReadonlySet<RecordState>,
  ): readonly Dispute[] {
    const foundDisputes: Dispute[] = [];
    for (const { parent, region } of claims) {
      if (parent.claims === undefined && !suspects.has(parent)) continue;
      const list = successorClaims(parent);
      for (const overlap of list.overlapsWith(region, record)) {
        this.forkedRecords.add(parent);
        foundDisputes.push(disputeOf({ ...overlap, parent }));
      }
      list.add(region, record);
    }
    if (foundDisputes.length > 0) this.cachedDisputes = undefined;
    return foundDisputes;
  }

  /** All disputes, sorted by pool, prefix and ids. The result depends only on the set of active records. */
  list(): readonly Dispute[] {
    this.cachedDisputes ??= [...this.forkedRecords]
      .flatMap(conflictsUnder)
      .sort(compareConflicts)
      .map(disputeOf);
    return this.cachedDisputes;
  }
}

/** True if `record` and another active record take some of the same addresses from the same predecessor. */
export function equivocates(record: RecordState, claims: readonly Claim[]): boolean {
  return claims.some(
    ({ parent, region }) => successorClaims(parent).overlapsWith(region, record).length > 0,
  );
}

/** The index of the addresses that active successors take from `parent`. Built on first use. */
function successorClaims(parent: RecordState): ClaimList<RecordState> {
  if (parent.claims !== undefined) return parent.claims;
  const claims = parent.successors
    .filter((each) => each.status === 'active' && !each.isOverruled)
    .flatMap((record) => claimsOnParent(record, parent));
  parent.claims = new ClaimList(claims);
  return parent.claims;
}

function conflictsUnder(parent: RecordState): readonly ConflictingSuccessors[] {
  return [...successorClaims(parent).overlaps()].map((overlap) => ({ ...overlap, parent }));
}

function disputeOf({ parent, region, records: [a, b] }: ConflictingSuccessors): Dispute {
  return {
    pool: parent.partition.pool,
    prefix: formatPrefix(region),
    records: [a.id, b.id],
    signer: parent.owner.member,
  };
}

function compareConflicts(a: ConflictingSuccessors, b: ConflictingSuccessors): number {
  return (
    compareText(a.parent.partition.pool, b.parent.partition.pool) ||
    comparePrefix(a.region, b.region) ||
    compareText(a.records[0].id, b.records[0].id) ||
    compareText(a.records[1].id, b.records[1].id)
  );
}

/** Compares strings by code unit, so that the order does not depend on a node's locale. */
export function compareText(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/**
 * Returns the records whose addresses came, directly or indirectly, from a member in `donors`. Omits records that have
 * passed on all their addresses. `records` must be the active records, predecessors first.
 */
export function contendersOf(
  records: readonly RecordState[],
  donors: ReadonlySet<MemberId>,
  distrusted: ReadonlySet<MemberId>,
): readonly Contender[] {
  const distrustedHopsByRecord = new Map<RecordState, number>();
  const found: Contender[] = [];
  for (const record of records) {
    if (record.isOverruled) continue;
    const parents = claimsOf(record).map(({ parent }) => parent);
    if (!parents.some((each) => distrustedHopsByRecord.has(each) || donors.has(each.owner.member)))
      continue;
    const distrustedHopsViaParents = parents.map((each) => {
      return (distrustedHopsByRecord.get(each) ?? 0) + (distrusted.has(each.owner.member) ? 1 : 0);
    });
    const distrustedHopCount = Math.max(...distrustedHopsViaParents);
    distrustedHopsByRecord.set(record, distrustedHopCount);
    if (hasRemainingSpace(record)) found.push(contenderOf(record, distrustedHopCount));
  }
  return found;
}

/** True if the record still has addresses that no active successor has taken. */
function hasRemainingSpace(record: RecordState): boolean {
  const grantedRegions = record.successors
    .filter((each) => each.status === 'active' && !each.isOverruled)
    .flatMap((each) => claimsOnParent(each, record))
    .map(({ region }) => region);
  const size = mergePrefixes(grantedRegions).reduce((sum, each) => sum + sizeOf(each), 0n);
  return size < sizeOf(record.prefix);
}

function contenderOf(record: RecordState, byDistrusted: number): Contender {
  const { id, partition, prefix, owner, kind } = record;
  const location = { pool: partition.pool, prefix: formatPrefix(prefix) };
  return { record: id, ...location, owner: owner.member, kind, byDistrusted };
}
