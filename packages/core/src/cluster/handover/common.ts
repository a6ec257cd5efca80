/** Helpers for both sides of a handover: the holder, on which the VM runs, and the target, to which it migrates. */
import type { MemberId } from '../../crypto/types.ts';
import type { HandoverStep, Message, Piece } from '../contract/index.ts';
import { mayBeReachable } from '../members/index.ts';
import {
  blockKey,
  type HandoverState,
  mayOpenBlocks,
  type NodeState,
  send,
  sliceOf,
  type Turn,
} from '../state/index.ts';

export type HandoverMessage = Extract<Message, { type: 'handover' }>;

/** A handover request, or an empty borrowed block, is dropped after this time without a waiting ADD. Milliseconds. */
export const handoverTimeoutMs = 5_000;

export function blockKeyOf({ pool, prefix }: Piece): string {
  return blockKey(pool, prefix);
}

/** Returns this node's handover state, and creates it on first use. */
export function handoverState(state: NodeState): HandoverState {
  const slice = sliceOf(state, 'handover');
  slice.handovers ??= {
    receivedRequests: new Map(),
    earmarks: new Map(),
    requests: new Map(),
    incomingBlocks: new Map(),
  };
  return slice.handovers;
}

/** True while this node knows what it owns, and what its containers use. */
export function isStateTrusted(state: NodeState): boolean {
  return mayOpenBlocks(state) && !state.quarantined;
}

/** Sends one step of a handover to the other node. Callers repeat each step until it has taken effect. */
export function sendHandoverStep(
  turn: Turn,
  to: MemberId,
  { pool, prefix }: Piece,
  id: string,
  step: HandoverStep,
): void {
  if (mayBeReachable(turn, to)) send(turn, to, { type: 'handover', pool, prefix, id, step });
}
