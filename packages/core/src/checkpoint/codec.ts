/**
 * Checkpoints as bytes (CBOR), and their ids.
 *
 * An id covers the ids of the base's entries, not their bytes: two nodes can hold one proof with the signatures of
 * different publishers, and must still compute the same id.
 */

import { encode } from 'cborg';
import * as z from 'zod';
import { concat, type MemberId, sha256Hex } from '../crypto/index.ts';
import { decodeEntry, entryId, type RecordId } from '../entries/index.ts';
import { idShape, memberShape, networkShape } from '../entries/shapeFields.ts';
import type { Guardian } from '../estate/types.ts';
import { isCanonicalPrefix } from '../pool/table.ts';
import { must, ok, type Refusal, type Result, refuse } from '../result.ts';
import { runToEnd, type Work } from '../work.ts';
import { CborReader, encodeListInSlices, encodeMapInSlices, header } from './cbor.ts';
import { EncodedEntries } from './encodedEntries.ts';
import { Tombstones, tombstoneLength } from './tombstones.ts';
import type { Checkpoint, CheckpointBase } from './types.ts';

const checkpointFormatTag = 'hedgerow/checkpoint/1';

/** No member votes for a larger checkpoint, or downloads one. */
export const maxCheckpointBytes: number = 128 * 1024 * 1024;

/** Caches of each base's id and encoded fields. A base is immutable, and both are needed several times. */
const baseIds = new WeakMap<CheckpointBase, string>();
const encodedFields = new WeakMap<CheckpointBase, Uint8Array>();

/** The hash that names a base. */
export function baseId(base: CheckpointBase): string {
  return baseIds.get(base) ?? runToEnd(hashBaseInSlices(base));
}

/** `baseId`, with pauses. */
export function* hashBaseInSlices(base: CheckpointBase): Work<string> {
  const fields = yield* encodeMapInSlices(baseToFields(base));
  const entries = yield* encodeListInSlices([...base.entries.keys()].sort());
  const id = sha256Hex(concat(header('array', 3), encode(checkpointFormatTag), fields, entries));
  baseIds.set(base, id);
  encodedFields.set(base, fields);
  return id;
}

/** A base with the votes that decided it. The result has an equal base, whose entries share memory with `bytes`. */
export function buildCheckpoint(
  base: CheckpointBase,
  round: number,
  votes: Checkpoint['votes'],
): Checkpoint {
  const id = baseId(base);
  const { encoded } = EncodedEntries.from(base.entries);
  const fields = encodedFields.get(base) ?? runToEnd(encodeMapInSlices(baseToFields(base)));
  const head = [
    header('array', 5),
    encode(checkpointFormatTag),
    fields,
    header('array', encoded.size),
  ];
  const tail = [encode(round), runToEnd(encodeListInSlices([...votes]))];
  const headers = new Map<number, Uint8Array>();
  const headerOf = ({ length }: Uint8Array): Uint8Array =>
    headers.getOrInsertComputed(length, () => header('bytes', length));
  const parts = [...head, ...encoded.values(), ...Array.from(encoded.values(), headerOf), ...tail];
  const bytes = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let end = 0;
  const append = (part: Uint8Array): void => {
    bytes.set(part, end);
    end += part.length;
  };
  const entryViews = new Map<RecordId, Uint8Array>();
  head.forEach(append);
  for (const [key, entry] of encoded) {
    append(headerOf(entry));
    append(entry);
    entryViews.set(key, bytes.subarray(end - entry.length, end));
  }
  tail.forEach(append);
  const entries = new EncodedEntries(entryViews);
  return { id, generation: base.generation, base: { ...base, entries }, round, votes, bytes };
}

type CheckpointReadResult = Result<Checkpoint, Refusal<'malformed-checkpoint'>>;

/** Decodes a checkpoint, and checks its form but no signature. The result keeps `bytes`, which must not change. */
export function readCheckpoint(bytes: Uint8Array): CheckpointReadResult {
  return runToEnd(readCheckpointInSlices(bytes));
}

