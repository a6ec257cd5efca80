// The sizes that the data of simulated nodes would have in real agents, whose member ids and store names are longer.
import { createHash } from 'node:crypto';
import { serialize } from 'node:v8';
import { signatureLength } from '../../packages/core/src/crypto/bytes.ts';
import { decodeEntry, encodeEntry } from '../../packages/core/src/entries/index.ts';
import { wrapInEnvelope } from '../../packages/core/src/replica/envelope.ts';
import type { Place, Update } from '../../packages/core/src/replica/index.ts';
import { encodeUpdate } from '../../packages/core/src/replica/wire.ts';
import { must } from '../../packages/core/src/result.ts';
import type { Disk } from '../../packages/core/src/testing/index.ts';
import { Compressor } from '../../packages/node-agent/src/member/transport/compression.ts';

/** The CBOR library is a dependency of core alone. */
const cborg = new URL('../../packages/core/node_modules/cborg/cborg.js', import.meta.url);
const { decode, encode } = (await import(cborg.href)) as {
  decode(bytes: Uint8Array): unknown;
  encode(value: unknown): Uint8Array;
};

const network = `sha256:${'0'.repeat(64)}`;
const compressor = new Compressor(network);

const sha512 = (seed: string | Uint8Array): Buffer => createHash('sha512').update(seed).digest();
const names = new Map<string, string>();

/** A member id or a store name, as long and as random as a real one. Other strings stay. */
function realisticName(name: string): string {
  if (!/^(node-\d+|store-\d+|authority)$/.test(name)) return name;
  const known = names.get(name);
  if (known !== undefined) return known;
  const random = sha512(name).toString('base64url');
  const real = name.startsWith('store') ? random.slice(0, 16) : `12D3KooW${random.slice(0, 44)}`;
  names.set(name, real);
  return real;
}

/** The value with real names and incompressible signatures, also inside nested CBOR such as certificates. */
function toRealistic(value: unknown): unknown {
  if (typeof value === 'string') return realisticName(value);
  if (value instanceof Uint8Array) return realisticBytes(value);
  if (Array.isArray(value)) return value.map(toRealistic);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, each]) => [realisticName(key), toRealistic(each)]),
  );
}

function realisticBytes(bytes: Uint8Array): Uint8Array {
  if (bytes.length === signatureLength) return new Uint8Array(sha512(bytes));
  try {
    return encode(toRealistic(decode(bytes)));
  } catch {
    // Hashes and tombstones are not CBOR.
    return bytes;
  }
}

/** Remembers the result for each object, which must be immutable. */
function cached<T extends object, R>(compute: (value: T) => R): (value: T) => R {
  const results = new WeakMap<T, R>();
  return (value) => {
    const result = results.get(value) ?? compute(value);
    results.set(value, result);
    return result;
  };
}

const realisticCheckpoint = cached(realisticBytes);

const structOf = cached((place: Place) => {
  const { client, clock, publisher, entry } = place;
  const signer = { member: realisticName(publisher), sign: sha512 };
  const store = realisticName(`store-${client}`);
  const value = wrapInEnvelope(network, signer, store, place, realisticBytes(encodeEntry(entry)));
  return { client, clock, key: '', value };
});

function realisticUpdate(update: Update): Uint8Array {
  return update instanceof Uint8Array ? update : encodeUpdate(update.places.map(structOf));
}

const updateSize = cached((update: Update) => realisticUpdate(update).length);
const recordSize = cached((record: object) => encode(toRealistic(record)).length);

/** The checkpoint, the later entries and all registers on a disk, encoded. */
export function storedSize({ checkpoint, updates, register, acceptors }: Disk): number {
  const parts = [...updates.map(updateSize), ...[register, ...acceptors.values()].map(recordSize)];
  return parts.reduce(
    (sum, size) => sum + size,
    checkpoint ? realisticCheckpoint(checkpoint).length : 0,
  );
}

/** An update on the wire, compressed as agents do it. */
export function updateWireSize(update: Update): number {
  return compressor.compress(realisticUpdate(update)).length;
}

/** The same for a checkpoint. */
export const checkpointWireSize: (bytes: Uint8Array) => number = cached(
  (bytes) => compressor.compress(realisticCheckpoint(bytes)).length,
);

/** The same update, made of new objects. */
export function cloneUpdate(update: Update): Update {
  if (update instanceof Uint8Array) return update;
  const copy = ({ entry, id, client, clock, publisher }: Place): Place => {
    return { id, client, clock, publisher, entry: must(decodeEntry(encodeEntry(entry))) };
  };
  return { places: update.places.map(copy) };
}

/** Of a reducer's state in V8's serialization, which keeps shared objects shared. Functions and private fields do not count. */
export function stateSize(state: object): number {
  const copies = new Map<object, unknown[]>();
  const copy = (value: unknown): unknown => {
    if (typeof value === 'function') return undefined;
    if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
    const known = copies.get(value);
    if (known !== undefined) return known;
    const parts: unknown[] = [];
    copies.set(value, parts);
    const isCollection = value instanceof Map || value instanceof Set;
    for (const part of isCollection ? value : Object.values(value)) parts.push(copy(part));
    return parts;
  };
  return serialize(copy(state)).length;
}
