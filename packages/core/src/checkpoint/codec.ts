/**
 * Checkpoints as bytes (CBOR), and their ids.
 *
 * An id covers the ids of the base's entries, not their bytes: two nodes can hold one proof with the signatures of
 * different publishers, and must still compute the same id.
 */

import { decode, encode } from 'cborg';
import * as z from 'zod';
import { concat, type MemberId, sha256Hex } from '../crypto/index.ts';
import {
  decodeEntry,
  encodeEntry,
  entryId,
  type RecordId,
  type SignedEntry,
  strictCbor,
} from '../entries/index.ts';
import { idShape, memberShape, networkShape } from '../entries/shapeFields.ts';
import type { Guardian } from '../estate/types.ts';
import { isCanonicalPrefix } from '../pool/table.ts';
import { ok, type Refusal, type Result, refuse } from '../result.ts';
import { Tombstones, tombstoneLength } from './tombstones.ts';
import type { Base, Checkpoint } from './types.ts';

const tag = 'hedgerow/checkpoint/1';

/** No member votes for a larger checkpoint, or downloads one. */
export const maxCheckpointBytes: number = 128 * 1024 * 1024;

/** Caches of each base's id and encoding. A base is immutable, and both are needed several times. */
const ids = new WeakMap<Base, string>();
const heads = new WeakMap<Base, Uint8Array>();

/** The CBOR header of an array of five. */
const fiveItems = Uint8Array.of(0x85);

/** The hash that names a base. */
export function baseId(base: Base): string {
  const id =
    ids.get(base) ?? sha256Hex(encode([tag, fieldsOf(base), [...base.entries.keys()].sort()]));
  ids.set(base, id);
  return id;
}

/** A base with the votes that decided it. */
export function checkpointOf(base: Base, round: number, votes: Checkpoint['votes']): Checkpoint {
  const head = heads.get(base) ?? headOf(base);
  const bytes = concat(head, encode(round), encode([...votes]));
  heads.set(base, bytes.subarray(0, head.length));
  return { id: baseId(base), generation: base.generation, base, round, votes, bytes };
}

/**
 * Encodes the start of a checkpoint, which depends only on its base. The caller appends the number of the voting round
 * and the votes.
 */
function headOf(base: Base): Uint8Array {
  const entries = Array.from(base.entries.values(), encodeEntry);
  return concat(fiveItems, encode(tag), encode(fieldsOf(base)), encode(entries));
}

/** Decodes a checkpoint, and checks its form but no signature. */
export function readCheckpoint(
  bytes: Uint8Array,
): Result<Checkpoint, Refusal<'malformed-checkpoint'>> {
  builtShape ??= shape();
  try {
    const [, fields, encoded, round, votes] = builtShape.parse(decode(bytes, strictCbor));
    const base = baseOf(fields, new Map(encoded.map(readEntry)));
    const { generation } = base;
    return ok({ id: baseId(base), generation, base, round, votes: new Map(votes), bytes });
  } catch (error) {
    const why = error instanceof z.ZodError ? error.issues[0]?.message : (error as Error).message;
    return refuse('malformed-checkpoint', `the checkpoint cannot be read: ${why}`);
  }
}

function readEntry(bytes: Uint8Array): readonly [RecordId, SignedEntry] {
  const entry = decodeEntry(bytes);
  if (!entry.ok) throw new Error(entry.error.message);
  return [entryId(entry.value), entry.value];
}

let builtShape: ReturnType<typeof shape> | undefined;

function shape() {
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
  return z.tuple([
    z.literal(tag),
    fields,
    z.array(bytes),
    count,
    z.array(z.tuple([member, bytes])),
  ]);
}

type Fields = z.infer<ReturnType<typeof shape>>[1];

/**
 * Converts a base to its encoded fields. A guardian is in many guardian sets, so it is listed once in `stores`, and the
 * sets refer to it by index.
 */
function fieldsOf(base: Base): Fields {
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

function baseOf({ stores, ...fields }: Fields, entries: Base['entries']): Base {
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
