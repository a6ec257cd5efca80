/**
 * Blocks with an address that is live on this host without a claim.
 *
 * Guarantee: such a block is neither closed as spare nor granted. One in reserve is committed, because guardians
 * reclaim the reserve of a silent node.
 */
import { formatPrefix, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { blockOf, bookPool } from '../../book/index.ts';
import { containing, reservedBlock } from '../../estate/index.ts';
import { maxHoldings } from '../contract/index.ts';
import { blockKey, estateOf, mayOpenBlocks, sliceOf, type Turn } from '../state/index.ts';
import { isChangePending, queueIntent } from '../writes/index.ts';
import { usableEstate } from './usableEstate.ts';

/** Replaces the list of a pool's addresses that are live on this host without a claim. */
export function setHeldAddresses({ state }: Turn, name: string, addresses: readonly Cidr[]): void {
  const held = new Map([...state.held].filter(([, { pool }]) => pool !== name));
  const pool = state.pools.get(name);
  for (const address of addresses) {
    const prefix = pool && formatPrefix(blockOf(bookPool(pool), prefixOf(address)));
    if (prefix !== undefined) held.set(blockKey(name, prefix), { pool: name, prefix });
  }
  sliceOf(state, 'blocks').held = held;
}

/**
 * Once the estate has more holdings than this, the node stops opening blocks for held addresses, because each one
 * splits the reserve further. Such blocks then stay in reserve, but the node still does not grant them.
 */
const maxHoldingsForHeldBlocks = maxHoldings / 2;

/**
 * Commits the reserve blocks that have held addresses. It commits one block at a time, so that it can check the
 * estate's size limit before each commit.
 */
export function commitHeldBlocks(turn: Turn): void {
  const { state, env } = turn;
  if (state.held.size === 0) return;
  const estate = estateOf(state);
  if (
    !mayOpenBlocks(state) ||
    state.isLeaving ||
    estate.sealed ||
    estate.holdings.length > maxHoldingsForHeldBlocks
  )
    return;
  if (isChangePending(state, 'commit')) return;
  for (const [key, { pool: name, prefix: block }] of state.held) {
    const pool = state.pools.get(name);
    if (pool === undefined || containing(estate.holdings, name, prefixOf(block))?.use !== 'reserve')
      continue;
    // Ignore this block's own entry in the run directory, which an earlier member on this machine may have left. Such a
    // block stays closed when it is committed, so the commit is safe.
    const blocks = new Map([...state.blocks].filter(([other]) => other !== key));
    const usable = usableEstate({ state: { ...state, blocks }, env }, 'own');
    if (reservedBlock(usable, pool, prefixOf(block)) === undefined) continue;
    queueIntent(turn, { kind: 'change', change: { kind: 'commit', pool: name, block } });
    return;
  }
}
