/**
 * Blocks with an address that is live on this host without a claim.
 *
 * Guarantee: such a block is neither closed as spare nor granted. One in reserve is committed, because guardians reclaim the reserve
 * of a silent node.
 */
import { formatPrefix, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { blockOf, bookPool } from '../../book/index.ts';
import { blockKey, type State, sliceOf, type Turn } from '../state/index.ts';

/** Replaces the held addresses of one pool. */
export function noteHeld({ state }: Turn, name: string, addresses: readonly Cidr[]): void {
  const held = new Map([...state.held].filter(([, { pool }]) => pool !== name));
  const pool = state.pools.get(name);
  for (const address of addresses) {
    const prefix = pool && formatPrefix(blockOf(bookPool(pool), prefixOf(address)));
    if (prefix !== undefined) held.set(blockKey(name, prefix), { pool: name, prefix });
  }
  sliceOf(state, 'blocks').held = held;
}

/** True for a block with a held address. */
export function isHeld({ held }: State, pool: string, prefix: Cidr): boolean {
  return held.has(blockKey(pool, prefix));
}
