/** Adds incoming entries to the replicated set, and emits the events that they cause. */

import { voteEnvelopeOwner } from '../../checkpoint/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import type {
  MemberBody,
  MembershipEntry,
  SignedAddition,
  SignedEntry,
  SignedProperties,
  SignedRecord,
  SignedRegister,
  SignedRuling,
} from '../../entries/types.ts';
import { isPinStatement } from '../../membership/pins.ts';
import type { Received, Sender, Update } from '../../replica/types.ts';
import type { Turn } from '../state/index.ts';
import { fetchGap, requestDiff } from './compare.ts';

/** The member that a register proof or membership entry concerns. For a vote on authorities, the voter. */
function subjectMemberOf(entry: SignedRegister | MembershipEntry): MemberId {
  if (entry.type === 'register') return entry.body.owner;
  return entry.type === 'authorities' ? entry.writer : entry.body.member;
}

/** True for an authority's entry about addresses: a pool change, a pool addition or a dispute resolution. */
function isPoolOrResolutionEntry(
  entry: SignedEntry,
): entry is SignedProperties | SignedAddition | SignedRuling {
  return entry.type === 'properties' || entry.type === 'addition' || entry.type === 'ruling';
}

/** True for a proposal of a checkpoint, support for one, or a vote. These change no member. */
function isCheckpointVoteEntry(entry: SignedEntry): boolean {
  return entry.type === 'register' && entry.body.owner === voteEnvelopeOwner;
}

/** True for a pin statement on a node whose program reads the statements itself. It changes no member, and no route of that node. */
function isQuietStatement({ state }: Turn, entry: SignedEntry): boolean {
  return state.offline?.chosen !== undefined && entry.type === 'register' && isPinStatement(entry);
}

/** Applies an update to the replicated set, and reports the new entries to the shell and to other modules. */
export function applyUpdate(turn: Turn, update: Update, sender?: Sender): Received {
  const { replica } = turn.env;
  const received = replica.receive(update, sender);
  if (received.added.length === 0) return received;
  const records: SignedRecord[] = [];
  const members: MemberBody[] = [];
  // Treat dispute resolutions as changes of ownership, and likewise changes of the authorities that sign them. Pool
  // changes need no event, because every step checks for them.
  const affectsResolutions = received.added.some(
    ({ type }) => type === 'ruling' || type === 'authorities',
  );
  const added = received.added
    .filter((entry) => !isPoolOrResolutionEntry(entry))
    .filter((entry) => !isCheckpointVoteEntry(entry))
    .filter((entry) => !isQuietStatement(turn, entry));
  for (const entry of added) {
    if (entry.type === 'ownership') records.push(entry);
    else if (entry.type === 'member') members.push(entry.body);
    else {
      const subject = subjectMemberOf(entry);
      if (entry.type === 'register') turn.emit(turn, { type: 'proof', owner: subject });
      const announcement = replica.members.get(subject);
      if (announcement !== undefined) members.push(announcement);
    }
  }
  if (records.length < added.length) {
    turn.emit(turn, { type: 'members' });
  }
  if (records.length > 0 || affectsResolutions) {
    turn.effects.push({ type: 'event', event: { type: 'ownership', records } });
    turn.emit(turn, { type: 'records', records });
  }
  if (records.length < added.length) {
    turn.effects.push({ type: 'event', event: { type: 'members', members } });
  }
  return received;
}

/**
 * Applies an update from another member, by gossip or anti-entropy. New entries are stored lazily. The result says what
 * was refused, and why. `introduces`: the sender presents the update as proof of its own admission. `isDirect`: it is no
 * gossip, so no other member may pass it on.
 */
export function receiveUpdate(
  turn: Turn,
  from: MemberId,
  update: Update,
  { isDirect, ...senderOptions }: Omit<Sender, 'member'> & { readonly isDirect?: true } = {},
): Received {
  const received = applyUpdate(turn, update, { ...senderOptions, member: from });
  if (received.update !== undefined) {
    turn.effects.push({ type: 'storeLater', update: received.update });
  }
  const code = received.refused?.code;
  if (code === 'gap' && isDirect) fetchGap(turn, from);
  else if (code === 'gap' || code === 'taken') requestDiff(turn, from);
  return received;
}
