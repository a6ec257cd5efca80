/**
 * How a guardian that is in contact with an owner treats another member's proposal to seal its register.
 *
 * Guarantees: it does not vote for the seal, unless it accepted that before or the seal is proven. A proposer learns of
 * the contact before it proposes the seal. Example: an operator's node is a guardian of X, and is cut off from it. If
 * it proposed at once, it alone would accept the seal. X would find that at its next write, and would have to complete
 * it.
 */

import type { MemberId } from '../../crypto/types.ts';
import type { Change, Estate } from '../../estate/index.ts';
import {
  type AcceptorState,
  type Answer,
  type Ask,
  type Body,
  type Heard,
  silentHeartbeats,
} from '../../register/index.ts';
import { hasJustReconnected, hasRecentlyTimedOut, hasRecentMessage } from '../members/index.ts';
import type { Turn } from '../state/index.ts';

type Acceptor = AcceptorState<Estate, Change>;

/**
 * True if this guardian must refuse another member's proposal to seal a register, because it is in contact with the
 * owner. It still votes for a seal that it accepted before, or that the replicated set proves. Otherwise no member
 * could finish the remaining transfers. A seal that only other guardians accepted waits until the owner completes it,
 * or until contact with the owner is lost.
 */
export function sealsReachableOwner(
  turn: Turn,
  from: MemberId,
  request: Ask<Estate, Change>,
  acceptor: Acceptor,
): boolean {
  if (request.type !== 'accept' || from === request.owner || !isSealProposal(request.body))
    return false;
  if (turn.env.replica.registers.isGone(request.owner)) return false;
  return (
    acceptor.record.accepted?.cell.value.sealed !== true &&
    isInContact(turn, request.owner, acceptor)
  );
}

function isSealProposal(body: Body<Estate, Change>): boolean {
  const isSealed = body.kind === 'whole' && body.cell.value.sealed === true;
  return isSealed || changesOf(body).some(({ kind }) => kind === 'seal');
}

/** The changes that a proposal lists; empty if it lists none. */
export function changesOf(body: Body<Estate, Change>): readonly Change[] {
  return body.kind === 'keep' ? [] : (body.step?.changes ?? []);
}

/**
 * True if this node is in contact with the owner, lost it only a moment ago, or has missed fewer than three of its
 * heartbeats.
 */
function isInContact(turn: Turn, owner: MemberId, acceptor: Acceptor | undefined): boolean {
  const contact = acceptor?.heard;
  if (hasRecentMessage(turn, owner) || hasRecentlyTimedOut(turn, owner)) return true;
  return contact !== undefined && contact.silent < silentHeartbeats;
}

/**
 * Adds to a promise or a refusal whether this guardian is in contact with the owner, unless the owner is the proposer.
 */
export function withOwnerContact(
  turn: Turn,
  to: MemberId,
  answer: Answer<Estate>,
  acceptor: Acceptor | undefined,
): Answer<Estate> {
  if (answer.type !== 'promise' && answer.type !== 'refused') return answer;
  if (to === answer.owner) return answer;
  if (isInContact(turn, answer.owner, acceptor)) return { ...answer, heard: 'yes' };
  return hasJustReconnected(turn) ? { ...answer, heard: 'unsure' } : answer;
}

/** Whether the guardian that sent this answer is in contact with the owner; undefined if the answer does not say. */
export function reportedContact(from: MemberId, answer: Answer<Estate>): Heard | 'no' | undefined {
  if (answer.guardian.member !== from) return undefined;
  if (answer.type !== 'promise' && answer.type !== 'refused') return undefined;
  if (answer.type === 'refused' && answer.because === 'heard') return 'yes';
  return answer.heard ?? 'no';
}
