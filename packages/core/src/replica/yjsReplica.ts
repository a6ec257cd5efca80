// The replica that real agents use. A Y.Doc serves only as a write-once container of the entries.
//
// Invariant: the document's root map has exactly the log positions that were not evicted to disk (`shelve`). These, the
// evicted ones and the checkpoint's entries make up the set. Only validated bytes from this package's encoder reach the
// document, and no other code may write to it.
import type { Doc } from 'yjs';
import { equalBytes, type Signer, type Verify } from '../crypto/index.ts';
import type { NetworkId } from '../crypto/types.ts';
import { checkEntry, encodeEntry, type RecordId, type SignedEntry } from '../entries/index.ts';
import { ok, type Refusal, type Result, refuse } from '../result.ts';
import {
  EntryBytesStore,
  inMemoryUpdateNumber,
  LazyLogPosition,
  type ReadAgain,
  readOrFallback,
} from './bodies.ts';
import { ReplicaCore } from './core.ts';
import { acceptedResult, CoreReplica, rejectedResult } from './coreReplica.ts';
import { clientIdOf, positionKey, wrapInEnvelope } from './envelope.ts';
import type { Ledger } from './ledger.ts';
import { defaultDiffBytes, maxKeyBytes, maxUpdateBytes, maxUpdateEntries } from './limits.ts';
import {
  collectValues,
  inBatches,
  LoadQueue,
  loadBatchLimits,
  type StoredStruct,
  type StoredUpdateSource,
} from './loading.ts';
import type { UpdatePacker } from './outgoing.ts';
import type { Place, Portion, Received, Sender, Update, Vector } from './types.ts';
import {
  checkClusterAndSignature,
  decodeStoredItem,
  type ValidationRules,
  validateStructs,
} from './validation.ts';
import { decodeUpdate, decodeVector, encodeUpdate, encodeVector, type YjsItem } from './wire.ts';

// The Yjs replica publishes each entry in an envelope that this node signs, at the next position of its own log.

/** Upper bound of a struct's encoded bytes besides key and value, including the header of its publisher's part. */
const structOverhead = 48;

/** The identity under which this replica signs and publishes entries. */
interface Publisher {
  readonly network: NetworkId;
  readonly signer: Signer;
  readonly storeId: string;
  readonly verify: Verify;
  readonly client: number;
}

/** The `UpdatePacker` of the Yjs replica. Accepted positions read their bytes from `bodies`. */
function yjsPacker(publisher: Publisher, bodies: EntryBytesStore): UpdatePacker {
  return {
    client: publisher.client,
    publisher: publisher.signer.member,
    keep: (position, first) =>
      new LazyLogPosition(position, bodies, first as LazyLogPosition | undefined),
    idOf: (entry) => {
      const shapeCheck = checkEntry(entry);
      const checked = shapeCheck.ok ? checkClusterAndSignature(entry, publisher) : shapeCheck;
      if (checked.ok) return checked.value;
      throw new Error(
        `about to publish an entry that all members would reject: ${checked.error.message}`,
      );
    },
    pack: (clock, entries) => packUpdate(publisher, clock, entries),
  };
}

function packUpdate(
  publisher: Publisher,
  first: number,
  entries: ReadonlyMap<string, SignedEntry>,
): { readonly update: Uint8Array; readonly places: readonly Place[] } {
  const { network, signer, storeId, client } = publisher;
  const positions: Place[] = [];
  const structs: YjsItem[] = [];
  let bytes = 0;
  for (const [id, entry] of entries) {
    const publisher = signer.member;
    const position = { client, publisher, clock: first + positions.length, id, entry };
    const value = wrapInEnvelope(network, signer, storeId, position, encodeEntry(entry));
    const key = positionKey(position);
    bytes += structOverhead + key.length + value.length;
    if (positions.length === maxUpdateEntries || bytes > maxUpdateBytes) break;
    positions.push({ ...position, bytes: key.length + value.length });
    structs.push({ client, clock: position.clock, key, value });
  }
  return { update: encodeUpdate(structs), places: positions };
}

/** Options of `createYjsReplica`. */
export interface YjsReplicaOptions {
  readonly network: NetworkId;
  readonly signer: Signer;
  /** The random id of this node's database: 1 to 64 printable characters. */
  readonly storeId: string;
  readonly verify: Verify;
  /** An empty ledger, of which the replica takes ownership. */
  readonly ledger: Ledger;
  /** Reads a stored update by the number passed to `shelve`. Without it, all entries stay in memory. */
  readonly readAgain?: ReadAgain;
}

/** The result of loading a replica's stored updates. */
export interface Loaded {
  /** The number of log positions loaded. */
  readonly places: number;
  /** Messages about what could not be loaded: damaged updates, and positions whose predecessors are missing. */
  readonly problems: readonly string[];
}

