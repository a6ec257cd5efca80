/**
 * Deletes the acceptors of finished epochs and of long-departed members, so that storage grows with the current
 * membership and not with its history.
 *
 * Guarantee: this node never rejoins a deleted epoch. A guardian may forget its votes only if it never votes there
 * again. So the proof that the epoch is over, or that its owner departed, is on disk before the deletion, and `enlist`
 * refuses such epochs.
 */

import type { MemberId } from '../../crypto/types.ts';
import type { RegisterBook } from '../../register/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { sliceOf, type Turn } from '../state/index.ts';
import { currentAcceptor, pruneFullEpochAllowances, refundEpochAllowance } from './acceptors.ts';

/** The most acceptors that one call of `pruneAcceptors` deletes, because each deletion is a separate write. */
const maxDeletionsPerCall = 16;
/** The registers of this many most recently departed members are kept regardless of age, until they are retired. */
export const departedRegistersToKeep = 16;
/**
 * A guardian keeps a departed member's register for this many reclaim delays (a day by default), or longer if the
 * member is among the `departedRegistersToKeep` latest to depart.
 */
export const retentionInReclaimDelays = 24;

/** Deletes up to `maxDeletionsPerCall` acceptors that are no longer needed. */
export function pruneAcceptors(turn: Turn): void {
  const { state, env, effects } = turn;
  const expired = ownersOfExpiredRegisters(turn);
  pruneFullEpochAllowances(turn);
  const { acceptors, keptEpochs } = sliceOf(state, 'guarding');
  let deletionsLeft = maxDeletionsPerCall;
  for (const [key, { record, flight }] of acceptors) {
    const { owner, set } = record;
    // Keep the acceptors of epochs in which this node was its own only guardian. The acceptor of epoch 1 names the
    // first guardians, in case they lose their state. A later acceptor records that a census returned the register.
    const isOwn = owner === state.member;
    if ((isOwn && set.members.length === 1) || flight !== undefined) continue;
    const isExpired = !isOwn && expired.has(owner);
    if (!isExpired && !isEpochObsolete(env.replica.registers, owner, set.epoch)) continue;
    acceptors.delete(key);
    refundEpochAllowance(turn, owner);
    const epochs = (keptEpochs.get(owner) ?? []).filter((epoch) => epoch !== set.epoch);
    if (epochs.length > 0) keptEpochs.set(owner, epochs);
    else keptEpochs.delete(owner);
    effects.push({ type: 'dropAcceptor', owner, epoch: set.epoch });
    deletionsLeft -= 1;
    if (deletionsLeft === 0) return;
  }
}

/**
 * True once the epoch after `epoch` has ended too. Until then, a guardian of that later epoch may still need its seed
 * from this node, even if the register was sealed in it.
 */
function isEpochObsolete(registers: RegisterBook, owner: MemberId, epoch: number): boolean {
  return (registers.latest(owner)?.epoch ?? 0) > epoch + 1;
}

/**
 * The owners whose registers may be deleted: retired members and, since a cluster may make no checkpoints, those that
 * departed long ago and are not among the latest. Such a register only shows which grants its owner accepted. A donor
 * looks that up within a heartbeat, and a silent donor's guardians within a reclaim delay.
 */
function ownersOfExpiredRegisters(turn: Turn): ReadonlySet<MemberId> {
  const { state, env } = turn;
  const { endedAtMs } = sliceOf(state, 'guarding');
  for (const owner of endedAtMs.keys()) if (!state.keptEpochs.has(owner)) endedAtMs.delete(owner);
  for (const owner of state.keptEpochs.keys()) {
    if (!isDepartedAndSettled(turn, owner)) endedAtMs.delete(owner);
    else if (!endedAtMs.has(owner)) endedAtMs.set(owner, env.nowMs);
  }
  const sinceMs = env.nowMs - retentionInReclaimDelays * state.tuning.reclaimMs;
  const longDeparted = [...endedAtMs]
    .slice(0, -departedRegistersToKeep)
    .filter(([, atMs]) => atMs <= sinceMs);
  const retired = [...state.keptEpochs.keys()].filter((owner) => isRetired(env.replica, owner));
  return new Set([...longDeparted.map(([owner]) => owner), ...retired]);
}

/** True for a departed member whose register needs no more work from this node. */
function isDepartedAndSettled(turn: Turn, owner: MemberId): boolean {
  const { registers, view } = turn.env.replica;
  if (!registers.isGone(owner) || turn.state.recoveries.has(owner)) return false;
  const { accepted, set } = currentAcceptor(turn, owner)?.record ?? {};
  // If this node has no copy of the last epoch, wait until the view shows that all the owner's space has moved. Until
  // then, another guardian may need its seed from this node.
  if (accepted === undefined) return [...view.ownedBy(owner)].length === 0;
  // Keep an epoch that has no proof, because nothing would stop this node from rejoining it.
  if (set?.epoch !== registers.latest(owner)?.epoch) return false;
  const { sealed, outbox, unpublished } = accepted.cell.value;
  const isSettled = sealed === true && outbox.length === 0 && unpublished === undefined;
  return isSettled || registers.isOverridden(owner);
}
