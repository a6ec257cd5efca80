/**
 * Computes from the replicated set the resolutions that an authority must sign to end all disputes.
 *
 * Only a member's register says what it really holds. But a recipient publishes the record of each grant that it
 * accepts, so a record published by its new owner shows that this owner holds the addresses. If only one member holds
 * them, its record is upheld. If several do, an operator chooses who yields.
 *
 * Every other accepted grant of the disputes' signers is upheld too, disputed or not, so that they cannot grant that
 * space a second time.
 */
import { mergePrefixes, overlaps, type Prefix, prefixOf } from '../address/index.ts';
import type { MemberId, NetworkId } from '../crypto/types.ts';
import { maxUpheldRecords, maxYieldingMembers } from '../entries/clusterShape.ts';
import type { RecordId, RulingBody } from '../entries/types.ts';
import { needsCertificate } from '../ownership/lineage.ts';
import type { Contender } from '../ownership/types.ts';
import type { Replica } from './types.ts';

/** The inputs of `settlementOf` that do not come from the replicated set. */
export interface Settling {
  readonly network: NetworkId;
  /** The members that must yield where another member holds the same addresses. */
  readonly against: ReadonlySet<MemberId>;
  /**
   * True for a reachable member. If such a member's record loses, the member must confirm that it yields, even if
   * nothing shows that it accepted the record.
   */
  readonly isInReach: (member: MemberId) => boolean;
}

/** A plan to end all disputes. */
export interface Settlement {
  /** The resolutions for an authority to sign. Members that must yield add their own signatures automatically. */
  readonly rulings: readonly RulingBody[];
  /**
   * Conflicts in which a member would lose addresses that it holds, although the caller did not select it to yield
   * (`Settling.against`). Do not sign the resolutions unless this list is empty.
   */
  readonly undecided: readonly (readonly [loser: Contender, winner: Contender])[];
}

/** Computes the resolutions that end all disputes. Reads the whole replicated set. */
export function settlementOf(replica: Replica, settling: Settling): Settlement {
  const { view, rulings } = replica;
  const rankedContenders = rankContenders(replica, settling.against);
  const upheldIds = new Set(view.compatible(rankedContenders.map(({ record }) => record)));
  const losers = rankedContenders.filter(({ record }) => !upheldIds.has(record));
  const alreadyUpheld = new Set(rulings.standing);
  const winners = rankedContenders.filter(
    ({ rank, record }) => rank !== 'nobody' && upheldIds.has(record) && !alreadyUpheld.has(record),
  );
  return {
    rulings: buildResolutions(replica, settling, winners, losers),
    undecided: losers.flatMap((loser) => {
      if (loser.rank !== 'taken') return [];
      const winner = rankedContenders.find(
        (each) => upheldIds.has(each.record) && conflictsWith(each, loser),
      );
      return winner === undefined ? [] : [[loser, winner] as const];
    }),
  };
}

function conflictsWith(one: RankedContender, other: RankedContender): boolean {
  if (one.rank !== 'taken' || one.pool !== other.pool || one.owner === other.owner) return false;
  return overlaps(prefixOf(one.prefix), prefixOf(other.prefix));
}

const contenderRanks = ['taken', 'certified', 'against', 'nobody'] as const;

interface RankedContender extends Contender {
  /**
   * The record's priority when a dispute is resolved. From highest to lowest: its owner published it (`acceptedIds`),
   * guardians voted for it (`certified`), its owner must yield (`yielding`), or no trusted member is known to hold it
   * (`nobody`).
   */
  readonly rank: (typeof contenderRanks)[number];
}

function rankContenders(
  replica: Replica,
  yielding: ReadonlySet<MemberId>,
): readonly RankedContender[] {
  const { view, admissions } = replica;
  const donors = new Set(view.disputes().map(({ signer }) => signer));
  const revokedOwners = [...view.pools].flatMap((pool) =>
    [...view.shares(pool).keys()].filter((member) => admissions.isRevoked(member)),
  );
  const acceptedIds = replica.taken();
  const rankOf = ({ record, owner, kind }: Contender): RankedContender['rank'] => {
    if (!isLiving(replica, owner) || donors.has(owner)) return 'nobody';
    if (yielding.has(owner)) return 'against';
    if (acceptedIds.has(record)) return 'taken';
    return needsCertificate(kind) ? 'certified' : 'nobody';
  };
  return view
    .contenders(new Set([...donors, ...revokedOwners]))
    .map((each) => ({ ...each, rank: rankOf(each) }))
    .sort(
      (a, b) =>
        contenderRanks.indexOf(a.rank) - contenderRanks.indexOf(b.rank) ||
        a.byDistrusted - b.byDistrusted,
    );
}

/** True for an admitted member that has not left or been forgotten, so it can hold space and confirm yielding. */
function isLiving({ admissions, registers }: Replica, member: MemberId): boolean {
  return admissions.isAdmitted(member) && !registers.isGone(member);
}

/** Groups the upheld records into resolutions by who must yield, so that no record waits for an unrelated member. */
function buildResolutions(
  replica: Replica,
  { network, isInReach }: Settling,
  winners: readonly RankedContender[],
  losers: readonly RankedContender[],
): readonly RulingBody[] {
  const holders = new PossibleHolders();
  for (const { rank, owner, pool, prefix } of losers) {
    const mustYield = isLiving(replica, owner) && (rank !== 'nobody' || isInReach(owner));
    if (mustYield) holders.add(owner, pool, prefix);
  }
  for (const { signer, pool, prefix } of replica.view.disputes()) {
    if (isLiving(replica, signer)) holders.add(signer, pool, prefix);
  }
  const groups = new Map<string, { readonly yields: readonly MemberId[]; stands: RecordId[] }>();
  for (const each of winners) {
    const yieldingMembers = holders.overlapping(each).slice(0, maxYieldingMembers).sort();
    const group = groups.get(yieldingMembers.join()) ?? { yields: yieldingMembers, stands: [] };
    groups.set(yieldingMembers.join(), group);
    group.stands.push(each.record);
  }
  const sequence = replica.rulings.nextSequence();
  return [...groups.values()].flatMap(({ yields, stands: upheldIds }) =>
    chunkIds(upheldIds.sort()).map((part) => ({ network, sequence, stands: part, yields })),
  );
}

function chunkIds(upheldIds: readonly RecordId[]): readonly (readonly RecordId[])[] {
  const count = Math.ceil(upheldIds.length / maxUpheldRecords);
  return Array.from({ length: count }, (_, at) =>
    upheldIds.slice(at * maxUpheldRecords, (at + 1) * maxUpheldRecords),
  );
}

/** Indexes the addresses that may still be held by members that lose a dispute, or that caused one. */
class PossibleHolders {
  private readonly prefixes = new Map<MemberId, Map<string, readonly Prefix[]>>();

  add(member: MemberId, pool: string, prefix: string): void {
    const pools = this.prefixes.get(member) ?? new Map<string, readonly Prefix[]>();
    this.prefixes.set(member, pools);
    pools.set(pool, mergePrefixes([...(pools.get(pool) ?? []), prefixOf(prefix)]));
  }

  /** The other members that may hold any of this contender's addresses. */
  overlapping({ owner, pool, prefix }: Contender): MemberId[] {
    const contestedPrefix = prefixOf(prefix);
    return [...this.prefixes].flatMap(([member, pools]) => {
      const hasOverlap = (pools.get(pool) ?? []).some((each) => overlaps(each, contestedPrefix));
      return member !== owner && hasOverlap ? [member] : [];
    });
  }
}
