// The ownership map as a pure function of the set of records, updated incrementally.
//
// Adding is monotonic: active records stay active, void ones stay void, and disputes remain. So the result does not
// depend on the order of arrival, and an addition costs only as much as it changes. Only dispute resolutions undo
// anything. They are rare, so the next query rebuilds the map.

import { encode } from 'cborg';
import {
  type Cidr,
  comparePrefix,
  covers,
  formatPrefix,
  overlaps,
  parsePrefix,
  prefixOf,
} from '../address/index.ts';
import type { MemberId, NetworkId } from '../crypto/types.ts';
import { additionIn } from '../entries/addition.ts';
import type { RecordBody, RecordId, RecordKind, SignedRecord } from '../entries/types.ts';
import { Changes, ownershipOf } from './changes.ts';
import { compareText, contendersOf, Equivocations, equivocates } from './equivocations.ts';
import { claimsOf, comesFrom } from './lineage.ts';
import type { Owner, RecordState } from './partition.ts';
import { Placement } from './placement.ts';
import { Partitions } from './pools.ts';
import { type Certified, Records } from './records.ts';
import { inLineage, restart, Standing, standingOf } from './standing.ts';
import type {
  Added,
  BaseRecord,
  Contender,
  Dispute,
  Ownership,
  OwnershipView,
  RecordStatus,
  ViewBase,
  ViewChange,
} from './types.ts';

/** The format tag at the start of a view's canonical encoding. Replicas with the same records must encode alike. */
const tag = 'hedgerow/view/1';

/** Options of `createView`. */
export interface ViewOptions {
  readonly network: NetworkId;
  /** Records that are active from the start: the genesis document's. They must not overlap. */
  readonly roots: readonly RecordBody[];
  /**
   * Verifies the certificate of a `reclaim` or `take-back`, and returns the owner of the register that voted. That
   * result must never change, except from undefined; `recheck` then asks again. Without this option, both kinds are
   * void.
   */
  readonly certified?: Certified;
  /**
   * Names the register of a record's certificate, so that `recheck(owner)` can skip other registers. Without it,
   * loading a long history checks every waiting record after every proof.
   */
  readonly registerOf?: (record: SignedRecord) => MemberId | undefined;
  /**
   * The keys of all past and current authorities, which alone may request that a pool grows. Call the view's `recheck`
   * after adding a key. Default: none.
   */
  readonly authorities?: ReadonlySet<MemberId>;
  /** A checkpoint's ownership, to start from instead of the root records. Not stable. */
  readonly base?: ViewBase | undefined;
}

/** Creates a view of the root records, or of `base`. Throws if they overlap or belong to another cluster. */
export function createView(options: ViewOptions): OwnershipView {
  return new View(options);
}

class View implements OwnershipView {
  readonly added: Added[] = [];
  readonly hasBase: boolean;
  private readonly network: NetworkId;
  private readonly partitions: Partitions;
  private readonly records: Records;
  private equivocations = new Equivocations();
  /** The ids last passed to `uphold`. */
  private upheld: readonly RecordId[] = [];
  private upheldIds: ReadonlySet<RecordId> = new Set();
  private standing = new Standing();
  /** True if the trees must be rebuilt, because the dispute resolutions changed or an upheld record arrived. */
  private isStale = false;
  /** Cache of `shares` by pool, cleared when a record of that pool becomes active. Reads far outnumber changes. */
  private readonly sharesOf = new Map<string, ReadonlyMap<MemberId, bigint>>();

  /** Records that a dispute resolution overruled before the checkpoint. */
  private readonly fallen: ReadonlySet<RecordId>;

  constructor({ network, roots, certified, registerOf, authorities, base }: ViewOptions) {
    this.network = network;
    this.partitions = new Partitions(roots);
    this.records = new Records(network, this.partitions, certified, registerOf, authorities);
    this.hasBase = base !== undefined;
    this.fallen = new Set(base?.fallen);
    this.added.push(...(base?.added ?? []));
    const first = base
      ? this.records.addBase(base.records)
      : roots.map((body) => this.records.addRoot(body));
    for (const root of first) {
      for (const prefix of root.owns ?? [root.prefix]) {
        const { suspicious } = new Placement(root, prefix, undefined);
        if (suspicious) throw new Error(`two roots own addresses of ${formatPrefix(prefix)}`);
      }
    }
  }

  get pools(): readonly string[] {
    return this.partitions.names;
  }

