/**
 * The report of its usage that a node sends to other members on request. All releases share this format:
 *
 * CBOR `[version, up, clock, [[pool, used, free, [[prefix, use, used, usable], ...]], ...]]`. Times are milliseconds,
 * and `use` is an index into `blockUses`.
 */
import { parseCidr, prefixOf } from '@hedgerow/core/address';
import { autoAllocatableSpans, bookPool } from '@hedgerow/core/internal/book';
import type { Pool } from '@hedgerow/core/internal/pool';
import { countSpans } from '@hedgerow/core/internal/spans';
import { decode, encode } from 'cborg';
import * as z from 'zod';
import type { BlockUse, NodeTold, PoolUse } from '../../contract/status.ts';
import { version } from '../../support/version.ts';
import type { Parts } from '../runtime/parts.ts';
import { machinePools } from '../runtime/poolKinds.ts';
import { statusOf } from './reports.ts';

/** The most blocks in a report, so that it fits into one frame. */
const maxBlocks = 1024;
const blockUses = ['reserve', 'committed', 'resting', 'closed'] as const;

const countSchema = z.int().min(0);
const summarySchema = z.tuple([
  z.string().max(32),
  countSchema,
  countSchema,
  z
    .array(
      z.tuple([
        z.string().max(63),
        countSchema,
        countSchema,
        z
          .array(
            z.tuple([
              z.string().max(49),
              countSchema.max(blockUses.length - 1),
              countSchema,
              countSchema,
            ]),
          )
          .max(maxBlocks),
      ]),
    )
    .max(256),
]);

/** A member's report, with the time of its wall clock when it answered. */
export type NodeSummary = Omit<NodeTold, 'clockAheadMs'> & { readonly wallMs: number };

/** Encodes this node's report of its version, uptime, clock and block usage for another member. */
export function encodeOwnSummary(parts: Parts, wallMs: number = Date.now()): Uint8Array {
  return encodeSummary({ ...ownSummary(parts), wallMs });
}

/** Encodes a report. If there are too many blocks, those in reserve are omitted first. */
export function encodeSummary({
  version: agentVersion,
  upMs: uptimeMs,
  wallMs,
  pools,
}: NodeSummary): Uint8Array {
  const all = pools.flatMap(({ blocks }) => blocks);
  const isReserve = ({ use }: BlockUse): boolean => use === 'reserve';
  const byPriority = [...all.filter((each) => !isReserve(each)), ...all.filter(isReserve)];
  const included = new Set(byPriority.slice(0, maxBlocks));
  const encoded = pools.map(({ pool, used, free, blocks }) => {
    const rows = blocks
      .filter((block) => included.has(block))
      .map(({ prefix, use, closed = false, used: usedCount, usable }) => {
        return [prefix, blockUses.indexOf(closed ? 'closed' : use), usedCount, usable];
      });
    return [pool, used, free, rows];
  });
  return encode([agentVersion, uptimeMs, wallMs, encoded]);
}

/** Builds this node's report of its version, uptime and block usage. */
export function ownSummary(parts: Parts): Omit<NodeTold, 'clockAheadMs'> {
  const { upMs: uptimeMs, pools } = statusOf(parts, new Set());
  return {
    version,
    upMs: uptimeMs,
    pools: pools.map(({ name, free, holdings }): PoolUse => {
      const pool = machinePools(parts).find((each) => each.name === name);
      const blocks = holdings.map(
        ({ version: _, size, usable, ...block }): BlockUse => ({
          ...block,
          usable: usable ?? countUsable(pool, block.prefix, size),
        }),
      );
      const used = blocks.reduce((sum, block) => sum + block.used, 0);
      return { pool: name, used, free: free.committed, blocks };
    }),
  };
}

/**
 * Counts the addresses of a holding that may be allocated automatically, given the pool's ranges, its static area and
 * whether it is disabled.
 */
function countUsable(pool: Pool | undefined, prefix: string, size: number): number {
  if (pool === undefined || (pool.range ?? pool.static ?? pool.disabled) === undefined) return size;
  return Math.min(size, Number(countSpans(autoAllocatableSpans(bookPool(pool), prefixOf(prefix)))));
}

/** Decodes a member's report. Undefined if it is malformed. */
export function decodeSummary(bytes: Uint8Array): NodeSummary | undefined {
  const answer = decodeAnswer(summarySchema, bytes);
  if (answer === undefined) return undefined;
  const [agentVersion, uptimeMs, wallMs, pools] = answer;
  return { version: agentVersion, upMs: uptimeMs, wallMs, pools: pools.map(decodePoolUse) };
}

function decodePoolUse([pool, used, free, rows]: z.infer<
  typeof summarySchema
>[3][number]): PoolUse {
  const blocks = rows.flatMap(([prefix, at, usedCount, usable]): BlockUse[] => {
    const use = blockUses[at];
    if (use === undefined || !parseCidr(prefix).ok) return [];
    const block = { prefix, used: usedCount, usable };
    return [use === 'closed' ? { ...block, use: 'committed', closed: true } : { ...block, use }];
  });
  return { pool, used, free, blocks };
}

/** Decodes a member's CBOR answer. Returns undefined if it is malformed. */
export function decodeAnswer<T>(schema: z.ZodType<T>, bytes: Uint8Array): T | undefined {
  try {
    return schema.parse(decode(bytes, { strict: true }));
  } catch {
    return undefined;
  }
}
