/**
 * Registers of epochs that are over for good, and of members long gone: this store keeps them no more, so that what it has follows from who lives, and not
 * from who ever did.
 *
 * Guarantee: it never begins one again. What a guardian voted for it must not forget, unless it votes there for nothing any more; so the
 * proof that an epoch is over, or its owner gone, is on disk before its register goes from there, and `enlist` refuses what is over.
 */

import type { MemberId } from '../../crypto/types.ts';
import type { RegisterBook } from '../../register/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { sliceOf, type Turn } from '../state/index.ts';
import { dropRefilled, keptNow, refundAllowance } from './acceptors.ts';

/** So many go at a time, as each is a write of its own. */
const atOnce = 16;
/** Registers of so many members that are gone stay however long ago that was. */
export const mostEnded = 16;
/** The others stay for so many reclaim delays: a day by default. */
export const endedDelays = 24;

/** Looks through all registers that are kept here. */
export function dropOver(turn: Turn): void {
  const { state, env, effects } = turn;
  const past = pastOwners(turn);
  dropRefilled(turn);
  const { acceptors, keptEpochs } = sliceOf(state, 'guarding');
  let left = atOnce;
  for (const [key, { record, flight }] of acceptors) {
    const { owner, set } = record;
    // An own epoch without other guardians stays. The first tells who the guardians are if they forgot; a later one, that a census's
    // return of the register was taken.
    const isOwn = owner === state.member;
    if ((isOwn && set.members.length === 1) || flight !== undefined) continue;
    const isPast = !isOwn && past.has(owner);
    if (!isPast && !isOver(env.replica.registers, owner, set.epoch)) continue;
    acceptors.delete(key);
    refundAllowance(turn, owner);
    const epochs = (keptEpochs.get(owner) ?? []).filter((epoch) => epoch !== set.epoch);
    if (epochs.length > 0) keptEpochs.set(owner, epochs);
    else keptEpochs.delete(owner);
    effects.push({ type: 'dropAcceptor', owner, epoch: set.epoch });
    left -= 1;
    if (left === 0) return;
  }
}

/**
 * True for an epoch of which nobody needs the value any more: the one after it has ended too. Until then a guardian of the next epoch that was
 * missed may still have to be seeded from here, also where the owner was sealed in that (nightly seed 1050000178).
 */
function isOver(registers: RegisterBook, owner: MemberId, epoch: number): boolean {
  return (registers.latest(owner)?.epoch ?? 0) > epoch + 1;
}

/**
 * Members that are retired, or have been gone for long with others after them: a cluster may make no checkpoints. Such a register tells only how far its owner had accepted grants. A giver
 * asks that within a heartbeat, and the guardians of one that is silent within a reclaim delay.
 */
function pastOwners(turn: Turn): ReadonlySet<MemberId> {
  const { state, env } = turn;
  const { endedAtMs } = sliceOf(state, 'guarding');
  for (const owner of endedAtMs.keys()) if (!state.keptEpochs.has(owner)) endedAtMs.delete(owner);
  for (const owner of state.keptEpochs.keys()) {
    if (!hasEnded(turn, owner)) endedAtMs.delete(owner);
    else if (!endedAtMs.has(owner)) endedAtMs.set(owner, env.nowMs);
  }
  const sinceMs = env.nowMs - endedDelays * state.tuning.reclaimMs;
  const old = [...endedAtMs].slice(0, -mostEnded).filter(([, atMs]) => atMs <= sinceMs);
  const retired = [...state.keptEpochs.keys()].filter((owner) => isRetired(env.replica, owner));
  return new Set([...old.map(([owner]) => owner), ...retired]);
}

/** True for a member that is gone, and for whose register this store has nothing left to do. */
function hasEnded(turn: Turn, owner: MemberId): boolean {
  const { registers, view } = turn.env.replica;
  if (!registers.isGone(owner) || turn.state.recoveries.has(owner)) return false;
  const { accepted, set } = keptNow(turn, owner)?.record ?? {};
  // Who has no copy of the last epoch goes by the view: until all is handed on, somebody may have to be seeded from here.
  if (accepted === undefined) return [...view.ownedBy(owner)].length === 0;
  // An epoch that no proof tells of could be begun here again.
  if (set?.epoch !== registers.latest(owner)?.epoch) return false;
  const { sealed, outbox, unpublished } = accepted.cell.value;
  const isSettled = sealed === true && outbox.length === 0 && unpublished === undefined;
  return isSettled || registers.isOverridden(owner);
}
