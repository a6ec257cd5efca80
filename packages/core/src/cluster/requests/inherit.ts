/**
 * Gets a range of a removed peer for the peer that replaces it. The block arrives in hold-down, and opens from there.
 *
 * Guarantee: the block is never in a reserve, from which another member could get it. See docs/explanation/protocol/ranges.md.
 */
import { overlaps, prefixOf } from '../../address/index.ts';
import { containing } from '../../estate/index.ts';
import { pinsOfOthers, usableEstate } from '../blocks/index.ts';
import type { Input } from '../contract/index.ts';
import { mayOpenBlocks, type Turn } from '../state/index.ts';
import { acquireBlock } from '../supply/index.ts';
import { isChangePending, queueIntent } from '../writes/index.ts';

/** Opens the block if this node has it in hold-down, and otherwise requests it from its owner. The program repeats the input. */
export function onInheritBlock(
  turn: Turn,
  { former, pool: name, prefix }: Extract<Input, { type: 'inherit' }>,
): void {
  const { state } = turn;
  const pool = state.pools.get(name);
  if (pool === undefined || !mayOpenBlocks(state) || state.isLeaving) return;
  const block = prefixOf(prefix);
  const holding = containing(usableEstate(turn, 'openNamed').holdings, name, block);
  if (holding?.use !== 'resting') return acquireBlock(turn, pool, prefix, true, false);
  // The program vouches for the former peer's host only.
  if (pinsOfOthers(turn, name, [former]).some((pin) => overlaps(pin, block))) return;
  if (isChangePending(state, 'commit', (each) => each.block === prefix)) return;
  // Both changes are queued in one step, so they share a write.
  queueIntent(turn, { kind: 'change', change: { kind: 'rested', pool: name, prefix } });
  queueIntent(turn, { kind: 'change', change: { kind: 'commit', pool: name, block: prefix } });
}
