// Counts the messages of simulated nodes by kind, with the size that they have once encoded and compressed.
import { createHash } from 'node:crypto';
import { encodeMessage } from '../../packages/core/src/codec/index.ts';
import type { NetworkId } from '../../packages/core/src/crypto/index.ts';
import { encodeEntry } from '../../packages/core/src/entries/index.ts';
import { wrapInEnvelope } from '../../packages/core/src/replica/envelope.ts';
import type { Place, Update, Vector } from '../../packages/core/src/replica/index.ts';
import { encodeUpdate, encodeVector, type YjsItem } from '../../packages/core/src/replica/wire.ts';
import type { Parcel } from '../../packages/core/src/testing/index.ts';
import { Compressor } from '../../packages/node-agent/src/member/transport/compression.ts';
import { gossipTopic } from '../../packages/node-agent/src/member/transport/protocols.ts';

type Message = Extract<Parcel, { message: unknown }>['message'];

/** Members of a simulation have short names; those of a cluster are keys. */
const shortName = /^(node-\d+|authority)$/;
const longNames = new Map<string, string>();
/** Of the random name of a store, characters. */
const storeIdLength = 16;
/** An id of gossip, with its mark and length. */
const idBytes = 14;
/** What goes around each update: marks and lengths, and the topic. */
const updateOverheadBytes = 8 + gossipTopic.length;
/** The same with the frame of the stream, which the updates of a batch share. */
const gossipOverheadBytes = 12 + updateOverheadBytes;

/** How many, and how much. */
export interface Traffic {
  messages: number;
  bytes: number;
}

/** Counts messages and bytes by kind. */
export class TrafficCounter {
  /** Whether it counts: that takes time. */
  isOn = true;
  readonly kinds = new Map<string, Traffic>();
  private readonly network: NetworkId;
  private readonly squeezer: Compressor;
  private readonly structs = new WeakMap<Place, YjsItem>();
  private readonly updates = new WeakMap<Update, number>();

  constructor(network: NetworkId) {
    this.network = network;
    this.squeezer = new Compressor(network);
  }

  readonly add = (parcel: Parcel): void => {
    if (!this.isOn) return;
    if ('ids' in parcel) this.count('ids', idBytes * parcel.ids + gossipOverheadBytes);
    else if ('message' in parcel) this.count(kindOf(parcel.message), this.sizeOf(parcel.message));
    else if (parcel.isBatched)
      this.count('gossip', this.weigh(parcel.update) + updateOverheadBytes, 0);
    else this.count('gossip', this.weigh(parcel.update) + gossipOverheadBytes);
  };

  /** All kinds together. */
  get all(): Traffic {
    const all = { messages: 0, bytes: 0 };
    for (const { messages, bytes } of this.kinds.values()) {
      all.messages += messages;
      all.bytes += bytes;
    }
    return all;
  }

  clear(): void {
    this.kinds.clear();
  }

  private count(kind: string, bytes: number, messages: number = 1): void {
    const traffic = this.kinds.get(kind) ?? { messages: 0, bytes: 0 };
    traffic.messages += messages;
    traffic.bytes += bytes;
    this.kinds.set(kind, traffic);
  }

  private sizeOf(message: Message): number {
    const { update, proof, vector, ...rest } = message as Message & {
      readonly update?: Update;
      readonly proof?: Update;
      readonly vector?: Vector;
    };
    const wireMessage = {
      ...(withLongNames(rest) as object),
      ...(update === undefined ? {} : { update: this.bytesOf(update) }),
      ...(proof === undefined ? {} : { proof: this.bytesOf(proof) }),
      ...(vector === undefined ? {} : { vector: vectorBytes(vector) }),
    };
    return this.squeezer.compress(encodeMessage(wireMessage as Message)).length;
  }

  /** Of an update that is gossiped. */
  private weigh(update: Update): number {
    const known = this.updates.get(update);
    if (known !== undefined) return known;
    const size = this.squeezer.compress(this.bytesOf(update)).length;
    this.updates.set(update, size);
    return size;
  }

  private bytesOf(update: Update): Uint8Array {
    if (update instanceof Uint8Array) return update;
    return encodeUpdate(update.places.map((place) => this.structOf(place)));
  }

  private structOf(place: Place): YjsItem {
    const known = this.structs.get(place);
    if (known !== undefined) return known;
    const { client, clock, publisher } = place;
    const store = hashOf(`store ${client}`).toString('base64url').slice(0, storeIdLength);
    const entry = encodeEntry(
      withLongNames(withRealisticAnnouncement(place.entry, store)) as Place['entry'],
    );
    const sign = (bytes: Uint8Array): Uint8Array => createHash('sha512').update(bytes).digest();
    const value = wrapInEnvelope(
      this.network,
      { member: longNameOf(publisher), sign },
      store,
      place,
      entry,
    );
    const struct = { client, clock, key: '', value };
    this.structs.set(place, struct);
    return struct;
  }
}

/** Simulated announcements have a short store id and no dial address. This makes them like those of real agents. */
function withRealisticAnnouncement(entry: Place['entry'], store: string): Place['entry'] {
  if (entry.type !== 'member') return entry;
  const dial = entry.body.nodeAddresses.map((address) => `/ip4/${address}/tcp/4710`);
  return { ...entry, body: { ...entry.body, store, dial } };
}

function kindOf(message: Message): string {
  if (message.type === 'register') return `ask ${message.ask.type}`;
  if (message.type === 'registerAnswer') return `answer ${message.answer.type}`;
  return message.type;
}

function vectorBytes(vector: Vector): Uint8Array {
  return vector instanceof Uint8Array ? vector : encodeVector(vector.next);
}

function hashOf(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}

/** Returns a name that is as long and as random as a real member id. */
function longNameOf(name: string): string {
  if (!shortName.test(name)) return name;
  const known = longNames.get(name) ?? `12D3KooW${hashOf(name).toString('base64url')}A`;
  longNames.set(name, known);
  return known;
}

function withLongNames(value: unknown): unknown {
  if (typeof value === 'string') return longNameOf(value);
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map(withLongNames);
  return Object.fromEntries(
    Object.entries(value).map(([key, each]) => [withLongNames(key), withLongNames(each)]),
  );
}
