/**
 * Encodes an estate for hashing: CBOR with sorted keys, byte for byte as cborg's `encode` writes it. The owner and the
 * guardians do this on every write, and most of an estate is unchanged, so the encodings of its parts are cached.
 */
import { encode } from 'cborg';
import type { Estate } from '../estate/types.ts';
import { memoized } from '../memoized.ts';

const estateTag: Uint8Array = encode('hedgerow/estate/1');

/** Major types of CBOR (RFC 8949, section 3.1), in the upper three bits. */
const arrayType = 0x80;
const mapType = 0xa0;

/** Cache of encoded holdings, outbox entries and guardian sets, which are immutable. */
const encodingCache = new WeakMap<object, Uint8Array>();
const keyBytes = memoized(32, (key) => encode(key));

/** The CBOR encoding of `['hedgerow/estate/1', estate]`. */
export function estateBytes(estate: Estate): Uint8Array {
  const keys = Object.keys(estate).sort(compareKeys) as (keyof Estate)[];
  const parts = [cborHeader(arrayType, 2), estateTag, cborHeader(mapType, keys.length)];
  for (const key of keys) {
    parts.push(keyBytes(key));
    if (key === 'holdings' || key === 'outbox') appendCborList(parts, estate[key]);
    else if (key === 'guardians') parts.push(cachedCborOf(estate.guardians));
    else parts.push(encode(estate[key]));
  }
  return concatAll(parts);
}

/**
 * Orders CBOR map keys, the shorter first (RFC 8949, section 4.2.3). All keys are ASCII, so characters count as bytes.
 */
function compareKeys(one: string, other: string): number {
  if (one.length !== other.length) return one.length - other.length;
  return one < other ? -1 : 1;
}

function appendCborList(parts: Uint8Array[], items: readonly object[]): void {
  parts.push(cborHeader(arrayType, items.length));
  for (const item of items) parts.push(cachedCborOf(item));
}

function cachedCborOf(part: object): Uint8Array {
  return encodingCache.getOrInsertComputed(part, (each) => encode(each));
}

/** The CBOR header of an array or map: the encoding of the integer `count`, with the major type replaced. */
function cborHeader(type: number, count: number): Uint8Array {
  const head = encode(count);
  head[0] = type | (head[0] as number);
  return head;
}

/** Concatenates the parts. Takes an array, because their number can exceed the limit on a call's arguments. */
function concatAll(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}