/** `readCheckpoint`, with pauses. */
export function* readCheckpointInSlices(bytes: Uint8Array): Work<CheckpointReadResult> {
  cachedSchemas ??= buildSchemas();
  try {
    const reader = new CborReader(bytes);
    if (reader.arrayLength() !== 5 || reader.value() !== checkpointFormatTag)
      throw new Error('its format is unknown');
    const rawFields = reader.value();
    yield reader.offset / bytesPerWorkUnit;
    const fields = cachedSchemas.fields.parse(rawFields);
    yield reader.offset / bytesPerWorkUnit;
    const encoded = new Map<RecordId, Uint8Array>();
    for (let left = reader.arrayLength(); left > 0; left -= 1) {
      const entry = reader.bytes();
      encoded.set(entryId(must(decodeEntry(entry))), entry);
      yield 1;
    }
    const [round, votes] = cachedSchemas.decision.parse([reader.value(), reader.value()]);
    if (reader.offset < bytes.length) throw new Error('bytes follow its end');
    const base = baseFromFields(fields, new EncodedEntries(encoded));
    const id = yield* hashBaseInSlices(base);
    encodedFields.delete(base);
    return ok({ id, generation: base.generation, base, round, votes: new Map(votes), bytes });
  } catch (error) {
    const reason =
      error instanceof z.ZodError ? error.issues[0]?.message : (error as Error).message;
    return refuse('malformed-checkpoint', `the checkpoint cannot be read: ${reason}`);
  }
}

/** Decoding this many bytes of a base's fields counts as one item of work. */
const bytesPerWorkUnit = 1024;

let cachedSchemas: ReturnType<typeof buildSchemas> | undefined;

function buildSchemas() {
  const count = z.int().min(0);
  const id = z.string().regex(idShape);
  const member = z.string().regex(memberShape);
  const prefix = z.string().refine(isCanonicalPrefix, 'a prefix is not canonical');
  const bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array);
  const kind = z.enum(['genesis', 'grant', 'reclaim', 'take-back', 'coalesce', 'pool']);
  const pool = z.string().max(63);
  const fields = z.strictObject({
    network: z.string().regex(networkShape),
    generation: count.min(1),
    parent: z.union([id, z.literal('')]),
    logs: z.array(z.tuple([count, member, count])),
    records: z.array(z.tuple([id, pool, prefix, count, member, kind, z.array(prefix).min(1)])),
    added: z.array(z.tuple([id, count, id])),
    fallen: z.array(id),
    stores: z.array(z.tuple([member, z.string().max(64)])),
    guardians: z.array(z.tuple([member, z.array(z.tuple([count, z.array(count).min(1).max(16)]))])),
    ended: z.array(z.tuple([member, count])),
    voters: z.array(member),
    tombstones: bytes.refine(({ length }) => length % tombstoneLength === 0),
  });
  return { fields, decision: z.tuple([count, z.array(z.tuple([member, bytes]))]) };
}

type BaseFields = z.infer<ReturnType<typeof buildSchemas>['fields']>;

/**
 * Converts a base to its encoded fields. A guardian is in many guardian sets, so it is listed once in `stores`, and the
 * sets refer to it by index.
 */
function baseToFields(base: CheckpointBase): BaseFields {
  const stores: [MemberId, string][] = [];
  const indexes = new Map<string, number>();
  const indexOf = ({ member, store }: Guardian): number => {
    const key = `${member}/${store}`;
    const index = indexes.get(key) ?? stores.push([member, store]) - 1;
    indexes.set(key, index);
    return index;
  };
  const { network, generation, parent } = base;
  return {
    network,
    generation,
    parent,
    logs: base.logs.map(({ client, publisher, next }) => [client, publisher, next]),
    records: base.records.map(({ id, pool, prefix, version, owner, kind, owns }) => {
      return [id, pool, prefix, version, owner, kind, [...owns]];
    }),
    added: base.added.map(({ record, version, addition }) => [record, version, entryId(addition)]),
    fallen: [...base.fallen],
    guardians: Array.from(base.guardians, ([owner, sets]) => [
      owner,
      sets.map(({ epoch, members }) => [epoch, members.map(indexOf)]),
    ]),
    stores,
    ended: [...base.ended],
    voters: [...base.voters],
    tombstones: base.tombstones.bytes,
  };
}

function baseFromFields(
  { stores, ...fields }: BaseFields,
  entries: CheckpointBase['entries'],
): CheckpointBase {
  const guardianAt = (index: number): Guardian => {
    const [member, store] = stores[index] ?? [];
    if (member === undefined || store === undefined) throw new Error('a guardian is missing');
    return { member, store };
  };
  return {
    ...fields,
    logs: fields.logs.map(([client, publisher, next]) => ({ client, publisher, next })),
    records: fields.records.map(([id, pool, prefix, version, owner, kind, owns]) => {
      return { id, pool, prefix, version, owner, kind, owns };
    }),
    added: fields.added.map(([record, version, request]) => {
      const addition = entries.get(request);
      if (addition?.type !== 'addition') throw new Error('the request for a pool is missing');
      return { record, version, addition };
    }),
    guardians: new Map(
      fields.guardians.map(([owner, sets]) => [
        owner,
        sets.map(([epoch, members]) => ({ epoch, members: members.map(guardianAt) })),
      ]),
    ),
    ended: new Map(fields.ended),
    tombstones: new Tombstones(fields.tombstones),
    entries,
  };
}
