/** Writes and reads a large CBOR value in parts. The bytes are those that `cborg` writes for the whole value. */

import { decodeFirst, encode, Tokenizer, Type } from 'cborg';
import { concat } from '../crypto/index.ts';
import { strictCbor } from '../entries/index.ts';
import type { Work } from '../work.ts';

/** The major types of CBOR (RFC 8949, section 3.1) whose headers this module writes itself. */
const majorTypes = { bytes: 2, array: 4, map: 5 } as const;

/** A header is encoded like its length as an integer, with the major type in the top three bits. */
export function header(type: keyof typeof majorTypes, length: number): Uint8Array {
  return Uint8Array.from(encode(length), (byte, at) =>
    at === 0 ? byte | (majorTypes[type] << 5) : byte,
  );
}

/** How many items of a list are encoded at once. The encoder needs many times the memory of its output. */
const itemsPerBatch = 128;

/** Encoding this many items of a list counts as much work as handling one entry. */
const itemsPerWorkUnit = 8;

/** The same bytes as `encode(items)`. */
export function* encodeListInSlices(items: readonly unknown[]): Work<Uint8Array> {
  const parts = [header('array', items.length)];
  for (let at = 0; at < items.length; at += itemsPerBatch) {
    const batch = items.slice(at, at + itemsPerBatch);
    parts.push(encode(batch).subarray(header('array', batch.length).length));
    yield batch.length / itemsPerWorkUnit;
  }
  return concat(...parts);
}

/** The same bytes as `encode(map)`, which sorts keys by length first. Keys must be ASCII. */
export function* encodeMapInSlices(map: object): Work<Uint8Array> {
  const fields = Object.entries(map).sort(([a], [b]) => a.length - b.length || (a < b ? -1 : 1));
  const parts = [header('map', fields.length)];
  for (const [name, value] of fields)
    parts.push(
      encode(name),
      Array.isArray(value) ? yield* encodeListInSlices(value) : encode(value),
    );
  return concat(...parts);
}

/** Reads consecutive values strictly. Each method throws if the bytes are malformed, or end too early. */
export class CborReader {
  offset = 0;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  value(): unknown {
    const [value, rest] = decodeFirst(this.#bytes.subarray(this.offset), strictCbor);
    this.offset = this.#bytes.length - rest.length;
    return value;
  }

  /** Reads only the header of an array. */
  arrayLength(): number {
    const tokens = new Tokenizer(this.#bytes.subarray(this.offset), strictCbor);
    const token = tokens.done() ? undefined : tokens.next();
    if (token?.type !== Type.array) throw new Error('an array is missing');
    this.offset += tokens.pos();
    return token.value;
  }

  /** Reads a byte string. The result shares memory with the input. */
  bytes(): Uint8Array {
    const value = this.value();
    if (!(value instanceof Uint8Array)) throw new Error('a byte string is missing');
    return this.#bytes.subarray(this.offset - value.length, this.offset);
  }
}
