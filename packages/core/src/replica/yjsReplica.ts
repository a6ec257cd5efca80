// The replica for the wire: a Y.Doc carries the entries, write-once, and is never more than a container.
// Invariant: the doc's root map has exactly the places of the log that are not shelved; with those its entries are exactly the set.
// Every byte reaches the doc through the gate and our own encoder; nobody else may write to the doc.
import { Doc } from 'yjs';
import { equalBytes, type Signer, type Verify } from '../crypto/index.ts';
import type { NetworkId } from '../crypto/types.ts';
import { checkEntry, encodeEntry, type RecordId, type SignedEntry } from '../entries/index.ts';
import { ok, type Refusal, type Result, refuse } from '../result.ts';
import { Bodies, DocPlace, inDoc, type ReadAgain, readOr } from './bodies.ts';
import { ReplicaCore } from './core.ts';
import { CoreReplica, receivedOf, refusedWhole } from './coreReplica.ts';
import { clientIdOf, keyOf, sealEnvelope } from './envelope.ts';
import { checkSigned, type GateRules, openStructs, openTrusted } from './gate.ts';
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

// How the Yjs replica publishes: each entry in an envelope that we sign, at the next clock of our client.

/** Bytes of a struct besides key and value, and, counted with each, of its publisher's part: at most. */
const structOverhead = 48;

/** What signs and places our own entries. */
interface Publisher {
  readonly network: NetworkId;
  readonly signer: Signer;
  readonly storeId: string;
  readonly verify: Verify;
  readonly client: number;
}

/** See `Packer`. `bodies` will have what was accepted. */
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

/** What a Yjs replica is made of. */
export interface YjsReplicaOptions {
  readonly network: NetworkId;
  readonly signer: Signer;
  /** Random, made together with the database; 1 to 64 printable characters. */
  readonly storeId: string;
  readonly verify: Verify;
  /** Empty; belongs to the replica from now on. */
  readonly ledger: Ledger;
  /** Empty; for programs that want to watch it. The replica alone writes to it. */
  readonly doc?: Doc;
  /** Reads again what `shelve` was told of. Without it all entries stay in memory. */
  readonly readAgain?: ReadAgain;
}

/** What `load` found. */
export interface Loaded {
  /** Places that are in the log now. */
  readonly places: number;
  /** What could not be used, in words: damaged updates, places without the ones before them. */
  readonly problems: readonly string[];
}

/** A replica whose updates are Yjs update V1 and whose vectors are Yjs state vectors. */
export function createYjsReplica(options: YjsReplicaOptions): YjsReplica {
  return new YjsReplica(options);
}

/** See `createYjsReplica`. */
export class YjsReplica extends CoreReplica {
  readonly doc: Doc;
  readonly #bodies: Bodies;
  readonly #rules: GateRules;
  #proof: Update | undefined;

  /** @internal */
  constructor(options: YjsReplicaOptions) {
    const { network, signer, storeId, verify, ledger } = options;
    const doc = options.doc ?? new Doc();
    if (doc.store.clients.size > 0) throw new Error('the doc of a new replica must be empty');
    // Not our client id: Yjs draws a new one and complains when updates bring entries of its own client, and
    // ours come in as updates, also those of an earlier life. Yjs itself never writes here.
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
    // Its keys are stored with it, and what is too long could not be read again.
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
    const isKept = prepared !== undefined && prepared.length === accepted.places.length;
    const fresh = structsAt(structs.value, accepted.places);
    return receivedOf(accepted, this.#bodies.add(fresh, isKept ? update : undefined));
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
    // Longer ones are not gossiped.
    return whole.length <= defaultDiffBytes ? whole : encodeUpdate(keyless);
  }

  /**
   * Takes what was stored: updates that `prepare`, `receive` or `snapshot` of this replica's earlier lives
   * gave, in any order. Decoded strictly, but signatures and ids are not computed again: they were
   * checked before they were stored, and whoever can change the database has the key beside it.
   * With `source` they are shelved from the start: the doc must be empty then.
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
      const kept = fresh.filter(({ stored }) => stored === inDoc);
      for (const part of inParts(kept, () => 0, { size: 0, count: maxUpdateEntries }))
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

  /** Every `hello` has it, and only a checkpoint changes it. */
  override proof(): Update | undefined {
    this.#proof ??= readOr(() => super.proof(), undefined);
    return this.#proof;
  }

  /**
   * An update that was received here is stored under a number: the bytes of its entries leave memory, and are read again where somebody
   * wants one of them. Whoever watches `doc` does not find them there any more. `isMoved`: it is of a `snapshot` that has replaced what was stored.
   */
  shelve(update: Uint8Array, stored: number, isMoved = false): void {
    this.#bodies.shelve(update, { stored, isMoved }, (client, clock) =>
      this.#placeAt(client, clock),
    );
  }

  /** Everything, as updates of at most so many bytes: what a database may keep instead of all it stored before. */
  *snapshot(maxBytes: number = maxUpdateBytes): Generator<Uint8Array> {
    const most = { size: Math.min(maxBytes, maxUpdateBytes), count: maxUpdateEntries };
    for (const places of inParts(this.core.log.missing(new Map()), this.sizeOf, most)) {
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

  /** The gate, but for what is here byte for byte: gossip brings most things twice. */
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

/** The structs at these places, in order, with their keys. */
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

/** What lies at an accepted place. All places of this log are such ones: `yjsPacker` makes them. */
function structOf(place: Place, key: string): Struct {
  const { client, clock, value } = place as DocPlace;
  return { client, clock, key, value };
}
