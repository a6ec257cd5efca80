/**
 * Keeps each block's count of usable addresses in step with exclusions. A container keeps an address that becomes
 * excluded.
 */
import { prefixOf } from '../../address/index.ts';
import { bookPool, usableCount } from '../../book/index.ts';
import type { Input } from '../contract/index.ts';
import { sliceOf, type Turn, unusablePrefixes } from '../state/index.ts';
import { closeBlock } from './close.ts';
import { setHeldAddresses } from './held.ts';

/** Records which addresses of a pool other machines use, so that they no longer count as free. */
export function onWithheldAddresses(
  turn: Turn,
  { pool, prefixes, held = [] }: Extract<Input, { type: 'withheld' }>,
): void {
  const withheld = new Map(turn.state.withheld);
  if (prefixes.length === 0) withheld.delete(pool);
  else withheld.set(pool, prefixes.map(prefixOf));
  sliceOf(turn.state, 'blocks').withheld = withheld;
  setHeldAddresses(turn, pool, held);
  recountUsableAddresses(turn);
}

/**
 * Recounts each block's usable addresses, after exclusions or gateways changed. Closes the blocks of a pool that no
 * longer exists, which happens if a Byzantine member added two overlapping pools.
 */
export function recountUsableAddresses(turn: Turn): void {
  const { state } = turn;
  for (const block of sliceOf(state, 'blocks').blocks.values()) {
    const pool = state.pools.get(block.pool);
    // Skip a block that was found at startup. It counts as having no addresses until it is checked against the
    // register.
    if (block.phase === 'found') continue;
    if (pool === undefined) {
      closeBlock(turn, 'doubt', block.pool, block.prefix);
      continue;
    }
    block.usable = usableCount(
      bookPool(pool),
      prefixOf(block.prefix),
      unusablePrefixes(state, pool.name),
    );
  }
}
