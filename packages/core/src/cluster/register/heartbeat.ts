/**
 * Heartbeats from this node to its guardians: one per interval, and a last one at a clean stop. From them a guardian
 * decides whether another start of this node may write, and whether its reserve may be reclaimed.
 */
import type { MemberId } from '../../crypto/types.ts';
import { alarm } from '../../diagnostics/index.ts';
import { isServingAddresses } from '../blocks/index.ts';
import { ownHoldDownReport, stepAcceptors } from '../guarding/index.ts';
import { raiseAlarm, send, sliceOf, type Turn } from '../state/index.ts';
import { recordCloneReport, recordOtherStart } from './clones.ts';
import { storesRegisterAlone } from './quorum.ts';

/** Sends the heartbeat when it is due, and counts one interval of silence for every member that this node guards. */
export function sendHeartbeatIfDue(turn: Turn): boolean {
  const { state, env } = turn;
  if (env.nowMs < state.heartbeatAtMs) return false;
  sliceOf(state, 'register').heartbeatAtMs =
    env.nowMs + state.tuning.heartbeatMs * (0.9 + env.random() / 5);
  stepAcceptors(turn, { type: 'heartbeat' });
  // A quarantined node sends heartbeats as long as it still allocates, as after a wipe, so that it does not appear
  // dead.
  if (state.booted && (!state.isInDoubt || isServingAddresses(state))) sendHeartbeat(turn, false);
  return true;
}

/** Tells the guardians of a clean stop, so that they accept the next start without waiting three heartbeats. */
export function sendLastHeartbeat(turn: Turn): void {
  if (turn.state.booted) sendHeartbeat(turn, true);
}

function sendHeartbeat(turn: Turn, isLast: boolean): void {
  const { state } = turn;
  const holdDown = ownHoldDownReport(turn);
  for (const { member } of state.register.proposing?.proposer.set.members ?? []) {
    if (member === state.member || state.peers.get(member)?.connected !== true) continue;
    send(turn, member, { type: 'heartbeat', bootNonce: state.bootNonce, isLast });
    if (holdDown !== undefined) send(turn, member, holdDown);
  }
}

/**
 * Handles a report of a recent start with this node's key, from a guardian or, without guardians, from any member. An
 * unknown boot nonce indicates a clone.
 */
export function onHeartbeatReply(turn: Turn, from: MemberId, bootNonce: string): void {
  const { state } = turn;
  const isGuardian = state.register.proposing?.proposer.set.members.some(
    ({ member }) => member === from,
  );
  if (!isGuardian && !storesRegisterAlone(state)) return;
  recordCloneReport(turn);
  if (bootNonce === state.bootNonce || state.nonces.includes(bootNonce)) return;
  recordOtherStart(turn, bootNonce);
  raiseAlarm(turn, '', alarm('clone', 'seen-by-guardian', { member: from, start: bootNonce }));
}