/** A replica whose updates are Yjs update V1 and whose vectors are Yjs state vectors. */
export function createYjsReplica(options: YjsReplicaOptions): YjsReplica {
  return new YjsReplica(options);
}

/** The replica that real agents use, which encodes updates for Yjs. Create one with `createYjsReplica`. */
export class YjsReplica extends CoreReplica {
  readonly #bodies: EntryBytesStore;
  readonly #rules: ValidationRules;
  #proof: Update | undefined;

  constructor(options: YjsReplicaOptions) {
    const { network, signer, storeId, verify, ledger } = options;
    const bodies = new EntryBytesStore(options.readAgain);
    const client = clientIdOf(signer.member, storeId);
    const packer = yjsPacker({ network, signer, storeId, verify, client }, bodies);
    super(ReplicaCore.empty(packer, ledger));
    this.#rules = { network, verify };
    this.#bodies = bodies;
  }

  /** The document with the entries that are in memory. A new one replaces it when all are evicted. */
  get doc(): Doc {
    return this.#bodies.doc;
  }

  receive(update: Update, sender?: Sender): Received {
    if (!(update instanceof Uint8Array)) {
      return rejectedResult(refuse('invalid', 'a plain update was given to a Yjs replica').error);
    }
    const structs = decodeUpdate(update);
    if (!structs.ok) return rejectedResult(structs.error);
    // Count the omitted keys towards the size limit, because they are added before storing. A stored update above the
    // limit could not be loaded again.
    const keylessItems = structs.value.filter(({ key }) => key === '');
    if (update.length + maxKeyBytes * keylessItems.length > maxUpdateBytes) {
      return rejectedResult(refuse('invalid', 'an update is too long; nothing was changed').error);
    }
    const preparedPositions = this.core.outgoing.placesOf(update);
    const positions =
      preparedPositions === undefined ? this.#validate(structs.value) : ok(preparedPositions);
    if (!positions.ok) return rejectedResult(positions.error);
    const fault = this.faultOf(sender, positions.value);
    if (fault !== undefined) return rejectedResult(fault);
    const accepted = this.core.accept(
      positions.value,
      preparedPositions !== undefined,
      sender !== undefined,
    );
    if (accepted.places.length === 0) return acceptedResult(accepted, undefined);
    const isFullyAccepted =
      preparedPositions !== undefined && preparedPositions.length === accepted.places.length;
    const newStructs = structsAt(structs.value, accepted.places);
    return acceptedResult(
      accepted,
      this.#bodies.add(newStructs, isFullyAccepted ? update : undefined),
    );
  }

  sent(update: Update, since: number = Number.POSITIVE_INFINITY): Update {
    const structs = update instanceof Uint8Array ? decodeUpdate(update) : undefined;
    if (!structs?.ok) throw new Error('no update of this replica');
    const keylessStructs = structs.value.map((struct) => ({ ...struct, key: '' }));
    const earlierStructs = readOrFallback(
      () => this.before(structs.value[0], since).map((position) => structOf(position, '')),
      [],
    );
    const extendedUpdate = encodeUpdate([...earlierStructs, ...keylessStructs]);
    // Gossip does not send an update larger than `defaultDiffBytes`. If prepending the log's earlier positions exceeds
    // that size, send the update without them.
    return extendedUpdate.length <= defaultDiffBytes
      ? extendedUpdate
      : encodeUpdate(keylessStructs);
  }

