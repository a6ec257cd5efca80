/** Commits the reserve in which addresses are held: see `held.ts`. */
import { prefixOf } from '../../address/index.ts';
import { containing, reservedBlock } from '../../estate/index.ts';
import { mostHoldings } from '../contract/index.ts';
import { estateOf, mayOpen, type Turn } from '../state/index.ts';
import { intend, isOnItsWay } from '../writes/index.ts';
import { estateFor } from './estateFor.ts';

/** Each block splits the reserve around it. Beyond this many holdings, further blocks stay in reserve and are only not granted. */
const mostPieces = mostHoldings / 2;

/** Queues one commit at a time, so that the estate is measured after each. */
export function heldDue(turn: Turn): void {
  const { state, env } = turn;
  if (state.held.size === 0) return;
  const estate = estateOf(state);
  if (!mayOpen(state) || state.isLeaving || estate.sealed || estate.holdings.length > mostPieces)
    return;
  if (isOnItsWay(state, (each) => each.kind === 'change' && each.change.kind === 'commit')) return;
  for (const [key, { pool: name, prefix: block }] of state.held) {
    const pool = state.pools.get(name);
    if (pool === undefined || containing(estate.holdings, name, prefixOf(block))?.use !== 'reserve')
      continue;
    // The same block of an earlier member of this machine stays closed when it is committed, so it is no obstacle.
    const blocks = new Map([...state.blocks].filter(([other]) => other !== key));
    const usable = estateFor({ state: { ...state, blocks }, env }, 'own');
    if (reservedBlock(usable, pool, prefixOf(block)) === undefined) continue;
    intend(turn, { kind: 'change', change: { kind: 'commit', pool: name, block } });
    return;
  }
}
