/** The inputs, messages and timers of handovers. A node that has never taken part in one has no state for them. */
import type { MemberId } from '../../crypto/types.ts';
import { waiting } from '../../diagnostics/index.ts';
import { type Input, isOpenReport, type Waiting } from '../contract/index.ts';
import { estateOf, type NodeState, type Turn } from '../state/index.ts';
import {
  blockKeyOf,
  type HandoverMessage,
  handoverState,
  handoverTimeoutMs,
  isStateTrusted,
} from './common.ts';
import {
  advanceAsHolder,
  earmarkedHoldings,
  onHandoverRequest,
  onTargetReleased,
  onVmChecked,
  restoreBlockAfterHandover,
} from './holder.ts';
import {
  advanceAsTarget,
  onBlockWithdrawn,
  onEarmarked,
  onHandoverRefused,
  onVmWaiting,
  onWithdrawalFailed,
} from './target.ts';

/** Passes another node's handover message to the handler for its kind. */
export function onHandover(turn: Turn, from: MemberId, message: HandoverMessage): void {
  const { step } = message;
  if (step.kind === 'request') onHandoverRequest(turn, from, message, step.vm);
  else if (step.kind === 'refused') onHandoverRefused(turn, message, step.reason);
  else if (step.kind !== 'released') onEarmarked(turn, from, message);
  else if (isStateTrusted(turn.state)) onTargetReleased(turn, from, message);
}

/** Advances this node's handovers. It runs in every reducer step, after the other modules have handled the input. */
export function advanceHandovers(turn: Turn, input: Input): void {
  const { state, env } = turn;
  if (input.type === 'wanted' && input.vm !== undefined && input.requested !== undefined)
    onVmWaiting(turn, { pool: input.pool, prefix: input.requested }, input.vm);
  for (const { pool, prefix, isBorrowed } of (input.type === 'start' && input.found) || []) {
    const block = { pool, prefix, checkAtMs: env.nowMs + handoverTimeoutMs };
    if (isBorrowed) handoverState(state).incomingBlocks.set(blockKeyOf(block), block);
  }
  if (state.handovers === undefined && earmarkedHoldings(estateOf(state)).length === 0) return;
  if (input.type === 'lent') onVmChecked(turn, input);
  if (isOpenReport(input)) onWithdrawalFailed(turn, input);
  if (input.type === 'withdrawn') {
    onBlockWithdrawn(turn, input);
    if (state.handovers?.receivedRequests.has(blockKeyOf(input)))
      restoreBlockAfterHandover(turn, input);
  }
  advanceAsTarget(turn);
  if (isStateTrusted(state)) advanceAsHolder(turn);
}

/** The earliest time at which `advanceHandovers` has work. */
export function handoversWakeMs(state: NodeState): number {
  if (state.handovers === undefined) return Number.POSITIVE_INFINITY;
  const { requests, incomingBlocks, receivedRequests, earmarks } = state.handovers;
  const times = [...requests.values()].map(({ untilMs }) => untilMs);
  for (const { checkAtMs } of incomingBlocks.values()) times.push(checkAtMs);
  if (!isStateTrusted(state)) return Math.min(...times);
  for (const { untilMs } of receivedRequests.values()) times.push(untilMs);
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
  const incoming = [...state.blocks.values()]
    .filter(({ phase, used }) => phase === 'borrowed' && used > 0)
    .map(({ pool, prefix }) => waiting('handover', 'borrowed', { pool, prefix }));
  return [...outgoing, ...incoming];
}
