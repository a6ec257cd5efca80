/** Helpers for both sides of a handover: the holder, on which the VM runs, and the target, to which it migrates. */
import type { HandoverRefusal } from '../../claims/allocation/handover.ts';
import type { MemberId } from '../../crypto/types.ts';
import { handoverLevel } from '../../membership/levels.ts';
import type { HandoverStep, Message, Piece } from '../contract/index.ts';
import { isInReach, livingMembers } from '../members/index.ts';
import {
  blockKey,
  type Handovers,
  mayOpen,
  type NodeState,
  send,
  sliceOf,
  type Turn,
} from '../state/index.ts';

export type HandoverMessage = Extract<Message, { type: 'handover' }>;

/** A handover request, or an empty borrowed block, is dropped after this time without a waiting ADD. Milliseconds. */
export const handoverTimeoutMs = 5_000;

export function keyOf({ pool, prefix }: Piece): string {
  return blockKey(pool, prefix);
}

/** Returns this node's handover state, and creates it on first use. */
export function handoversOf(state: NodeState): Handovers {
  const slice = sliceOf(state, 'handover');
  slice.handovers ??= {
    lendings: new Map(),
    earmarks: new Map(),
    requests: new Map(),
    loans: new Map(),
  };
  return slice.handovers;
}

/** True while this node knows what it owns, and what its containers use. */
export function isSound(state: NodeState): boolean {
  return mayOpen(state) && !state.quarantined;
}

/**
 * Why this node cannot begin a handover. Any member may become a guardian or an heir, so all must be able to read
 * `promisedTo` in an estate.
 */
export function whyNotBegin(turn: Turn): HandoverRefusal | undefined {
  if (!isSound(turn.state)) return 'not-ready';
  const { levels } = turn.env.replica;
  const isOld = (member: MemberId): boolean => (levels?.of(member) ?? 0) < handoverLevel;
  return livingMembers(turn).some(isOld) ? 'old-agent' : undefined;
}

/** Sends one step of a handover to the other node. Callers repeat each step until it has taken effect. */
export function sendStep(
  turn: Turn,
  to: MemberId,
  { pool, prefix }: Piece,
  id: string,
  step: HandoverStep,
): void {
  if (isInReach(turn, to)) send(turn, to, { type: 'handover', pool, prefix, id, step });
}
