/** How entries of the set come in, and what their arrival sets off. */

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
import type { Received, Sender, Update } from '../../replica/types.ts';
import type { Turn } from '../state/index.ts';
import { askForDiff } from './compare.ts';

/** Whom a proof or a word about membership is about; for a vote, who gave it. */
function subjectOf(entry: SignedRegister | MembershipEntry): MemberId {
  if (entry.type === 'register') return entry.body.owner;
  return entry.type === 'authorities' ? entry.writer : entry.body.member;
}

/** True for what an authority says of addresses, and not of members. */
function isWordOnSpace(
  entry: SignedEntry,
): entry is SignedProperties | SignedAddition | SignedRuling {
  return entry.type === 'properties' || entry.type === 'addition' || entry.type === 'ruling';
}

/** Puts an update into the set and tells what was new: the world, and the rooms that wait for it. */
export function absorb(turn: Turn, update: Update, sender?: Sender): Received {
  const { replica } = turn.env;
  const received = replica.receive(update, sender);
  if (received.added.length === 0) return received;
  const records: SignedRecord[] = [];
  const members: MemberBody[] = [];
  // What pools are like is looked up in each step. A ruling changes who owns what, and so do those who may rule.
  const isRuled = received.added.some(({ type }) => type === 'ruling' || type === 'authorities');
  const added = received.added.filter((entry) => !isWordOnSpace(entry));
  for (const entry of added) {
    if (entry.type === 'ownership') records.push(entry);
    else if (entry.type === 'member') members.push(entry.body);
    else {
      const about = subjectOf(entry);
      if (entry.type === 'register') turn.happens(turn, { type: 'proof', owner: about });
      const known = replica.members.get(about);
      if (known !== undefined) members.push(known);
    }
  }
  if (records.length < added.length) {
    turn.happens(turn, { type: 'members' });
  }
  if (records.length > 0 || isRuled) {
    turn.effects.push({ type: 'event', event: { type: 'ownership', records } });
    turn.happens(turn, { type: 'records', records });
  }
  if (records.length < added.length) {
    turn.effects.push({ type: 'event', event: { type: 'members', members } });
  }
  return received;
}

/**
 * Entries from another member: gossip or anti-entropy. What was new is stored when convenient; what was
 * left out, and why, is returned. `about`: see `Sender`.
 */
export function receiveUpdate(
  turn: Turn,
  from: MemberId,
  update: Update,
  about: Omit<Sender, 'member'> = {},
): Received {
  const received = absorb(turn, update, { ...about, member: from });
  if (received.update !== undefined) {
    turn.effects.push({ type: 'storeLater', update: received.update });
  }
  const code = received.refused?.code;
  if (code === 'gap' || code === 'taken') askForDiff(turn, from);
  return received;
}
