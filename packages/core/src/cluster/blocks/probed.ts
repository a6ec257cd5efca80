/**
 * The probe before a hold-down ends. The shell sends the packets, and reports who answered.
 *
 * Guarantee: a block with an address that answered stays in hold-down in the register, so no node opens it, also after a restart.
 */
import {
  enclosingPrefix,
  formatPrefix,
  parseAddress,
  prefixOf,
  subtract,
} from '../../address/index.ts';
import type { Holding } from '../../estate/index.ts';
import type { Input } from '../contract/index.ts';
import { blockKey, estateOf, type NodeState, sliceOf, type Turn } from '../state/index.ts';
import { intend } from '../writes/index.ts';
import { needsProbe } from './rests.ts';

/** A prefix whose silent parts are more than this stays in hold-down as a whole, so that the register stays small. */
const mostParts = 64;

/** The holdings whose time is over and that wait for a probe, longest first. */
export function overdueHoldDowns(state: NodeState, nowMs: number): readonly Holding[] {
  if (!state.booted || state.quarantined) return [];
  const endMs = ({ pool, prefix }: Holding): number =>
    state.rests.get(blockKey(pool, prefix)) ?? Number.POSITIVE_INFINITY;
  return estateOf(state)
    .holdings.filter((holding) => holding.use === 'resting' && endMs(holding) <= nowMs)
    .filter((holding) => needsProbe(state, holding))
    .sort((one, other) => endMs(one) - endMs(other));
}

/** Releases the blocks that were silent. The others are probed again after a heartbeat. */
export function onProbed(turn: Turn, result: Extract<Input, { type: 'probed' }>): void {
  const { state, env } = turn;
  const { pool, prefix, answered, failure } = result;
  const key = blockKey(pool, prefix);
  const blockLength = state.pools.get(pool)?.blockLength;
  // The hold-down may have been extended during the probe.
  const isOver = (state.rests.get(key) ?? Number.POSITIVE_INFINITY) <= env.nowMs;
  if (!isOver || blockLength === undefined || state.quarantined) return;
  const own = sliceOf(state, 'blocks');
  own.rests.set(key, env.nowMs + state.tuning.heartbeatMs);
  if (answered.length > 0) own.extended.set(key, { cause: 'answers', addresses: answered });
  else if (failure !== undefined) own.extended.set(key, { cause: 'probe-failed', detail: failure });
  else own.extended.delete(key);
  if (failure !== undefined) return;
  const live = answered.flatMap((text) => {
    const address = parseAddress(text);
    return address.ok ? [enclosingPrefix(address.value, blockLength)] : [];
  });
  const silent = subtract(prefixOf(prefix), live).map(formatPrefix);
  if (silent.length > mostParts) return;
  for (const part of silent)
    intend(turn, { kind: 'change', change: { kind: 'rested', pool, prefix: part } });
}
