// The replica that real agents use. A Y.Doc serves only as a write-once container of the entries.
//
// Invariant: the document's root map has exactly the log positions that were not evicted to disk (`shelve`). These, the
// evicted ones and the checkpoint's entries make up the set. Only validated bytes from this package's encoder reach the
// document, and no other code may write to it.
import { Doc } from 'yjs';
import { equalBytes, type Signer, type Verify } from '../crypto/index.ts';
import type { NetworkId } from '../crypto/types.ts';
import { checkEntry, encodeEntry, type RecordId, type SignedEntry } from '../entries/index.ts';
import { ok, type Refusal, type Result, refuse } from '../result.ts';
import { Bodies, DocPlace, inDoc, type ReadAgain, readOr } from './bodies.ts';
import { ReplicaCore } from './core.ts';
import { CoreReplica, receivedOf, refusedWhole } from './coreReplica.ts';
import { clientIdOf, keyOf, sealEnvelope } from './envelope.ts';
import { checkSigned, openStructs, openTrusted, type ValidationRules } from './gate.ts';
import type { Ledger } from './ledger.ts';
import { defaultDiffBytes, maxKeyBytes, maxUpdateBytes, maxUpdateEntries } from './limits.ts';
import {
  inParts,
  Loading,
  loadedAtOnce,
  type Source,
  type StoredStruct,
  sound,
} from './loading.ts';
import type { Packer } from './outgoing.ts';
import type { Place, Portion, Received, Sender, Update, Vector } from './types.ts';
import { decodeUpdate, decodeVector, encodeUpdate, encodeVector, type Struct } from './wire.ts';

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

/** The `Packer` of the Yjs replica. Accepted positions read their bytes from `bodies`. */
function yjsPacker(publisher: Publisher, bodies: Bodies): Packer {
  return {
    client: publisher.client,
    publisher: publisher.signer.member,
    keep: (place, first) => new DocPlace(place, bodies, first as DocPlace | undefined),
    idOf: (entry) => {
      const shape = checkEntry(entry);
      const checked = shape.ok ? checkSigned(entry, publisher) : shape;
      if (checked.ok) return checked.value;
      throw new Error(
        `about to publish an entry that all members would reject: ${checked.error.message}`,
      );
    },
    pack: (clock, entries) => pack(publisher, clock, entries),
  };
}

