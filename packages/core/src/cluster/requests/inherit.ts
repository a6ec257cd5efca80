/**
 * Gets a range of a removed peer for the peer that replaces it. The block arrives in hold-down, and opens from there.
 *
 * Guarantee: the block is never in a reserve, from which another member could get it. See docs/explanation/protocol/ranges.md.
 */
import { overlaps, prefixOf } from '../../address/index.ts';
import { containing } from '../../estate/index.ts';
import { signReplaced } from '../../membership/pins.ts';
import { pinsOfOthers, usableEstate } from '../blocks/index.ts';
import type { Input } from '../contract/index.ts';
import { requestSpecificBlock } from '../exchange/index.ts';
import { signForgetOrder } from '../recovery/index.ts';
import { mayOpenBlocks, type Turn } from '../state/index.ts';
import { publishDoubt } from '../supply/index.ts';
import { isChangePending, queueIntent } from '../writes/index.ts';

/**
 * Opens the block if this node has it, and otherwise requests it from its owner. The program repeats the input. The block is
 * in use already, so the pool's properties do not apply.
 */
export function onInheritBlock(
  turn: Turn,
  { former, pool: name, prefix }: Extract<Input, { type: 'inherit' }>,
): void {
  const { state } = turn;
  const pool = state.pools.get(name);
  if (pool === undefined || !mayOpenBlocks(state) || state.isLeaving) return;
  const block = prefixOf(prefix);
  const holding = containing(usableEstate(turn, 'own').holdings, name, block);
  if (holding === undefined) return requestSpecificBlock(turn, pool, prefix, false, true);
  if (holding.use === 'committed') return;
  // The program vouches for the former peer's host only.
  if (pinsOfOthers(turn, name, [former]).some((pin) => overlaps(pin, block))) return;
  if (isChangePending(state, 'commit', (each) => each.block === prefix)) return;
  // Both changes are queued in one step, so they share a write.
  if (holding.use === 'resting')
    queueIntent(turn, { kind: 'change', change: { kind: 'rested', pool: name, prefix } });
  queueIntent(turn, { kind: 'change', change: { kind: 'commit', pool: name, block: prefix } });
}

/** Stops the hold-down timers of all members, because the former peer may have had ranges that no member knows. */
export function onDoubtPins(turn: Turn, { former }: Extract<Input, { type: 'doubtPins' }>): void {
  if (mayOpenBlocks(turn.state)) publishDoubt(turn, former);
}

/** Ends the former peer's pins. Unlike `forget --now`, it leaves the rest of its space in hold-down. */
export function onEndKnownPins(
  turn: Turn,
  { former, order = signForgetOrder(turn, former) }: Extract<Input, { type: 'endKnownPins' }>,
): void {
  const { state, env } = turn;
  if (!mayOpenBlocks(state)) return;
  const confirmation = signReplaced(env.signer, state.network, former, order);
  queueIntent(turn, { kind: 'publish', entries: [confirmation] });
}
