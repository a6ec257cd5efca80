/**
 * Heartbeats from the members that this node guards. They determine whether another start of an owner may write, and
 * whether its reserve may be reclaimed.
 */
import type { MemberId } from '../../crypto/types.ts';
import { seedBallot } from '../../register/index.ts';
import type { Message } from '../contract/index.ts';
import { send, sendRegisterMessage, type Turn } from '../state/index.ts';
import { acceptorKey, latestAcceptor, stepAcceptor } from './acceptors.ts';

type Heartbeat = Extract<Message, { type: 'heartbeat' }>;

/** Handles an owner's heartbeat, or its last one before a clean stop. */
export function onHeartbeat(turn: Turn, from: MemberId, { bootNonce, isLast }: Heartbeat): void {
  recordOwnerContact(turn, from, { type: isLast ? 'left' : 'heard', bootNonce });
  if (!isLast) reportStoppedVoting(turn, from);
}

/**
 * Tells an owner if this guardian has stopped voting. An owner that never writes would not find out otherwise: if its
 * guardians were restored one by one, months apart, it would lose its quorum unnoticed and fail at its next start.
 */
function reportStoppedVoting(turn: Turn, owner: MemberId): void {
  const record = latestAcceptor(turn.state, owner)?.record;
  if (record?.abstains === undefined) return;
  const { guardian, promised, set } = record;
  const header = { owner, epoch: set.epoch, guardian, ballot: seedBallot, promised } as const;
  const answer = { ...header, type: 'refused', of: 'prepare', because: 'abstains' } as const;
  sendRegisterMessage(turn, owner, { type: 'registerAnswer', answer });
}

/**
 * Records this guardian's contact with one start of an owner. If another start of that owner was in contact a moment
 * ago, one of them may be a clone. This guardian then replies with both boot nonces, because it cannot tell which start
 * its connection leads to.
 */
export function recordOwnerContact(
  turn: Turn,
  from: MemberId,
  contact: { readonly type: 'heard' | 'left'; readonly bootNonce: string },
): void {
  const acceptor = latestAcceptor(turn.state, from);
  if (acceptor === undefined) return;
  const { bootNonce } = contact;
  stepAcceptor(turn, acceptorKey(from, acceptor.record.set.epoch), {
    type: contact.type,
    bootNonce,
  });
  const lastContact = latestAcceptor(turn.state, from)?.heard;
  if (contact.type === 'left' || lastContact === undefined || lastContact.bootNonce === bootNonce)
    return;
  for (const each of [lastContact.bootNonce, bootNonce]) {
    send(turn, from, { type: 'heartbeatReply', bootNonce: each });
  }
}

/**
 * Handles the end of the last connection to a register's owner, whose agent has stopped or is unreachable. This
 * guardian then lets a new start of that owner write at once, which it refuses while the old start is connected.
 */
export function onOwnerDisconnected(turn: Turn, owner: MemberId): void {
  const acceptor = latestAcceptor(turn.state, owner);
  if (acceptor?.heard === undefined) return;
  const { bootNonce } = acceptor.heard;
  stepAcceptor(turn, acceptorKey(owner, acceptor.record.set.epoch), { type: 'left', bootNonce });
}