function pack(
  publisher: Publisher,
  first: number,
  entries: ReadonlyMap<string, SignedEntry>,
): { readonly update: Uint8Array; readonly places: readonly Place[] } {
  const { network, signer, storeId, client } = publisher;
  const places: Place[] = [];
  const structs: Struct[] = [];
  let bytes = 0;
  for (const [id, entry] of entries) {
    const publisher = signer.member;
    const place = { client, publisher, clock: first + places.length, id, entry };
    const value = sealEnvelope(network, signer, storeId, place, encodeEntry(entry));
    const key = keyOf(place);
    bytes += structOverhead + key.length + value.length;
    if (places.length === maxUpdateEntries || bytes > maxUpdateBytes) break;
    places.push({ ...place, bytes: key.length + value.length });
    structs.push({ client, clock: place.clock, key, value });
  }
  return { update: encodeUpdate(structs), places };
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
  /** An empty document, for programs that want to observe it. Only the replica may write to it. */
  readonly doc?: Doc;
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
  readonly doc: Doc;
  readonly #bodies: Bodies;
  readonly #rules: ValidationRules;
  #proof: Update | undefined;

  /** @internal */
  constructor(options: YjsReplicaOptions) {
    const { network, signer, storeId, verify, ledger } = options;
    const doc = options.doc ?? new Doc();
    if (doc.store.clients.size > 0) throw new Error('the doc of a new replica must be empty');
    // Do not use this node's client id. Its own entries also arrive as updates, and Yjs warns and picks a new id when
    // an update has the document's id. Yjs never writes under this id itself.
    doc.clientID = 0;
    const bodies = new Bodies(doc, options.readAgain);
    const client = clientIdOf(signer.member, storeId);
    const packer = yjsPacker({ network, signer, storeId, verify, client }, bodies);
    super(ReplicaCore.empty(packer, ledger));
    this.#rules = { network, verify };
    this.doc = doc;
    this.#bodies = bodies;
  }

  receive(update: Update, sender?: Sender): Received {
    if (!(update instanceof Uint8Array)) {
      return refusedWhole(refuse('invalid', 'a plain update was given to a Yjs replica').error);
    }
    const structs = decodeUpdate(update);
    if (!structs.ok) return refusedWhole(structs.error);
    // Count the omitted keys towards the size limit, because they are added before storing. A stored update above the
    // limit could not be loaded again.
    const keyless = structs.value.filter(({ key }) => key === '');
    if (update.length + maxKeyBytes * keyless.length > maxUpdateBytes) {
      return refusedWhole(refuse('invalid', 'an update is too long; nothing was changed').error);
    }
    const prepared = this.core.outgoing.placesOf(update);
    const places = prepared === undefined ? this.#open(structs.value) : ok(prepared);
    if (!places.ok) return refusedWhole(places.error);
    const fault = this.faultOf(sender, places.value);
    if (fault !== undefined) return refusedWhole(fault);
    const accepted = this.core.accept(places.value, prepared !== undefined, sender !== undefined);
    if (accepted.places.length === 0) return receivedOf(accepted, undefined);
    const isFullyAccepted = prepared !== undefined && prepared.length === accepted.places.length;
    const fresh = structsAt(structs.value, accepted.places);
    return receivedOf(accepted, this.#bodies.add(fresh, isFullyAccepted ? update : undefined));
  }

  sent(update: Update, since: number = Number.POSITIVE_INFINITY): Update {
    const structs = update instanceof Uint8Array ? decodeUpdate(update) : undefined;
    if (!structs?.ok) throw new Error('no update of this replica');
    const keyless = structs.value.map((struct) => ({ ...struct, key: '' }));
    const before = readOr(
      () => this.before(structs.value[0], since).map((place) => structOf(place, '')),
      [],
    );
    const whole = encodeUpdate([...before, ...keyless]);
    // Gossip does not send an update larger than `defaultDiffBytes`. If prepending the log's earlier positions exceeds
    // that size, send the update without them.
    return whole.length <= defaultDiffBytes ? whole : encodeUpdate(keyless);
  }

  /**
   * Loads stored updates, in any order: results of `prepare`, `receive` or `snapshot` from earlier runs. Decoding is
   * strict, but signatures and ids are not verified again. They were verified before storing, and an attacker who can
   * change the database also has the node's key. With `source`, the entries' bytes stay on disk; the document must then
   * be empty.
   */
  load(updates: Iterable<Uint8Array>, source?: Source): Loaded {
    if (source !== undefined && this.doc.store.clients.size > 0)
      throw new Error('what is shelved is loaded before anything else');
    const problems = new Set<string>();
    const loading = new Loading(this.core.log);
    let places = 0;
    const place = (structs: readonly StoredStruct[]): void => {
      const opened = sound(structs.map(openTrusted), problems);
      const fresh = structsAt(structs, this.core.accept(opened, false, false).places);
      for (const { client, clock, stored } of fresh)
        (this.#placeAt(client, clock) as DocPlace).stored = stored;
      const inMemory = fresh.filter(({ stored }) => stored === inDoc);
      for (const part of inParts(inMemory, () => 0, { size: 0, count: maxUpdateEntries }))
        this.#bodies.add(part);
      places += fresh.length;
    };
    const structsOf = (update: Uint8Array): readonly StoredStruct[] => {
      const [structs = []] = sound([decodeUpdate(update)], problems);
      const stored = source?.numberOf(update) ?? inDoc;
      return structs.map((struct) => ({ ...struct, stored }));
    };
    for (const part of inParts(updates, ({ length }) => length, loadedAtOnce)) {
      loading.add(part.flatMap(structsOf), place);
      for (const update of part) source?.release(update);
    }
    if (loading.left > 0) problems.add(`${loading.left} entries lack what comes before them`);
    return { places, problems: [...problems] };
  }

  override get(id: RecordId): SignedEntry | undefined {
    return readOr(() => super.get(id), undefined);
  }

  override taken(): ReadonlySet<RecordId> {
    return readOr(() => super.taken(), new Set<RecordId>());
  }

  override republish(ids: Iterable<RecordId>): Update | undefined {
    return readOr(() => super.republish(ids), undefined);
  }

  override portion(vector: Vector, maxBytes?: number): Portion | undefined {
    return readOr(() => super.portion(vector, maxBytes), undefined);
  }

  /**
   * Returns the entries that prove this node's admission. The result is cached, because every `hello` message contains
   * it, and only a checkpoint changes it.
   */
  override proof(): Update | undefined {
    this.#proof ??= readOr(() => super.proof(), undefined);
    return this.#proof;
  }

  /**
   * Evicts a received update's entries from memory and from `doc`, after it was stored under the number `stored`. They
   * are read again on demand. Set `isMoved` for an update from a `snapshot` that has replaced the stored updates.
   */
  shelve(update: Uint8Array, stored: number, isMoved = false): void {
    this.#bodies.shelve(update, { stored, isMoved }, (client, clock) =>
      this.#placeAt(client, clock),
    );
  }

  /** All logs, as updates of at most `maxBytes` each. A database can replace its stored updates with these. */
  *snapshot(maxBytes: number = maxUpdateBytes): Generator<Uint8Array> {
    const limits = { size: Math.min(maxBytes, maxUpdateBytes), count: maxUpdateEntries };
    for (const places of inParts(this.core.log.missing(new Map()), this.sizeOf, limits)) {
      yield encodeUpdate(places.map((place) => structOf(place, keyOf(place))));
    }
  }

  protected override dropBodies(places: readonly Place[]): void {
    this.#proof = undefined;
    this.#bodies.drop(places as readonly DocPlace[]);
  }

  protected override sizeOf({ bytes = 0 }: Place): number {
    return structOverhead + bytes;
  }

  protected override write(places: readonly Place[]): Uint8Array {
    return encodeUpdate(places.map((place) => structOf(place, '')));
  }

  protected override writeVector(next: ReadonlyMap<number, number>): Uint8Array {
    return encodeVector(next);
  }

  protected override readVector(vector: Vector): ReadonlyMap<number, number> | undefined {
    const next = vector instanceof Uint8Array ? decodeVector(vector) : undefined;
    return next?.ok ? next.value : undefined;
  }

  /** Validates structs. Skips those already held byte for byte, because gossip delivers most of them twice. */
  #open(structs: readonly Struct[]): Result<readonly Place[], Refusal<'invalid'>> {
    return openStructs(
      structs.filter((struct) => !this.#holds(struct)),
      this.#rules,
    );
  }

  #holds({ client, clock, key, value }: Struct): boolean {
    const place = this.#placeAt(client, clock);
    if (place === undefined || (key !== '' && key !== keyOf(place))) return false;
    const held = readOr(() => place.value, undefined);
    return held !== undefined && equalBytes(held, value);
  }

  #placeAt(client: number, clock: number): DocPlace | undefined {
    return this.core.log.at(client, clock) as DocPlace | undefined;
  }
}

/** The structs at these log positions, in order, with their keys. */
function structsAt<S extends Struct>(structs: readonly S[], places: readonly Place[]): S[] {
  const keys = new Map(places.map((place) => [placeName(place), keyOf(place)]));
  return structs.flatMap((struct) => {
    const key = keys.get(placeName(struct));
    return key === undefined ? [] : [{ ...struct, key }];
  });
}

function placeName({ client, clock }: Pick<Struct, 'client' | 'clock'>): string {
  return `${client}/${clock}`;
}

/** The struct at an accepted position. The cast is safe, because `yjsPacker` keeps every position as a `DocPlace`. */
function structOf(place: Place, key: string): Struct {
  const { client, clock, value } = place as DocPlace;
  return { client, clock, key, value };
}
