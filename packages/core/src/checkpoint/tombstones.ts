/** The keys of retired members. They are kept permanently, so that an old admission never makes one a member again. */

import { compareBytes, concat, type MemberId, sha256Bytes, utf8 } from '../crypto/index.ts';

/** Bytes of a key's hash that are kept. */
export const tombstoneLength = 12;

/** Other members choose the keys that are looked up, so the cache of answers is bounded. */
const maxCachedLookups = 16_384;

/** An immutable set of keys. */
export class Tombstones {
  /** The hashes, sorted and concatenated. */
  readonly bytes: Uint8Array;
  readonly #cache = new Map<MemberId, boolean>();

  constructor(bytes: Uint8Array = new Uint8Array(0)) {
    this.bytes = bytes;
  }

  get size(): number {
    return this.bytes.length / tombstoneLength;
  }

  has(member: MemberId): boolean {
    if (this.size === 0) return false;
    let isPresent = this.#cache.get(member);
    if (isPresent === undefined) {
      const hash = hashOf(member);
      const at = this.#lowerBound(hash);
      isPresent = at < this.size && compareBytes(this.#hashAt(at), hash) === 0;
      if (this.#cache.size >= maxCachedLookups) this.#cache.clear();
      this.#cache.set(member, isPresent);
    }
    return isPresent;
  }

  /** True if this set contains every key of `other`. */
  includes(other: Tombstones): boolean {
    for (let index = 0; index < other.size; index += 1) {
      const hash = other.#hashAt(index);
      if (compareBytes(this.#hashAt(this.#lowerBound(hash)), hash) !== 0) return false;
    }
    return true;
  }

  /** The set with these keys added. None of them may be in it. */
  with(members: Iterable<MemberId>): Tombstones {
    const parts: Uint8Array[] = [];
    let from = 0;
    for (const hash of Array.from(members, hashOf).sort(compareBytes)) {
      const to = this.#lowerBound(hash) * tombstoneLength;
      parts.push(concat(this.bytes.subarray(from, to), hash));
      from = to;
    }
    const bytes = new Uint8Array(this.bytes.length + parts.length * tombstoneLength);
    let at = 0;
    for (const part of [...parts, this.bytes.subarray(from)]) {
      bytes.set(part, at);
      at += part.length;
    }
    return new Tombstones(bytes);
  }

  #hashAt(index: number): Uint8Array {
    return this.bytes.subarray(index * tombstoneLength, (index + 1) * tombstoneLength);
  }

  #lowerBound(hash: Uint8Array): number {
    let [low, high] = [0, this.size];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compareBytes(this.#hashAt(middle), hash) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function hashOf(member: MemberId): Uint8Array {
  return sha256Bytes(utf8(`hedgerow/tombstone/1\n${member}`)).subarray(0, tombstoneLength);
}
