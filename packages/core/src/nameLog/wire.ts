/**
 * Encodes and validates messages. A message is JSON in one CBOR string, because the engine's own JSON parser is the
 * cheapest way to read many small rows.
 */
import { decode, encode } from 'cborg';
import * as z from 'zod';
import { formatAddress, parseAddress } from '../address/index.ts';
import { counter, member, nonce, pool, prefix } from '../codec/fields.ts';
import { maxRequestsPerBatch, maxValueBytes, maxVoters } from './limits.ts';
import { type Body, batchSize, commandSize, type Message, type MessageHeader } from './messages.ts';
import type { Row } from './rows.ts';
import type { NameCommand } from './types.ts';
import { isJson } from './values.ts';

const name = z.string().min(1).max(256);
const id = z.string().max(96);
const address = z.string().refine(isCanonicalAddress, 'not a canonical address');
const pools = z.array(pool).min(1);
const jsonValue = z.string().max(maxValueBytes).refine(isJson, 'not JSON').optional();
const renameId = z.string().max(22).optional();
const binding = z.object({ pool, address, name, value: jsonValue, revision: counter.optional() });
const position = z.object({ index: counter, author: id });
const refusalCode = z.enum([
  'bad-request',
  'taken',
  'has-other',
  'outside',
  'disabled',
  'full',
  'limit',
  'unverified',
  'unknown-name',
  'name-taken',
  'wrong-revision',
]);

const outcome = z.discriminatedUnion('ok', [
  z.object({ ok: z.literal(true), value: z.array(binding) }),
  z.object({ ok: z.literal(false), error: z.object({ code: refusalCode, message: z.string() }) }),
]);

const voters = z
  .array(z.object({ member, store: nonce }))
  .min(1)
  .max(maxVoters + 1);

const row: z.ZodType<Row> = z.discriminatedUnion('kind', [
  binding.extend({ kind: z.literal('bound'), renameId }),
  z.object({ kind: z.literal('released'), pool, address, index: counter }),
  z.object({ kind: z.literal('unused'), pool, address }),
  z.object({ kind: z.literal('cursor'), pool, address }),
  z.object({
    kind: z.literal('session'),
    member,
    batch: id,
    index: counter,
    outcomes: z.array(outcome),
  }),
  z.object({ kind: z.literal('voters'), voters, index: counter }),
  z.object({ kind: z.literal('authors'), firsts: z.array(position) }),
  z.object({ kind: z.literal('revision'), last: counter }),
  z.object({ kind: z.literal('unverified'), isSet: z.boolean() }),
]);

const entry = position.extend({ rows: z.array(row) });
const accepted = z.object({ term: counter, entry }).optional();

const selection = z.object({ name: name.optional(), address: address.optional() });

const command: z.ZodType<NameCommand> = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('allocate'),
    requests: z
      .array(
        z.object({
          name,
          pools,
          address: address.optional(),
          isAdopted: z.boolean().optional(),
          value: jsonValue,
        }),
      )
      .min(1),
    exclude: z.array(prefix).optional(),
  }),
  z.object({
    type: z.literal('update'),
    name,
    poolCount: z.int().min(1),
    newName: name.optional(),
    renameId,
    value: jsonValue,
    moves: z.array(z.object({ pool, address })).optional(),
    ifRevision: counter.optional(),
  }),
  selection.extend({
    type: z.literal('release'),
    pools,
    conditional: selection.extend({ ifRevision: counter }).optional(),
  }),
  z.object({ type: z.enum(['read', 'recover', 'suspend', 'resume']) }),
]);

const batch = z.object({ member, id, seen: counter, commands: z.array(command).min(1) });

const header: z.ZodType<MessageHeader> = z.object({
  store: nonce,
  term: counter,
  at: position,
  isLeaving: z.boolean(),
  hasLeader: z.boolean(),
  marks: z
    .array(z.object({ member, store: nonce, index: counter }))
    .max(maxVoters + 1)
    .optional(),
  isUnconfirmed: z.boolean().optional(),
  mustSuspend: z.boolean().optional(),
});

const body: z.ZodType<Body> = z.discriminatedUnion('type', [
  z.object({ type: z.enum(['probe', 'decided']) }),
  z.object({ type: z.literal('state'), isIdle: z.boolean().optional() }),
  z.object({ type: z.literal('prepare'), start: nonce, census: z.array(member).optional() }),
  z.object({ type: z.literal('promise'), start: nonce, accepted }),
  z.object({ type: z.literal('witness'), accepted }),
  z.object({ type: z.literal('fork'), of: position }),
  z.object({ type: z.literal('lead'), entry: entry.optional(), isIdle: z.boolean().optional() }),
  z.object({ type: z.literal('vote'), entry: position }),
  z.object({ type: z.literal('forward'), batch }),
  z.object({ type: z.literal('renew'), batch: id, index: counter }),
  z.object({ type: z.literal('fetch'), snapshot: id.optional(), offset: counter }),
  z.object({ type: z.literal('entries'), after: position, entries: z.array(entry) }),
  z.object({
    type: z.literal('chunk'),
    snapshot: id,
    of: position,
    offset: counter,
    rows: z.array(row),
    isLast: z.boolean(),
  }),
]);

function isCanonicalAddress(text: string): boolean {
  const parsed = parseAddress(text);
  return parsed.ok && formatAddress(parsed.value) === text;
}

/** The bytes of a message. */
export function encodeMessage(message: Message): Uint8Array {
  return encode(JSON.stringify(message));
}

/** Returns the message, or undefined if the bytes are not a valid one. */
export function decodeMessage(bytes: Uint8Array): Message | undefined {
  try {
    const value: unknown = JSON.parse(decode(bytes));
    const message = { ...header.parse(value), ...body.parse(value) };
    const isTooLarge = message.type === 'forward' && batchSize(message.batch) > maxRequestsPerBatch;
    return isTooLarge ? undefined : message;
  } catch {
    return undefined;
  }
}

/** Says why a leader would drop this command, and with it the other commands of its batch. */
export function commandProblem(value: NameCommand): string | undefined {
  const issue = command.safeParse(value).error?.issues[0];
  if (issue) return `${issue.path.join('.')}: ${issue.message}`;
  if (commandSize(value) <= maxRequestsPerBatch) return undefined;
  return `the request has more than ${maxRequestsPerBatch} addresses, or too many exclusions; split it`;
}
