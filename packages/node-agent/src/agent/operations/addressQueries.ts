/** The questions that members ask each other about addresses, as JSON. Replies are untrusted: a schema bounds every field. */
import { must } from '@hedgerow/core';
import {
  type Address,
  bitsOf,
  compareAddress,
  formatAddress,
  lastAddress,
  parseAddress,
} from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import * as z from 'zod';
import type { AddressDetail, AddressReport } from '../../contract/addresses.ts';
import type { MissingMember } from '../../contract/clusterView.ts';
import { matchesName } from '../../support/addresses.ts';
import { inTurns, nextTurn } from '../../support/turns.ts';
import type { Parts } from '../runtime/parts.ts';
import { isApart, unreachableMembers } from '../status/peers.ts';
import { showAddress } from './addressViews.ts';
import { type Counts, localTotals } from './localTotals.ts';

/** The parts that asking and answering a query use. */
export type QueryNeeds = Pick<
  Parts,
  | 'bootId'
  | 'durable'
  | 'env'
  | 'findings'
  | 'options'
  | 'pools'
  | 'runDirectory'
  | 'sharedNames'
  | 'shell'
  | 'transport'
>;

/** A reply reads at most `pageRows` allocations, and cuts strings at `maxText` characters. */
const [pageRows, pageBytes, maxText] = [500, 200_000, 512];

/** This ends the listing of a member that never sends a last page. */
export const maxPages = 500;

type Question =
  | { type: 'show'; address: string }
  | { type: 'list'; name: string; after?: string | undefined }
  | { type: 'totals' };

/** The reply to each type of question. */
export interface Replies {
  show: Omit<AddressDetail, 'address' | 'owner'> & { isOwner: boolean };
  list: { rows: readonly AddressReport[]; next?: string; unreachable?: readonly MemberId[] };
  totals: readonly (Counts & { pool: string })[];
}

const text = z.string().max(maxText);
const address = text.refine((each) => {
  const parsed = parseAddress(each);
  return parsed.ok && formatAddress(parsed.value) === each;
});
const ms = z.number().min(0).exactOptional();
const count = z
  .string()
  .regex(/^\d{1,39}$/)
  .transform(BigInt);
const flag = z.literal(true).exactOptional();
const optionalText = text.exactOptional();
const holder = z.object({
  network: text,
  container: text,
  interface: text,
  pod: optionalText,
  durable: flag,
});

const questions: z.ZodType<Question> = z.union([
  z.object({ type: z.literal('show'), address }),
  z.object({ type: z.literal('list'), name: text, after: address.optional() }),
  z.object({ type: z.literal('totals') }),
]);

const netnsState = z.enum(['present', 'gone', 'unknown']);
const unused = { kept: count, cooldown: count, heldDown: count, withheld: count, free: count };
const replies: { [Type in keyof Replies]: z.ZodType<Replies[Type]> } = {
  show: z.object({
    isOwner: z.boolean(),
    holder: holder
      .extend({ claim: text, since: optionalText, netns: optionalText, netnsState })
      .exactOptional(),
    reserved: optionalText,
    restLeftMs: ms,
    keptLeftMs: ms,
    holdDownLeftMs: ms,
    holdDownExtended: flag,
    holdDownPinned: flag,
  }),
  list: z.object({
    rows: boundedList(holder.extend({ address, pool: text, block: text })),
    next: address.exactOptional(),
    unreachable: boundedList(text).exactOptional(),
  }),
  totals: boundedList(z.object({ pool: text, inUse: count, disallowed: count, ...unused })),
};

/**
 * Returns the schema of a list with at most `maxItems` items. The schema checks the length first, because validating a long
 * list of malformed items would stall the agent.
 */
export function boundedList<T>(item: z.ZodType<T>, maxItems: number = pageRows): z.ZodType<T[]> {
  return z.custom((list) => Array.isArray(list) && list.length <= maxItems).pipe(z.array(item));
}

function encode(value: unknown): Uint8Array {
  const bounded = (_: string, each: unknown): unknown =>
    typeof each === 'string' || typeof each === 'bigint' ? `${each}`.slice(0, maxText) : each;
  return Buffer.from(JSON.stringify(value, bounded));
}

/** Parses JSON. Undefined if it is malformed. */
export function decode<T>(schema: z.ZodType<T>, bytes: Uint8Array | undefined): T | undefined {
  try {
    return schema.parse(JSON.parse(new TextDecoder().decode(bytes)));
  } catch {
    return undefined;
  }
}

/** True if the member is connected, is dialled on demand, or is being dialled without a failure so far. */
function mayAnswer(parts: QueryNeeds, member: MemberId): boolean {
  if (parts.shell.state.peers.get(member)?.connected || isApart(parts, member)) return true;
  return parts.transport.dials().some((dial) => dial.member === member && dial.failures === 0);
}

/** The reply of a member, which may be this node, or why there is none. */
export async function queryMember<Type extends keyof Replies>(
  parts: QueryNeeds,
  member: MemberId,
  question: Question & { type: Type },
): Promise<Replies[Type] | MissingMember['reason']> {
  const self = parts.shell.state.member;
  if (member !== self && !mayAnswer(parts, member)) return 'unreachable';
  const bytes = encode(question);
  const reply = await (member === self
    ? answerQuery(parts, bytes)
    : parts.transport.query(member, bytes));
  if (typeof reply === 'string') return reply;
  await nextTurn();
  return decode<Replies[Type]>(replies[question.type as Type], reply) ?? 'invalid-reply';
}

/** This node's reply. Undefined for a malformed question. */
export async function answerQuery(
  parts: QueryNeeds,
  bytes: Uint8Array,
): Promise<Uint8Array | undefined> {
  const question = decode(questions, bytes);
  if (question === undefined) return undefined;
  if (question.type === 'totals') return encode(await inTurns(localTotals(parts)));
  if (question.type === 'list') {
    const page = await localPage(parts, question.name, question.after);
    if (question.name !== '' || question.after !== undefined) return encode(page);
    return encode({ ...page, unreachable: unreachableMembers(parts).slice(0, pageRows) });
  }
  const detail = must(showAddress(parts, question.address));
  return encode({ ...detail, isOwner: detail.owner?.isSelf === true });
}

async function localPage(
  parts: QueryNeeds,
  name: string,
  after?: string,
): Promise<Replies['list']> {
  const start = after === undefined ? undefined : must(parseAddress(after));
  const read: Address[] = [];
  const found = await parts.runDirectory.listAddresses((_, prefix) => {
    const last = read.at(-1);
    // Count a single-address block only once, although this filter sees it both as a block and as an address.
    if (last && compareAddress(last, prefix) === 0) return true;
    if (read.length === pageRows || (start && compareAddress(lastAddress(prefix), start) <= 0))
      return false;
    if (prefix.length === bitsOf(prefix.family)) read.push(prefix);
    return true;
  });
  const rows: AddressReport[] = [];
  let bytes = 0;
  for (const row of found) {
    if (!matchesName(row, name)) continue;
    rows.push(row);
    bytes += Buffer.byteLength(JSON.stringify(row));
    if (bytes > pageBytes) return { rows, next: row.address };
  }
  const last = read[pageRows - 1];
  return last ? { rows, next: formatAddress(last) } : { rows };
}
