/**
 * Handles a node that has had no quorum for as long as the other members wait before they forget a member. The shell
 * measures that time.
 *
 * Guarantee: the alarm, which stops all allocation, stays raised until the guardians have confirmed the register again.
 */
import { alarm } from '../../diagnostics/index.ts';
import { currentMembers } from '../members/index.ts';
import { clearAlarm, type NodeState, raiseAlarm, sliceOf, type Turn } from '../state/index.ts';
import { readOwnRegister } from './own.ts';
import { hasOwnQuorum, storesRegisterAlone } from './quorum.ts';

/** True while the alarm `isolated` is raised. */
export function isIsolated({ alarms }: NodeState): boolean {
  return alarms.size > 0 && [...alarms.values()].some(({ code }) => code === 'isolated');
}

/** True while a quorum is reachable and has confirmed this start. A node without guardians is its own quorum. */
export function hasConfirmedQuorum(state: NodeState): boolean {
  return storesRegisterAlone(state) || (isBootedWithoutDoubt(state) && hasOwnQuorum(state));
}

function isBootedWithoutDoubt({ booted, register }: NodeState): boolean {
  return booted && register.doubt === undefined;
}

/**
 * Raises the alarm `isolated` after `afterMs` without a quorum. Skips a node that is quarantined for uncertain
 * ownership, which has closed its blocks already.
 */
export function onIsolated(turn: Turn, afterMs: number): void {
  if (turn.state.isInDoubt || turn.state.hasLeft) return;
  // Only a booted node must be made to reread its register. A starting node reads it anyway.
  if (turn.state.booted) onSuspended(turn);
  raiseAlarm(turn, '', alarm('isolated', 'no-quorum', { afterMs }));
}

/** Reads the register as soon as no write is under way, and clears the alarm `isolated` once that is done. */
export function recoverFromIsolation(turn: Turn): void {
  const { state } = turn;
  if (!isIsolated(state)) return;
  if (state.register.doubt === 'new') readOwnRegister(turn);
  if (isBootedWithoutDoubt(state) || state.isInDoubt) clearAlarm(turn, 'isolated', '');
}

/**
 * The agent or its machine was suspended for so long that other members may have forgotten this node and may use its
 * blocks. Example: a virtual machine is paused for two days, and its agent continues without the checks of a start.
 *
 * Guarantee: the open blocks are unconfirmed until the register has been read again, so plugins allocate nothing from
 * them.
 */
export function onSuspended(turn: Turn): void {
  const { register } = sliceOf(turn.state, 'register');
  register.doubt = 'new';
  confirmIfOnlyMember(turn);
  if (register.doubt !== undefined && register.proposing !== undefined) readOwnRegister(turn);
}

/** Confirms the register after a suspension if this node is the only member, since no other could have forgotten it. */
export function confirmIfOnlyMember(turn: Turn): void {
  const { register } = sliceOf(turn.state, 'register');
  if (register.doubt === undefined) return;
  const hasOthers = currentMembers(turn).some((member) => member !== turn.state.member);
  if (!hasOthers) register.doubt = undefined;
}
