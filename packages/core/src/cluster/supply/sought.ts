/**
 * Blocks of requested addresses: this node opens one that it has in reserve, and asks for one that another node has. Example: a
 * container with an address of its own moves to this machine.
 */
import { formatPrefix, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { blockOf, bookPool } from '../../book/index.ts';
import { type Estate, reservedBlock } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import { estateFor } from '../blocks/index.ts';
import { mostHoldings } from '../contract/index.ts';
import { askForThis } from '../exchange/index.ts';
import { blockKey, estateOf, type Intent, mayOpen, sliceOf, type Turn } from '../state/index.ts';
import { intend, isOnItsWay } from '../writes/index.ts';

/** Whoever waits says so once a second: what comes later than this comes for nobody. Milliseconds. */
const soughtMs = 2_000;

/**
 * An estate of more pieces than this opens no more blocks for requested addresses: each leaves a piece on every level between itself and the
 * pool, some fifty of a /64. With a third more it would take no grants, and with some ten thousand its guardians refuse all.
 */
const mostPieces = (mostHoldings * 3) / 4;

/** True where another block for a requested address might leave too many pieces. */
export function isCrumbled(estate: Estate, { prefix, blockLength }: Pool): boolean {
  return estate.holdings.length + blockLength - prefixOf(prefix).length > mostPieces;
}

/** Gets the block of this address. `isRequested`: a container waits for that very address. */
export function seek(turn: Turn, pool: Pool, requested: Cidr, isRequested = false): void {
  const { state, env } = turn;
  if (!mayOpen(state) || state.isLeaving || isCrumbled(estateOf(state), pool)) return;
  if (pool.disabled === true) return;
  const block = formatPrefix(blockOf(bookPool(pool), prefixOf(requested)));
  if (openThis(turn, pool, block) || state.quarantined) return;
  sliceOf(state, 'supply').sought.set(blockKey(pool.name, block), { pool, block, atMs: env.nowMs });
  askForThis(turn, pool, block, isRequested, isRequested);
}

/** Opens those that have come. Called in every step. */
export function soughtDue(turn: Turn): void {
  const { sought } = sliceOf(turn.state, 'supply');
  if (!mayOpen(turn.state) || turn.state.isLeaving) return sought.clear();
  for (const [key, { pool, block, atMs }] of sought) {
    if (openThis(turn, pool, block) || turn.env.nowMs - atMs >= soughtMs) sought.delete(key);
  }
}

/** True where the block is opened now. */
function openThis(turn: Turn, pool: Pool, block: Cidr): boolean {
  const { state } = turn;
  const usable = estateFor(turn, 'openNamed');
  if (reservedBlock(usable, pool, prefixOf(block)) === undefined) return false;
  // After a reboot many containers may ask at once, each for the address that it had: one write opens all these blocks.
  const isAsked = (intent: Intent): boolean =>
    intent.kind === 'change' &&
    intent.change.kind === 'commit' &&
    intent.change.pool === pool.name &&
    intent.change.block === block;
  if (!isOnItsWay(state, isAsked))
    intend(turn, { kind: 'change', change: { kind: 'commit', pool: pool.name, block } });
  return true;
}
