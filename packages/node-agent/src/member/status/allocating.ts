/** Says whether a node allocates addresses. */
import { isIsolated, lacksPeersToConfirm } from '@hedgerow/core/internal/cluster';
import type { Status } from '../../contract/status.ts';
import type { Parts } from '../runtime/parts.ts';

/** True if a node in this state allocates addresses. An `isolated` node does, from its open blocks. */
export function isAllocatingState(state: Status['state'] | undefined): boolean {
  return state === 'ready' || state === 'isolated';
}

/** A start tries this long to reach its guardians before it counts as cut off. Milliseconds. */
const connectGraceMs = 5_000;

/**
 * True if this start reaches no quorum, but allocates from the blocks that an earlier start left open. Its state
 * is `joining` meanwhile.
 */
export function allocatesWithoutQuorum({
  shell: { state },
  blocks,
  startedMs,
}: Pick<Parts, 'shell' | 'blocks' | 'startedMs'>): boolean {
  if (performance.now() - startedMs < connectGraceMs || !lacksPeersToConfirm(state)) return false;
  if (state.quarantined || state.isLeaving || isIsolated(state)) return false;
  if (blocks.hasExpired()) return false;
  return [...state.blocks.values()].some(
    ({ phase, isPublishing }) => phase === 'found' && !isPublishing,
  );
}
