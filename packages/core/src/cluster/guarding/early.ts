/**
 * An owner asks this store to keep its register, and the proof of who kept it before is still on its way here. Example: many join
 * at once. A newcomer's register goes to the first members that it knows, and a moment later from those to four that it drew. These
 * hear of the first change by gossip, which may be slower than the owner's question. That waits for a moment, and is answered when the
 * proof comes; else the owner would ask again after a pause, and then after one twice as long. What was published before the two
 * were connected, the owner is asked for.
 */

import type { MemberId } from '../../crypto/types.ts';
import type { Change, Estate } from '../../estate/index.ts';
import type { Ask } from '../../register/index.ts';
import { askForDiff } from '../replication/index.ts';
import { sliceOf, type Turn } from '../state/index.ts';

/** Owners whose questions wait, and for how long. Milliseconds. */
const mostEarly = 64;
const patienceMs = 5_000;

type EarlyAsk = Extract<Ask<Estate, Change>, { type: 'enlist' }>;

/** Keeps the last question of an owner. */
export function letWait(turn: Turn, ask: EarlyAsk): void {
  const { state, env } = turn;
  const { early } = sliceOf(state, 'guarding');
  const before = early.get(ask.owner);
  const isWaiting = before !== undefined && env.nowMs < before.untilMs;
  // Once: an owner that asks again and again would have this node ask as often.
  if (!isWaiting) askForDiff(turn, ask.owner, true);
  early.delete(ask.owner);
  early.set(ask.owner, { ask, untilMs: isWaiting ? before.untilMs : env.nowMs + patienceMs });
  if (early.size <= mostEarly) return;
  const [oldest] = early.keys();
  if (oldest !== undefined) early.delete(oldest);
}

/** A proof about this owner's register came: what it asked before, where that waits. */
export function takeEarly({ state, env }: Turn, owner: MemberId): EarlyAsk | undefined {
  const waiting = state.early.get(owner);
  if (waiting === undefined) return undefined;
  sliceOf(state, 'guarding').early.delete(owner);
  return env.nowMs < waiting.untilMs ? waiting.ask : undefined;
}