  add(record: SignedRecord): ViewChange {
    const changes = new Changes();
    this.records.add(record, (state) => this.activate(state, changes));
    return changes.result();
  }

  recheck(owner?: MemberId): ViewChange {
    const changes = new Changes();
    this.records.recheck((state) => this.activate(state, changes), owner);
    return changes.result();
  }

  uphold(stands: readonly RecordId[]): void {
    if (stands === this.upheld || (stands.length === 0 && this.upheld.length === 0)) return;
    this.upheld = stands;
    this.upheldIds = new Set(stands);
    this.isStale = true;
  }

  contenders(distrusted: ReadonlySet<MemberId>): readonly Contender[] {
    const donors = new Set(this.disputes().map(({ signer }) => signer));
    return contendersOf(inLineage(this.records.active()), donors, distrusted);
  }

  compatible(records: readonly RecordId[]): readonly RecordId[] {
    const standing = standingOf(this.records.active(), this.upheld);
    return records.filter((id) => {
      const record = this.records.get(id);
      return record !== undefined && standing.uphold(record);
    });
  }

  lostTo(
    stands: readonly RecordId[],
    held: { readonly prefix: Cidr; readonly record: RecordId },
  ): readonly Cidr[] | undefined {
    const record = this.records.get(held.record);
    const prefix = prefixOf(held.prefix);
    const lost: Cidr[] = [];
    for (const id of stands) {
      const other = this.records.get(id);
      if (other === undefined || !overlaps(other.prefix, prefix)) continue;
      if (record === undefined || record.standing === 'pending') return undefined;
      if (other.partition !== record.partition) continue;
      const region = covers(other.prefix, prefix) ? prefix : other.prefix;
      if (!comesFrom(record, region, other)) lost.push(formatPrefix(region));
    }
    return lost;
  }

  assess(record: SignedRecord): 'active' | 'pending' | 'void' | 'disputed' {
    this.settle();
    const preview = this.records.preview(record);
    if (preview === 'void') return 'void';
    const { state, verdict } = preview;
    if (verdict !== 'active') return verdict;
    const claims = claimsOf(state);
    if (this.standing.isAgainst(state, claims)) return 'void';
    const usual = claims.every(({ parent, region }) => {
      return state.partition.isUndisputed(region, state.standing === 'active' ? undefined : parent);
    });
    if (!usual && equivocates(state, claims)) return 'disputed';
    // Also check the records that wait for this one, because they may take the same addresses from the same
    // predecessor.
    for (const follower of this.records.previewFollowers(state)) {
      const later = claimsOf(follower);
      follower.fallen = this.standing.isAgainst(follower, later);
      const conflicts = later.some(({ parent, region }) =>
        claims.some((own) => own.parent === parent && overlaps(own.region, region)),
      );
      if (conflicts && !follower.fallen) return 'disputed';
    }
    return 'active';
  }

  lookup(pool: string, prefix: Cidr): Ownership | undefined {
    const wanted = parsePrefix(prefix);
    if (!wanted.ok) return undefined;
    this.settle();
    const piece = this.partitions.around(pool, wanted.value)?.pieceAround(wanted.value);
    return piece === undefined ? undefined : ownershipOf(pool, piece);
  }

  ownerOf({ pool, prefix }: Pick<RecordBody, 'pool' | 'prefix'>): MemberId | undefined {
    const wanted = prefixOf(prefix);
    this.settle();
    return this.partitions.around(pool, wanted)?.ownerOf(wanted);
  }

  *ownedBy(owner: MemberId): Generator<Ownership, void> {
    this.settle();
    const known = this.records.owner(owner);
    if (known !== undefined) yield* piecesOf(known);
  }

  *pieces(pool: string): Generator<Ownership, void> {
    this.settle();
    for (const partition of this.partitions.named(pool)) {
      for (const piece of partition.piecesWithin(partition.base)) yield ownershipOf(pool, piece);
    }
  }

  shares(pool: string): ReadonlyMap<MemberId, bigint> {
    this.settle();
    let shares = this.sharesOf.get(pool);
    if (shares === undefined) {
      const sizes = this.partitions.named(pool).flatMap((partition) => [...partition.shares]);
      shares = new Map(sizes.map(([owner, size]) => [owner.member, size]));
      this.sharesOf.set(pool, shares);
    }
    return shares;
  }

