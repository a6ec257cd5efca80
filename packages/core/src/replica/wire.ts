// The part of Yjs update V1 that entries need, and nothing else: structs of one binary value each under a
// key of one root map, publishers from high to low, no deletions. Our encoder and decoder are exact inverses and
// agree byte for byte with Yjs 13.6; everything outside this subset is refused before Yjs sees it.
//
// Layout (yjs `src/utils/encoding.js`, `src/structs/Item.js`):
//   update  = uint(publishers) part* uint(0)         -- the last zero: an empty delete set
//   part    = uint(structs) uint(client) uint(first clock) struct*
//   struct  = 0x23 uint(1) text('entries') text(key) buffer(value)
//   0x23    = content 3 (binary) + 0x20 (has a key); no origins, so the parent is written: 1 = by root name
//   vector  = uint(publishers) { uint(client) uint(next clock) }*   -- publishers from high to low
import { ok, type Refusal, type Result, refuse } from '../result.ts';
import { ByteReader, ByteWriter } from './bytes.ts';
import {
  maxClock,
  maxKeyBytes,
  maxUpdateBytes,
  maxUpdateEntries,
  maxValueBytes,
  maxVectorBytes,
  maxVectorClients,
} from './limits.ts';

/** Name of the root map that holds the entries. */
export const rootMapName = 'entries';

const keyedBinaryTag = 0x23;
const collectedTag = 0;
const parentIsRootNameFlag = 1;
const maxClientId = Number.MAX_SAFE_INTEGER;

/** One Yjs item of an update: a key and a value at a log position. */
export interface YjsItem {
  readonly client: number;
  readonly clock: number;
  readonly key: string;
  readonly value: Uint8Array;
}

/** The update with these structs, which must be ordered: clients from high to low, clocks without holes. */
export function encodeUpdate(structs: readonly YjsItem[]): Uint8Array {
  const structsByClient = new Map<number, YjsItem[]>();
  for (const struct of structs) {
    const part = structsByClient.get(struct.client);
    if (part === undefined) structsByClient.set(struct.client, [struct]);
    else part.push(struct);
  }
  const writer = new ByteWriter();
  writer.uint(structsByClient.size);
  for (const [client, part] of structsByClient) {
    writer.uint(part.length);
    writer.uint(client);
    writer.uint((part[0] as YjsItem).clock);
    for (const struct of part) writeStruct(writer, struct);
  }
  writer.uint(0);
  return writer.finish();
}

/** The update that marks a log's first `length` positions as collected. It is only for the local document. */
export function encodeGap(client: number, length: number): Uint8Array {
  const writer = new ByteWriter();
  const [publishers, structs, firstClock, deletions] = [1, 1, 0, 0];
  for (const value of [publishers, structs, client, firstClock, collectedTag, length, deletions])
    writer.uint(value);
  return writer.finish();
}

function writeStruct(writer: ByteWriter, struct: YjsItem): void {
  writer.byte(keyedBinaryTag);
  writer.uint(parentIsRootNameFlag);
  writer.ascii(rootMapName);
  writer.ascii(struct.key);
  writer.bytes(struct.value);
}

/** Decodes an update into its structs, in order. Values are views into `bytes`. Code: `invalid`, also beyond a limit. */
export function decodeUpdate(bytes: Uint8Array): Result<readonly YjsItem[], Refusal<'invalid'>> {
  if (bytes.length > maxUpdateBytes) {
    return refuseInvalid(`it has ${bytes.length} bytes, and ${maxUpdateBytes} are allowed`);
  }
  const reader = new ByteReader(bytes);
  const structs: YjsItem[] = [];
  let previousClient = Number.POSITIVE_INFINITY;
  for (let parts = reader.uint(maxUpdateEntries); parts > 0; parts -= 1) {
    const client = readClientItems(reader, structs);
    if (reader.problem !== undefined) return refuseInvalid(reader.problem);
    if (client >= previousClient) return refuseInvalid('its publishers are not in order');
    previousClient = client;
  }
  const deletions = reader.byte();
  if (reader.problem !== undefined) return refuseInvalid(reader.problem);
  if (deletions !== 0) return refuseInvalid('it deletes something');
  if (!reader.done) return refuseInvalid('something follows its end');
  return ok(structs);
}

function readClientItems(reader: ByteReader, structs: YjsItem[]): number {
  const count = reader.uint(maxUpdateEntries - structs.length);
  if (count === 0) reader.problem ??= 'a publisher has no entries in it';
  const client = reader.uint(maxClientId);
  const firstClock = reader.uint(maxClock - count);
  for (let i = 0; i < count && reader.problem === undefined; i += 1) {
    const structTag = reader.byte();
    if (structTag !== keyedBinaryTag) reader.problem ??= `it has a struct of shape ${structTag}`;
    const rootName =
      reader.uint(parentIsRootNameFlag) === parentIsRootNameFlag ? reader.ascii(maxKeyBytes) : '';
    if (rootName !== rootMapName) reader.problem ??= `it writes outside of '${rootMapName}'`;
    const key = reader.ascii(maxKeyBytes);
    structs.push({ client, clock: firstClock + i, key, value: reader.bytes(maxValueBytes) });
  }
  return client;
}

/** A Yjs state vector: for each client the first missing clock. */
export function encodeVector(next: ReadonlyMap<number, number>): Uint8Array {
  const writer = new ByteWriter();
  writer.uint(next.size);
  for (const [client, clock] of [...next].sort(([one], [other]) => other - one)) {
    writer.uint(client);
    writer.uint(clock);
  }
  return writer.finish();
}

/** Decodes a state vector into each client's first missing clock. Code: `invalid`, also beyond a limit. */
export function decodeVector(
  bytes: Uint8Array,
): Result<ReadonlyMap<number, number>, Refusal<'invalid'>> {
  if (bytes.length > maxVectorBytes) return refuseInvalid('it is too long');
  const reader = new ByteReader(bytes);
  const nextClocks = new Map<number, number>();
  let previousClient = Number.POSITIVE_INFINITY;
  for (let left = reader.uint(maxVectorClients); left > 0; left -= 1) {
    const client = reader.uint(maxClientId);
    const clock = reader.uint(maxClock);
    if (reader.problem !== undefined) break;
    if (client >= previousClient) return refuseInvalid('its publishers are not in order');
    previousClient = client;
    nextClocks.set(client, clock);
  }
  if (reader.problem !== undefined) return refuseInvalid(reader.problem);
  return reader.done ? ok(nextClocks) : refuseInvalid('something follows its end');
}

function refuseInvalid(problem: string): {
  readonly ok: false;
  readonly error: Refusal<'invalid'>;
} {
  return refuse(
    'invalid',
    `not an update or vector of this cluster: ${problem}. Nothing was changed; check which version the sending peer runs.`,
  );
}