  /**
   * Loads stored updates, in any order: results of `prepare`, `receive` or `snapshot` from earlier runs. Decoding is
   * strict, but signatures and ids are not verified again. They were verified before storing, and an attacker who can
   * change the database also has the node's key. With `source`, the entries' bytes stay on disk; the document must then
   * be empty.
   */
  load(updates: Iterable<Uint8Array>, source?: StoredUpdateSource): Loaded {
    if (source !== undefined && !this.#bodies.isEmpty)
      throw new Error('what is shelved is loaded before anything else');
    const problems = new Set<string>();
    const queue = new LoadQueue(this.core.log);
    let positions = 0;
    const appendStructs = (structs: readonly StoredStruct[]): void => {
      const decoded = collectValues(structs.map(decodeStoredItem), problems);
      const newStructs = structsAt(structs, this.core.accept(decoded, false, false).places);
      for (const { client, clock, stored } of newStructs)
        (this.#positionAt(client, clock) as LazyLogPosition).updateNumber = stored;
      const unevictedStructs = newStructs.filter(({ stored }) => stored === inMemoryUpdateNumber);
      for (const part of inBatches(unevictedStructs, () => 0, { size: 0, count: maxUpdateEntries }))
        this.#bodies.add(part);
      positions += newStructs.length;
    };
    const structsOf = (update: Uint8Array): readonly StoredStruct[] => {
      const [structs = []] = collectValues([decodeUpdate(update)], problems);
      const storedUpdateNumber = source?.numberOf(update) ?? inMemoryUpdateNumber;
      return structs.map((struct) => ({ ...struct, stored: storedUpdateNumber }));
    };
    for (const part of inBatches(updates, ({ length }) => length, loadBatchLimits)) {
      queue.add(part.flatMap(structsOf), appendStructs);
      for (const update of part) source?.release(update);
    }
    if (queue.waitingCount > 0)
      problems.add(`${queue.waitingCount} entries lack what comes before them`);
    return { places: positions, problems: [...problems] };
  }

  override get(id: RecordId): SignedEntry | undefined {
    return readOrFallback(() => super.get(id), undefined);
  }

  override taken(): ReadonlySet<RecordId> {
    return readOrFallback(() => super.taken(), new Set<RecordId>());
  }

  override republish(ids: Iterable<RecordId>): Update | undefined {
    return readOrFallback(() => super.republish(ids), undefined);
  }

  override portion(vector: Vector, maxBytes?: number): Portion | undefined {
    return readOrFallback(() => super.portion(vector, maxBytes), undefined);
  }

  /**
   * Returns the entries that prove this node's admission. The result is cached, because every `hello` message contains
   * it, and only a checkpoint changes it.
   */
  override proof(): Update | undefined {
    this.#proof ??= readOrFallback(() => super.proof(), undefined);
    return this.#proof;
  }

  /**
   * Evicts a received update's entries from memory and from `doc`, after it was stored under the number `stored`. They
   * are read again on demand. Set `isMoved` for an update from a `snapshot` that has replaced the stored updates.
   */
  shelve(update: Uint8Array, stored: number, isMoved = false): void {
    this.#bodies.evict(update, { stored, isMoved }, (client, clock) =>
      this.#positionAt(client, clock),
    );
  }

  /** All logs, as updates of at most `maxBytes` each. A database can replace its stored updates with these. */
  *snapshot(maxBytes: number = maxUpdateBytes): Generator<Uint8Array> {
    const limits = { size: Math.min(maxBytes, maxUpdateBytes), count: maxUpdateEntries };
    for (const positions of inBatches(this.core.log.missing(new Map()), this.sizeOf, limits)) {
      yield encodeUpdate(positions.map((position) => structOf(position, positionKey(position))));
    }
  }

  protected override dropBodies(positions: readonly Place[]): void {
    this.#proof = undefined;
    this.#bodies.drop(positions as readonly LazyLogPosition[]);
  }

  protected override sizeOf({ bytes = 0 }: Place): number {
    return structOverhead + bytes;
  }

  protected override write(positions: readonly Place[]): Uint8Array {
    return encodeUpdate(positions.map((position) => structOf(position, '')));
  }

  protected override writeVector(next: ReadonlyMap<number, number>): Uint8Array {
    return encodeVector(next);
  }

  protected override readVector(vector: Vector): ReadonlyMap<number, number> | undefined {
    const decodedVector = vector instanceof Uint8Array ? decodeVector(vector) : undefined;
    return decodedVector?.ok ? decodedVector.value : undefined;
  }

  /** Validates structs. Skips those already held byte for byte, because gossip delivers most of them twice. */
  #validate(structs: readonly YjsItem[]): Result<readonly Place[], Refusal<'invalid'>> {
    return validateStructs(
      structs.filter((struct) => !this.#hasIdentical(struct)),
      this.#rules,
    );
  }

  #hasIdentical({ client, clock, key, value }: YjsItem): boolean {
    const position = this.#positionAt(client, clock);
    if (position === undefined || (key !== '' && key !== positionKey(position))) return false;
    const storedBytes = readOrFallback(() => position.value, undefined);
    return storedBytes !== undefined && equalBytes(storedBytes, value);
  }

  #positionAt(client: number, clock: number): LazyLogPosition | undefined {
    return this.core.log.at(client, clock) as LazyLogPosition | undefined;
  }
}

/** The structs at these log positions, in order, with their keys. */
function structsAt<S extends YjsItem>(structs: readonly S[], positions: readonly Place[]): S[] {
  const keys = new Map(
    positions.map((position) => [positionName(position), positionKey(position)]),
  );
  return structs.flatMap((struct) => {
    const key = keys.get(positionName(struct));
    return key === undefined ? [] : [{ ...struct, key }];
  });
}

function positionName({ client, clock }: Pick<YjsItem, 'client' | 'clock'>): string {
  return `${client}/${clock}`;
}

/** The struct at an accepted position. The cast is safe, because `yjsPacker` keeps every position as a `LazyLogPosition`. */
function structOf(position: Place, key: string): YjsItem {
  const { client, clock, value } = position as LazyLogPosition;
  return { client, clock, key, value };
}
