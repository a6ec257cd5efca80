/**
 * Numbers the requests to the run directory. Requests and answers can both be delayed, so they can cross.
 *
 * Guarantee: the node acts only on the answer to its latest request for a block. It therefore never releases a block
 * while a request to open it is under way.
 */
import { type Effect, type Input, isOpenReport, type Piece } from '../contract/index.ts';
import { blockKey, type NodeState, sliceOf, type Turn } from '../state/index.ts';

type BlockEffect = Extract<Effect, { readonly type: `${string}Block` }>;

/** Sends a request that supersedes all earlier ones for its block. */
export function sendBlockEffect({ state, effects }: Turn, effect: BlockEffect): void {
  const slice = sliceOf(state, 'blocks');
  const request = slice.nextBlockRequest++;
  slice.blockRequests.set(blockKey(effect.pool, effect.prefix), request);
  effects.push({ ...effect, request });
}

/**
 * Sends the run directory a request under the number of the block's latest request, whose answer therefore still
 * counts.
 */
export function amendBlockEffect({ state, effects }: Turn, effect: BlockEffect): void {
  effects.push({ ...effect, request: latestRequest(state, effect) ?? 0 });
}

/**
 * True if the input is the run directory's answer to a superseded request. These inputs are never stale:
 * - an answer without a request number;
 * - `wiped`, because the block is lost whichever request found that out;
 * - `lent`, because a handover makes one check at a time and waits for its answer.
 */
export function isStaleAnswer(state: NodeState, input: Input): boolean {
  if (!isOpenReport(input) && input.type !== 'withdrawn') return false;
  const latest = latestRequest(state, input);
  return input.request !== undefined && latest !== undefined && input.request !== latest;
}

function latestRequest({ blockRequests }: NodeState, { pool, prefix }: Piece): number | undefined {
  return blockRequests.get(blockKey(pool, prefix));
}
