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
import { additionIn } from '../entries/poolAddition.ts';
import type { RecordBody, RecordId, RecordKind, SignedRecord } from '../entries/types.ts';
import { epochOf } from '../pool/epochs.ts';
import { ownershipOf, ViewChangeCollector } from './changes.ts';
import { compareText, contendersOf, Equivocations, equivocates } from './equivocations.ts';
import { claimsOf, descendsFrom } from './lineage.ts';
import type { Owner, RecordState } from './partition.ts';
import { RecordInsertion } from './placement.ts';
import { OwnershipTrees } from './pools.ts';
import { type Certified, RecordGraph } from './records.ts';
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
import { rebuildTrees, sortByVersion, UpheldRecords, upholdAll } from './upheldRecords.ts';

/** The format tag at the start of a view's canonical encoding. Replicas with the same records must encode alike. */
const viewFormatTag = 'hedgerow/view/1';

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
  /** A checkpoint's ownership, to start from instead of the root records. */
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
  private readonly partitions: OwnershipTrees;
  private readonly records: RecordGraph;
  private equivocations = new Equivocations();
  /** The ids last passed to `uphold`. */
  private upheld: readonly RecordId[] = [];
  private upheldIds: ReadonlySet<RecordId> = new Set();
  private upheldRecords = new UpheldRecords();
  /** True if the trees must be rebuilt, because the dispute resolutions changed or an upheld record arrived. */
  private isStale = false;
  /** Cache of `shares` by pool, cleared when a record of that pool becomes active. Reads far outnumber changes. */
  private readonly shareCache = new Map<string, ReadonlyMap<MemberId, bigint>>();

  /** Records that a dispute resolution overruled before the checkpoint. */
  private readonly overruledIds: ReadonlySet<RecordId>;

  constructor({ network, roots, certified, registerOf, authorities, base }: ViewOptions) {
    this.network = network;
    this.partitions = new OwnershipTrees(roots);
    this.records = new RecordGraph(network, this.partitions, certified, registerOf, authorities);
    this.hasBase = base !== undefined;
    this.overruledIds = new Set(base?.fallen);
    this.added.push(...(base?.added ?? []));
    const initialRecords = base
      ? this.records.addBase(base.records)
      : roots.map((body) => this.records.addRoot(body));
    for (const root of initialRecords) {
      for (const prefix of root.owns ?? [root.prefix]) {
        const { mayConflict } = new RecordInsertion(root, prefix, undefined);
        if (mayConflict) throw new Error(`two roots own addresses of ${formatPrefix(prefix)}`);
      }
    }
  }

  get pools(): readonly string[] {
    return this.partitions.names;
  }

  add(record: SignedRecord): ViewChange {
    const changes = new ViewChangeCollector();
    this.records.add(record, (state) => this.activate(state, changes));
    return changes.result();
  }

  recheck(owner?: MemberId): ViewChange {
    const changes = new ViewChangeCollector();
    this.records.recheck((state) => this.activate(state, changes), owner);
    return changes.result();
  }

  uphold(upheldIds: readonly RecordId[]): void {
    if (upheldIds === this.upheld || (upheldIds.length === 0 && this.upheld.length === 0)) return;
    this.upheld = upheldIds;
    this.upheldIds = new Set(upheldIds);
    this.isStale = true;
  }

  contenders(distrusted: ReadonlySet<MemberId>): readonly Contender[] {
    const donors = new Set(this.disputes().map(({ signer }) => signer));
    return contendersOf(sortByVersion(this.records.active()), donors, distrusted);
  }

  compatible(records: readonly RecordId[]): readonly RecordId[] {
    const upheldRecords = upholdAll(this.records.active(), this.upheld);
    return records.filter((id) => {
      const record = this.records.get(id);
      return record !== undefined && upheldRecords.uphold(record);
    });
  }

  lostTo(
    upheldIds: readonly RecordId[],
    holding: { readonly prefix: Cidr; readonly record: RecordId },
  ): readonly Cidr[] | undefined {
    const record = this.records.get(holding.record);
    const prefix = prefixOf(holding.prefix);
    const lostPrefixes: Cidr[] = [];
    for (const id of upheldIds) {
      const other = this.records.get(id);
      if (other === undefined || !overlaps(other.prefix, prefix)) continue;
      if (record === undefined || record.status === 'pending') return undefined;
      if (other.partition !== record.partition || epochOf(other) < epochOf(record)) continue;
      const region = covers(other.prefix, prefix) ? prefix : other.prefix;
      if (!descendsFrom(record, region, other)) lostPrefixes.push(formatPrefix(region));
    }
    return lostPrefixes;
  }

  assess(record: SignedRecord): 'active' | 'pending' | 'void' | 'disputed' {
    this.rebuildIfStale();
    const trialResult = this.records.preview(record);
    if (trialResult === 'void') return 'void';
    const { state, verdict } = trialResult;
    if (verdict !== 'active') return verdict;
    const claims = claimsOf(state);
    if (this.upheldRecords.overrules(state, claims)) return 'void';
    const isUndisputed = claims.every(({ parent, region }) => {
      return state.partition.isUndisputed(region, state.status === 'active' ? undefined : parent);
    });
    if (!isUndisputed && equivocates(state, claims)) return 'disputed';
    // Also check the records that wait for this one, because they may take the same addresses from the same
    // predecessor.
    for (const successor of this.records.previewSuccessors(state)) {
      const successorClaims = claimsOf(successor);
      successor.isOverruled = this.upheldRecords.overrules(successor, successorClaims);
      const hasConflict = successorClaims.some(({ parent, region }) =>
        claims.some((own) => own.parent === parent && overlaps(own.region, region)),
      );
      if (hasConflict && !successor.isOverruled) return 'disputed';
    }
    return 'active';
  }

  lookup(pool: string, prefix: Cidr): Ownership | undefined {
    const target = parsePrefix(prefix);
    if (!target.ok) return undefined;
    this.rebuildIfStale();
    const piece = this.partitions.covering(pool, target.value)?.pieceContaining(target.value);
    return piece === undefined ? undefined : ownershipOf(pool, piece);
  }

  ownerOf({ pool, prefix }: Pick<RecordBody, 'pool' | 'prefix'>): MemberId | undefined {
    const target = prefixOf(prefix);
    this.rebuildIfStale();
    return this.partitions.covering(pool, target)?.ownerOf(target);
  }

  *ownedBy(owner: MemberId): Generator<Ownership, void> {
    this.rebuildIfStale();
    const ownerState = this.records.owner(owner);
    if (ownerState !== undefined) yield* piecesOf(ownerState);
  }

  *pieces(pool: string): Generator<Ownership, void> {
    this.rebuildIfStale();
    for (const partition of this.partitions.byName(pool)) {
      for (const piece of partition.piecesWithin(partition.base)) yield ownershipOf(pool, piece);
    }
  }

  shares(pool: string): ReadonlyMap<MemberId, bigint> {
    this.rebuildIfStale();
    let shares = this.shareCache.get(pool);
    if (shares === undefined) {
      const sizes = this.partitions.byName(pool).flatMap((partition) => [...partition.shares]);
      shares = new Map(sizes.map(([owner, size]) => [owner.member, size]));
      this.shareCache.set(pool, shares);
    }
    return shares;
  }

  status(id: RecordId): RecordStatus | undefined {
    if (this.overruledIds.has(id)) return 'fallen';
    const state = this.records.get(id);
    if (state === undefined) return this.records.isVoid(id) ? 'void' : undefined;
    this.rebuildIfStale();
    if (state.isOverruled) return 'fallen';
    return state.status === 'active' && state.pieceCount === 0 ? 'dominated' : state.status;
  }

  kindOf(id: RecordId): RecordKind | undefined {
    return this.records.get(id)?.kind;
  }

  isVouched(record: SignedRecord): boolean {
    return this.records.isVouched(record);
  }

  disputes(): readonly Dispute[] {
    this.rebuildIfStale();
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
      const emptyBaseRecord = {
        id,
        pool,
        prefix: formatPrefix(prefix),
        version,
        owner,
        kind,
        owns: [],
      };
      if (!records.has(id)) records.set(id, emptyBaseRecord);
      records.get(id)?.owns.push(piece.prefix);
    }
    const overruledIds = [...this.records.active()].flatMap(({ id, isOverruled }) =>
      isOverruled ? [id] : [],
    );
    return {
      records: [...records.values()],
      added: this.added.toSorted((a, b) => (a.record < b.record ? -1 : 1)),
      fallen: [...new Set([...this.overruledIds, ...overruledIds])].sort(),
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
    return encode([viewFormatTag, this.network, pools, disputes]);
  }

  /** Rebuilds the ownership trees if they are stale. */
  private rebuildIfStale(): void {
    if (!this.isStale) return;
    this.isStale = false;
    this.shareCache.clear();
    const { upheldRecords, suspects } = rebuildTrees(
      this.records.active(),
      this.partitions.values(),
      this.upheld,
    );
    this.upheldRecords = upheldRecords;
    this.equivocations = new Equivocations(suspects);
  }

  private activate(state: RecordState, changes: ViewChangeCollector): void {
    const record = this.records.poolAdditionOf(state);
    const addition = record && additionIn(record);
    if (addition !== undefined) {
      this.added.push({ record: state.id, version: state.version, addition });
    }
    // An upheld record forces a rebuild, because records that it overrules may already be in the tree.
    this.isStale ||= this.upheldIds.has(state.id);
    if (this.isStale) return;
    if (state.predecessors.length === 0) {
      const { changed } = new RecordInsertion(state, state.prefix, undefined);
      changes.addChanged(state.partition, changed);
    }
    const claims = claimsOf(state);
    state.isOverruled = this.upheldRecords.overrules(state, claims);
    if (state.isOverruled) return;
    this.shareCache.delete(state.partition.pool);
    const parentsThatMayConflict = new Set<RecordState>();
    for (const { parent, region } of claims) {
      const insertion = new RecordInsertion(state, region, parent);
      changes.addChanged(state.partition, insertion.changed);
      if (insertion.mayConflict) parentsThatMayConflict.add(parent);
    }
    changes.addDisputes(this.equivocations.addRecord(state, claims, parentsThatMayConflict));
  }
}

/**
 * One owner's pieces, ordered by pool and address. The search starts from its records, so it visits the pieces of
 * others only where the owner granted part of a record.
 */
function* piecesOf(owner: Owner): Generator<Ownership, void> {
  const records = [...owner.liveRecords].sort(
    (a, b) => compareText(a.partition.pool, b.partition.pool) || comparePrefix(a.prefix, b.prefix),
  );
  let enclosing: RecordState | undefined;
  for (const record of records) {
    const { partition, prefix } = record;
    const isCovered = enclosing?.partition === partition && covers(enclosing.prefix, prefix);
    if (isCovered) continue;
    enclosing = record;
    for (const piece of partition.piecesWithin(prefix)) {
      if (piece.node.record?.owner === owner) yield ownershipOf(partition.pool, piece);
    }
  }
}
