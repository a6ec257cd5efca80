/** The questions that members ask each other about addresses, as JSON. Replies are untrusted: a schema bounds every field. */
import { must } from '@hedgerow/core';
import {
  type Address,
  bitsOf,
  type Cidr,
  compareAddress,
  contains,
  formatAddress,
  lastAddress,
  parseAddress,
  parseCidr,
  prefixOf,
} from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import * as z from 'zod';
import type { AddressDetail, AddressReport } from '../../contract/addresses.ts';
import type { MissingMember } from '../../contract/clusterView.ts';
import { matchesName } from '../../support/addresses.ts';
import { nextTurn, runInTurns } from '../../support/turns.ts';
import type { Parts } from '../runtime/parts.ts';
import { isUnconnectedByDesign, unreachableMembers } from '../status/peers.ts';
import { showAddress } from './addressViews.ts';
import type { Counts } from './localTotals.ts';

/** The parts that asking and answering a query use. */
export type QueryParts = Pick<
  Parts,
  'blocks' | 'env' | 'audience' | 'options' | 'features' | 'shell' | 'transport'
>;

/** A reply reads at most `maxPageRows` allocations, and cuts strings at `maxTextLength` characters. */
const [maxPageRows, maxPageBytes, maxTextLength] = [500, 200_000, 512];

/** These limits keep the reply to `live` within one frame. */
const [maxLiveRows, maxNamespaceLength] = [1000, 150];

/** This ends the listing of a member that never sends a last page. */
export const maxPages = 500;

type AddressQuery =
  | { type: 'show'; address: string }
  | { type: 'list'; name: string; after?: string | undefined }
  | { type: 'live'; prefixes: readonly Cidr[] }
  | { type: 'totals' };

/** The reply to each type of question. */
export interface RepliesByQuery {
  show: Omit<AddressDetail, 'address' | 'owner'> & { isOwner: boolean };
  list: { rows: readonly AddressReport[]; next?: string; unreachable?: readonly MemberId[] };
  /** `unseen` says why the member may have more than `rows`. */
  live: {
    rows: readonly { address: string; namespace: string; isAllocated: boolean }[];
    unseen?: string;
  };
  totals: readonly (Counts & { pool: string })[];
}

const textSchema = z.string().max(maxTextLength);
const addressSchema = textSchema.refine((each) => {
  const parsed = parseAddress(each);
  return parsed.ok && formatAddress(parsed.value) === each;
});
const cidrSchema = textSchema.refine((each) => parseCidr(each).ok);
const optionalMsSchema = z.number().min(0).exactOptional();
const countSchema = z
  .string()
  .regex(/^\d{1,39}$/)
  .transform(BigInt);
const flagSchema = z.literal(true).exactOptional();
const optionalText = textSchema.exactOptional();
const holderSchema = z.object({
  network: textSchema,
  container: textSchema,
  interface: textSchema,
  pod: optionalText,
  durable: flagSchema,
});

const querySchema: z.ZodType<AddressQuery> = z.union([
  z.object({ type: z.literal('show'), address: addressSchema }),
  z.object({ type: z.literal('list'), name: textSchema, after: addressSchema.optional() }),
  z.object({ type: z.literal('live'), prefixes: z.array(cidrSchema) }),
  z.object({ type: z.literal('totals') }),
]);

const netnsStateSchema = z.enum(['present', 'gone', 'unknown']);
const unusedCountFields = {
  kept: countSchema,
  cooldown: countSchema,
  heldDown: countSchema,
  withheld: countSchema,
  free: countSchema,
};
const replySchemas: { [Type in keyof RepliesByQuery]: z.ZodType<RepliesByQuery[Type]> } = {
  show: z.object({
    isOwner: z.boolean(),
    holder: holderSchema
      .extend({
        claim: textSchema,
        since: optionalText,
        netns: optionalText,
        netnsState: netnsStateSchema,
      })
      .exactOptional(),
    reserved: optionalText,
    restLeftMs: optionalMsSchema,
    keptLeftMs: optionalMsSchema,
    holdDownLeftMs: optionalMsSchema,
    holdDownExtended: flagSchema,
    holdDownPinned: flagSchema,
  }),
  list: z.object({
    rows: boundedList(
      holderSchema.extend({ address: addressSchema, pool: textSchema, block: textSchema }),
    ),
    next: addressSchema.exactOptional(),
    unreachable: boundedList(textSchema).exactOptional(),
  }),
  live: z.object({
    rows: boundedList(
      z.object({ address: addressSchema, namespace: textSchema, isAllocated: z.boolean() }),
      maxLiveRows,
    ),
    unseen: optionalText,
  }),
  totals: boundedList(
    z.object({
      pool: textSchema,
      inUse: countSchema,
      disallowed: countSchema,
      ...unusedCountFields,
    }),
  ),
};

