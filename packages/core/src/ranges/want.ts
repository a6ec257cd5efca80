/** Checks what a program requests against the pools, and says in which pools or blocks a request may look. */
import { covers, formatPrefix, overlaps, parsePrefix, prefixOf } from '../address/index.ts';
import { bookPool } from '../book/index.ts';
import type { Piece } from '../cluster/contract/index.ts';
import { chainPools } from '../pool/fallbacks.ts';
import type { Pool } from '../pool/types.ts';
import { servesZone } from '../pool/zones.ts';
import { ok, type Result, refuse } from '../result.ts';
import { spanOf, withoutSpans } from '../spans/spans.ts';
import type { RangeWant } from './request.ts';

/**
 * One range in each pool. With `areNamed`, each pool must give one. Otherwise the request skips those that do not serve
 * this peer, and those that are full while another of their family has room. It then uses a pool that is not among
 * `foundingPools` only as a fallback. Codes: `no-space`, `outside`.
 */
export function wantOfPools(
  pools: readonly Pool[],
  zone: string,
  areNamed: boolean,
  foundingPools: readonly Pool[] = pools,
): Result<RangeWant> {
  const served = pools.filter((pool) => checkServed(pool, zone).ok);
  const skipped = pools.find((pool) => !served.includes(pool));
  const skippedCheck = skipped === undefined ? ok(undefined) : checkServed(skipped, zone);
  if (!skippedCheck.ok && (areNamed || served.length === 0)) return skippedCheck;
  return ok({
    chains: chainPools(served, areNamed ? served : foundingPools),
    skipsFull: !areNamed,
  });
}

/** Exactly these ranges. Codes: `bad-request`, `outside`, `reserved`, `no-space`. */
export function wantOfPrefixes(
  pools: readonly Pool[],
  zone: string,
  texts: readonly string[],
): Result<RangeWant> {
  const blocks = new Map<string, Piece>();
  for (const text of texts) {
    const block = findBlock(pools, zone, text);
    if (!block.ok) return block;
    blocks.set(block.value.prefix, block.value);
  }
  return ok({ blocks: [...blocks.values()] });
}

function findBlock(pools: readonly Pool[], zone: string, text: string): Result<Piece> {
  const parsed = parsePrefix(text);
  if (!parsed.ok) return refuse('bad-request', parsed.error.message);
  const prefix = formatPrefix(parsed.value);
  const pool = pools.find((each) => covers(prefixOf(each.prefix), parsed.value));
  if (pool === undefined)
    return refuse(
      'outside',
      `${prefix} is in none of these pools: ${pools.map((each) => each.prefix).join(', ')}. Add a pool for it with setPool().`,
    );
  if (parsed.value.length !== pool.blockLength)
    return refuse(
      'outside',
      `${prefix} is not a range of pool ${pool.name}, whose ranges all have the length /${pool.blockLength}. Request a /${pool.blockLength}, or use a pool with block=${parsed.value.length}.`,
    );
  const servedCheck = checkServed(pool, zone);
  if (!servedCheck.ok) return servedCheck;
  const { excluded = [], ranges, statics = [] } = bookPool(pool);
  if (excluded.some((each) => overlaps(each, parsed.value)))
    return refuse(
      'reserved',
      `${prefix} overlaps an \`exclude\` area of pool ${pool.name}. To keep a subnet for the peer that requests it, list it as \`static\` instead.`,
    );
  if (ranges && withoutSpans([spanOf(parsed.value)], [...ranges, ...statics]).length > 0)
    return refuse(
      'reserved',
      `${prefix} is not wholly within the \`range\` or \`static\` areas of pool ${pool.name}. Call setPool('${pool.name}=${pool.prefix},static+=${prefix}').`,
    );
  return ok({ pool: pool.name, prefix });
}

function checkServed(pool: Pool, zone: string): Result<void> {
  if (pool.disabled)
    return refuse('no-space', `Pool ${pool.name} is disabled. Request a range of another pool.`);
  if (servesZone(pool, zone)) return ok(undefined);
  return refuse(
    'outside',
    `Pool ${pool.name} does not serve this peer's zone. Open it with one of these as \`zone\`: ${pool.zone?.join(', ')}.`,
  );
}