  status(id: RecordId): RecordStatus | undefined {
    if (this.fallen.has(id)) return 'fallen';
    const state = this.records.get(id);
    if (state === undefined) return this.records.isVoid(id) ? 'void' : undefined;
    this.settle();
    if (state.fallen) return 'fallen';
    return state.standing === 'active' && state.pieces === 0 ? 'dominated' : state.standing;
  }

  kindOf(id: RecordId): RecordKind | undefined {
    return this.records.get(id)?.kind;
  }

  isVouched(record: SignedRecord): boolean {
    return this.records.isVouched(record);
  }

  disputes(): readonly Dispute[] {
    this.settle();
    return this.equivocations.list();
  }

  isOld(record: Pick<RecordBody, 'pool' | 'prefix' | 'version'>): boolean {
    return this.records.isOld(record);
  }

  toBase(): ViewBase | undefined {
    if (this.disputes().length > 0) return undefined;
    const records = new Map<RecordId, BaseRecord & { owns: Cidr[] }>();
    for (const piece of this.pools.flatMap((pool) => [...this.pieces(pool)])) {
      const { record: id, pool, version, owner } = piece;
      if (piece.disputed) return undefined;
      const { prefix, kind } = this.records.get(id) as RecordState;
      const first = { id, pool, prefix: formatPrefix(prefix), version, owner, kind, owns: [] };
      if (!records.has(id)) records.set(id, first);
      records.get(id)?.owns.push(piece.prefix);
    }
    const fallen = [...this.records.active()].flatMap(({ id, fallen }) => (fallen ? [id] : []));
    return {
      records: [...records.values()],
      added: this.added.toSorted((a, b) => (a.record < b.record ? -1 : 1)),
      fallen: [...new Set([...this.fallen, ...fallen])].sort(),
    };
  }

  /** CBOR (RFC 8949) of the pools in order of names, their pieces in address order, and all disputes. */
  canonicalBytes(): Uint8Array {
    const pools = this.pools.map((pool) => {
      const pieces = Array.from(this.pieces(pool), (piece) => {
        const { prefix, version, owner, record, disputed } = piece;
        return [prefix, version, owner, record, disputed];
      });
      return [pool, pieces];
    });
    const disputes = this.disputes().map(({ pool, prefix, records, signer }) => {
      return [pool, prefix, records, signer];
    });
    return encode([tag, this.network, pools, disputes]);
  }

  /** Rebuilds the ownership trees if they are stale. */
  private settle(): void {
    if (!this.isStale) return;
    this.isStale = false;
    this.sharesOf.clear();
    const { standing, suspects } = restart(
      this.records.active(),
      this.partitions.values(),
      this.upheld,
    );
    this.standing = standing;
    this.equivocations = new Equivocations(suspects);
  }

  private activate(state: RecordState, changes: Changes): void {
    const record = this.records.adds(state);
    const addition = record && additionIn(record);
    if (addition !== undefined) {
      this.added.push({ record: state.id, version: state.version, addition });
    }
    // An upheld record forces a rebuild, because records that it overrules may already be in the tree.
    this.isStale ||= this.upheldIds.has(state.id);
    if (this.isStale) return;
    if (state.predecessors.length === 0) {
      const { changed } = new Placement(state, state.prefix, undefined);
      changes.relabelled(state.partition, changed);
    }
    const claims = claimsOf(state);
    state.fallen = this.standing.isAgainst(state, claims);
    if (state.fallen) return;
    this.sharesOf.delete(state.partition.pool);
    const suspects = new Set<RecordState>();
    for (const { parent, region } of claims) {
      const placement = new Placement(state, region, parent);
      changes.relabelled(state.partition, placement.changed);
      if (placement.suspicious) suspects.add(parent);
    }
    changes.disputed(this.equivocations.note(state, claims, suspects));
  }
}

/**
 * One owner's pieces, ordered by pool and address. The search starts from its records, so it visits the pieces of
 * others only where the owner granted part of a record.
 */
function* piecesOf(owner: Owner): Generator<Ownership, void> {
  const records = [...owner.live].sort(
    (a, b) => compareText(a.partition.pool, b.partition.pool) || comparePrefix(a.prefix, b.prefix),
  );
  let around: RecordState | undefined;
  for (const record of records) {
    const { partition, prefix } = record;
    const seen = around?.partition === partition && covers(around.prefix, prefix);
    if (seen) continue;
    around = record;
    for (const piece of partition.piecesWithin(prefix)) {
      if (piece.node.top?.owner === owner) yield ownershipOf(partition.pool, piece);
    }
  }
}