/**
 * Returns the schema of a list with at most `maxItems` items. The schema checks the length first, because validating a long
 * list of malformed items would stall the agent.
 */
export function boundedList<T>(item: z.ZodType<T>, maxItems: number = maxPageRows): z.ZodType<T[]> {
  return z.custom((list) => Array.isArray(list) && list.length <= maxItems).pipe(z.array(item));
}

function encode(value: unknown): Uint8Array {
  const truncateStrings = (_: string, each: unknown): unknown =>
    typeof each === 'string' || typeof each === 'bigint' ? `${each}`.slice(0, maxTextLength) : each;
  return Buffer.from(JSON.stringify(value, truncateStrings));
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
export function isMemberQueryable(parts: QueryParts, member: MemberId): boolean {
  if (parts.shell.state.peers.get(member)?.connected || isUnconnectedByDesign(parts, member))
    return true;
  return parts.transport.dials().some((dial) => dial.member === member && dial.failures === 0);
}

/** The reply of a member, which may be this node, or why there is none. */
export async function queryMember<Type extends keyof RepliesByQuery>(
  parts: QueryParts,
  member: MemberId,
  question: AddressQuery & { type: Type },
): Promise<RepliesByQuery[Type] | MissingMember['reason']> {
  const self = parts.shell.state.member;
  if (member !== self && !isMemberQueryable(parts, member)) return 'unreachable';
  const bytes = encode(question);
  const reply = await (member === self
    ? answerQuery(parts, bytes)
    : parts.transport.query(member, bytes));
  if (typeof reply === 'string') return reply;
  await nextTurn();
  return (
    decode<RepliesByQuery[Type]>(replySchemas[question.type as Type], reply) ?? 'invalid-reply'
  );
}

/** This node's reply. Undefined for a malformed question. */
export async function answerQuery(
  parts: QueryParts,
  bytes: Uint8Array,
): Promise<Uint8Array | undefined> {
  const question = decode(querySchema, bytes);
  if (question === undefined) return undefined;
  if (question.type === 'totals')
    return encode(await runInTurns(parts.blocks.allocations.totals()));
  if (question.type === 'live') return encode(await localLiveAddresses(parts, question.prefixes));
  if (question.type === 'list') {
    const page = await localAddressPage(parts, question.name, question.after);
    if (question.name !== '' || question.after !== undefined) return encode(page);
    return encode({ ...page, unreachable: unreachableMembers(parts).slice(0, maxPageRows) });
  }
  const detail = must(showAddress(parts, question.address));
  return encode({ ...detail, isOwner: detail.owner?.isSelf === true });
}

async function localLiveAddresses(
  parts: QueryParts,
  prefixes: readonly Cidr[],
): Promise<RepliesByQuery['live']> {
  const { allocations } = parts.blocks;
  if (allocations.machine === undefined) return { rows: [] };
  const scan = await allocations.machine.scan();
  const wanted = prefixes.map(prefixOf);
  const found = scan.addresses.filter(({ address }) =>
    wanted.some((each) => contains(each, address)),
  );
  const local = found.length === 0 ? [] : await allocations.list();
  const allocated = new Set(local.map(({ address }) => address));
  const rows = found
    .map(({ text, namespace }) => ({
      address: text,
      namespace: namespace.slice(-maxNamespaceLength),
      isAllocated: allocated.has(text),
    }))
    .sort((a, b) => Number(a.isAllocated) - Number(b.isAllocated))
    .slice(0, maxLiveRows);
  const unseen =
    found.length > maxLiveRows ? `it has more than ${maxLiveRows} of them` : scan.unseen;
  return { rows, ...(unseen && { unseen }) };
}

async function localAddressPage(
  parts: QueryParts,
  name: string,
  after?: string,
): Promise<RepliesByQuery['list']> {
  const start = after === undefined ? undefined : must(parseAddress(after));
  const scannedAddresses: Address[] = [];
  const allocations = await parts.blocks.allocations.list((_, prefix) => {
    const last = scannedAddresses.at(-1);
    // Count a single-address block only once, although this filter sees it both as a block and as an address.
    if (last && compareAddress(last, prefix) === 0) return true;
    if (
      scannedAddresses.length === maxPageRows ||
      (start && compareAddress(lastAddress(prefix), start) <= 0)
    )
      return false;
    if (prefix.length === bitsOf(prefix.family)) scannedAddresses.push(prefix);
    return true;
  });
  const rows: AddressReport[] = [];
  let bytes = 0;
  for (const row of allocations) {
    if (!matchesName(row, name)) continue;
    rows.push(row);
    bytes += Buffer.byteLength(JSON.stringify(row));
    if (bytes > maxPageBytes) return { rows, next: row.address };
  }
  const last = scannedAddresses[maxPageRows - 1];
  return last ? { rows, next: formatAddress(last) } : { rows };
}
