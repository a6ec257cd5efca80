/** What this node knows of the addresses in one block. */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  addressAt,
  covers,
  formatAddress,
  formatPrefix,
  type Prefix,
  parsePrefix,
  prefixOf,
  sizeNumber,
} from '@hedgerow/core/address';
import { bookPool, explainReserved, reservedReason } from '@hedgerow/core/book';
import { blockState, restLeft } from '@hedgerow/core/claims';
import type { BlockAddress, BlockReport } from '../../contract/addresses.ts';
import { nodeFiles } from '../../rundir/index.ts';
import { placeOf, restMsOf } from '../runtime/assemble.ts';
import type { Parts } from '../runtime/parts.ts';

type Holders = ReadonlyMap<string, NonNullable<BlockAddress['holder']>>;

function holdersOf({ runDirectory }: Parts, block: Prefix): Holders {
  const held = runDirectory.addresses((_, prefix) => covers(block, prefix));
  return new Map(held.map(({ address, pool: _, block: __, ...holder }) => [address, holder]));
}

/** Refusals: `block` when no pool has a block of this prefix. */
export function showBlock(parts: Parts, text: string): Result<BlockReport> {
  const parsed = parsePrefix(text);
  if (!parsed.ok) return refuse('block', parsed.error.message);
  const prefix = parsed.value;
  const pool = parts.pools.find((each) => covers(prefixOf(each.prefix), prefix));
  if (pool === undefined || pool.blockLength !== prefix.length) {
    const blocks = parts.pools.map((each) => `/${each.blockLength} in ${each.prefix}`);
    return refuse('block', `${text} is not a block of any pool. Blocks are ${blocks.join(', ')}.`);
  }
  const block = formatPrefix(prefix);
  const place = placeOf(parts);
  const isHere = blockState(nodeFiles, place, pool.name, prefix) !== 'absent';
  if (!isHere) return ok({ pool: pool.name, block, addresses: [] });
  const held = holdersOf(parts, prefix);
  const book = bookPool(pool);
  const rest = { name: pool.name, restMs: restMsOf(parts.options, pool) };
  const addresses = Array.from({ length: sizeNumber(prefix) }, (_, at) => addressAt(prefix, at));
  const known = addresses.flatMap((each): readonly BlockAddress[] => {
    if (each === undefined) return [];
    const address = formatAddress(each);
    const holder = held.get(address);
    if (holder !== undefined) return [{ address, state: 'used', holder }];
    const reason = reservedReason(book, prefix, each);
    if (reason !== undefined)
      return [{ address, state: 'reserved', reason: explainReserved(book, prefix, reason) }];
    const isResting = restLeft(nodeFiles, place, rest, each, Date.now()) > 0;
    return isResting ? [{ address, state: 'resting' }] : [];
  });
  return ok({ pool: pool.name, block, addresses: known });
}
