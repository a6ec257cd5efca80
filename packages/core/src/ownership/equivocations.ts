// Which records granted the same addresses out of one predecessor, and which members may have them now. The claims of a
// predecessor's followers are listed only once two of them may overlap, so honest owners never pay for it.
import { comparePrefix, formatPrefix, mergePrefixes, sizeOf } from '../address/index.ts';
import type { MemberId } from '../crypto/types.ts';
import { ClaimList, type Overlap } from './claimList.ts';
import { type Claim, claimsOf, takenBy } from './lineage.ts';
import type { RecordState } from './partition.ts';
import type { Contender, Dispute } from './types.ts';

/** Two followers of one record that claim the same addresses. */
interface Fork extends Overlap<RecordState> {
  readonly parent: RecordState;
}

export class Equivocations {
  /** Predecessors that may have overlapping claims. */
  private readonly forked: Set<RecordState>;
  private listed: readonly Dispute[] | undefined;

  /** `suspects`: predecessors out of which active records may have claimed the same. */
  constructor(suspects: Iterable<RecordState> = []) {
    this.forked = new Set(suspects);
  }

  /**
   * A record is about to become active. `suspects` are those of its predecessors out of which others may
   * have claimed the same. Returns one proof for each outermost part where they did.
   */
  note(
    record: RecordState,
    claims: readonly Claim[],
    suspects: ReadonlySet<RecordState>,
  ): readonly Dispute[] {
    const found: Dispute[] = [];
    for (const { parent, region } of claims) {
      if (parent.claims === undefined && !suspects.has(parent)) continue;
      const list = claimsOn(parent);
      for (const overlap of list.against(region, record)) {
        this.forked.add(parent);
        found.push(disputeOf({ ...overlap, parent }));
      }
      list.add(region, record);
    }
    if (found.length > 0) this.listed = undefined;
    return found;
  }

  /** All proofs, by pool, prefix and ids: a function of the set of active records alone. */
  list(): readonly Dispute[] {
    this.listed ??= [...this.forked].flatMap(forksUnder).sort(compareForks).map(disputeOf);
    return this.listed;
  }
}

/** True when other active records claim some of the same addresses out of one predecessor. */
export function equivocates(record: RecordState, claims: readonly Claim[]): boolean {
  return claims.some(({ parent, region }) => claimsOn(parent).against(region, record).length > 0);
}

/** What active records claim out of this one. */
function claimsOn(parent: RecordState): ClaimList<RecordState> {
  if (parent.claims !== undefined) return parent.claims;
  const claims = parent.followers
    .filter((each) => each.standing === 'active' && !each.fallen)
    .flatMap((record) => takenBy(record, parent));
  parent.claims = new ClaimList(claims);
  return parent.claims;
}

function forksUnder(parent: RecordState): readonly Fork[] {
  return [...claimsOn(parent).overlaps()].map((overlap) => ({ ...overlap, parent }));
}

function disputeOf({ parent, region, records: [a, b] }: Fork): Dispute {
  return {
    pool: parent.partition.pool,
    prefix: formatPrefix(region),
    records: [a.id, b.id],
    signer: parent.owner.member,
  };
}

function compareForks(a: Fork, b: Fork): number {
  return (
    compareText(a.parent.partition.pool, b.parent.partition.pool) ||
    comparePrefix(a.region, b.region) ||
    compareText(a.records[0].id, b.records[0].id) ||
    compareText(a.records[1].id, b.records[1].id)
  );
}

/** Order of code units: the same everywhere, unlike a locale's. */
export function compareText(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/**
 * All records that came from a giver, at whatever distance, and still give addresses to their owner, on each branch.
 * `records`: those in force, predecessors first.
 */
export function contendersOf(
  records: readonly RecordState[],
  givers: ReadonlySet<MemberId>,
  distrusted: ReadonlySet<MemberId>,
): readonly Contender[] {
  const given = new Map<RecordState, number>();
  const found: Contender[] = [];
  for (const record of records) {
    if (record.fallen) continue;
    const parents = claimsOf(record).map(({ parent }) => parent);
    if (!parents.some((each) => given.has(each) || givers.has(each.owner.member))) continue;
    const before = parents.map((each) => {
      return (given.get(each) ?? 0) + (distrusted.has(each.owner.member) ? 1 : 0);
    });
    const byDistrusted = Math.max(...before);
    given.set(record, byDistrusted);
    if (hasLeft(record)) found.push(contenderOf(record, byDistrusted));
  }
  return found;
}

/** True while nobody has some of its addresses by a later record. */
function hasLeft(record: RecordState): boolean {
  const taken = record.followers
    .filter((each) => each.standing === 'active' && !each.fallen)
    .flatMap((each) => takenBy(each, record))
    .map(({ region }) => region);
  const size = mergePrefixes(taken).reduce((sum, each) => sum + sizeOf(each), 0n);
  return size < sizeOf(record.prefix);
}

function contenderOf(record: RecordState, byDistrusted: number): Contender {
  const { id, partition, prefix, owner, kind } = record;
  const place = { pool: partition.pool, prefix: formatPrefix(prefix) };
  return { record: id, ...place, owner: owner.member, kind, byDistrusted };
}
