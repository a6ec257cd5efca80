/** What it means for blocks that a pool excludes some of its addresses. Who has one of them keeps it. */
import { prefixOf } from '../../address/index.ts';
import { bookPool, usableCount } from '../../book/index.ts';
import type { Input } from '../contract/index.ts';
import { sliceOf, type Turn, unusableIn } from '../state/index.ts';
import { noteHeld } from './held.ts';
import { shut } from './shut.ts';

/** Records which addresses of a pool other machines use, so that they no longer count as free. */
export function onWithheld(
  turn: Turn,
  { pool, prefixes, held = [] }: Extract<Input, { type: 'withheld' }>,
): void {
  const withheld = new Map(turn.state.withheld);
  if (prefixes.length === 0) withheld.delete(pool);
  else withheld.set(pool, prefixes.map(prefixOf));
  sliceOf(turn.state, 'blocks').withheld = withheld;
  noteHeld(turn, pool, held);
  recount(turn);
}

/**
 * Counts anew what containers may have in each block: pools exclude other addresses now, or have another gateway. A pool that lost
 * its addresses to another one, because whoever added the two lied, gives out nothing more.
 */
export function recount(turn: Turn): void {
  const { state } = turn;
  for (const block of sliceOf(state, 'blocks').blocks.values()) {
    const pool = state.pools.get(block.pool);
    // One that was found is not judged yet, and offers nothing.
    if (block.phase === 'found') continue;
    if (pool === undefined) {
      shut(turn, 'doubt', block.pool, block.prefix);
      continue;
    }
    block.usable = usableCount(
      bookPool(pool),
      prefixOf(block.prefix),
      unusableIn(state, pool.name),
    );
  }
}
