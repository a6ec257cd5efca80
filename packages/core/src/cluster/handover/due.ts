/** The inputs, messages and timers of handovers. A node that has never taken part in one has no state for them. */
import type { MemberId } from '../../crypto/types.ts';
import { waiting } from '../../diagnostics/index.ts';
import type { Input, Waiting } from '../contract/index.ts';
import { estateOf, type NodeState, type State, type Turn } from '../state/index.ts';
import { type HandoverMessage, handoversOf, handoverTimeoutMs, isSound, keyOf } from './common.ts';
import { earmarkedHoldings, holderDue, onLent, onReleased, onRequest, settle } from './holder.ts';
import {
  onEarmarked,
  onRefused,
  onReturned,
  onStillBorrowed,
  onVmWaiting,
  targetDue,
} from './target.ts';

/** Passes another node's handover message to the handler for its kind. */
export function onHandover(turn: Turn, from: MemberId, message: HandoverMessage): void {
  const { step } = message;
  if (step.kind === 'request') onRequest(turn, from, message, step.vm);
  else if (step.kind === 'refused') onRefused(turn, message, step.reason);
  else if (step.kind !== 'released') onEarmarked(turn, from, message);
  else if (isSound(turn.state)) onReleased(turn, from, message);
}

/** Advances this node's handovers. It runs in every reducer step, after the other modules have handled the input. */
export function handoversDue(turn: Turn, input: Input): void {
  const { state, env } = turn;
  if (input.type === 'wanted' && input.vm !== undefined && input.requested !== undefined)
    onVmWaiting(turn, { pool: input.pool, prefix: input.requested }, input.vm);
  for (const { pool, prefix, isBorrowed } of (input.type === 'start' && input.found) || []) {
    const loan = { pool, prefix, checkAtMs: env.nowMs + handoverTimeoutMs };
    if (isBorrowed) handoversOf(state).loans.set(keyOf(loan), loan);
  }
  if (state.handovers === undefined && earmarkedHoldings(estateOf(state)).length === 0) return;
  if (input.type === 'lent') onLent(turn, input);
  if (input.type === 'published') onStillBorrowed(turn, input);
  if (input.type === 'withdrawn') {
    onReturned(turn, input);
    if (state.handovers?.lendings.has(keyOf(input))) settle(turn, input);
  }
  targetDue(turn);
  if (isSound(state)) holderDue(turn);
}

/** The earliest time at which `handoversDue` has work. */
export function handoversWakeMs(state: State): number {
  if (state.handovers === undefined) return Number.POSITIVE_INFINITY;
  const { requests, loans, lendings, earmarks } = state.handovers;
  const times = [...requests.values()].map(({ untilMs }) => untilMs);
  for (const { checkAtMs } of loans.values()) times.push(checkAtMs);
  if (!isSound(state)) return Math.min(...times);
  for (const { untilMs } of lendings.values()) times.push(untilMs);
  for (const { remindAtMs } of earmarks.values()) times.push(remindAtMs);
  return Math.min(...times);
}

/** One waiting code for each address that this node has earmarked or borrowed in a handover. */
export function waitingForHandovers(state: NodeState): readonly Waiting[] {
  const outgoing = earmarkedHoldings(estateOf(state)).flatMap(({ pool, prefix, promisedTo }) =>
    promisedTo === undefined || promisedTo.member === state.member
      ? []
      : [waiting('handover', 'promised', { member: promisedTo.member, pool, prefix })],
  );
  const borrowed = [...state.blocks.values()]
    .filter(({ phase, used }) => phase === 'borrowed' && used > 0)
    .map(({ pool, prefix }) => waiting('handover', 'borrowed', { pool, prefix }));
  return [...outgoing, ...borrowed];
}
