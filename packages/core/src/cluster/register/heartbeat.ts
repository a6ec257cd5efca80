/**
 * Signs of life, from this node to its guardians: once an interval, and a last one at a clean stop. They tell a
 * guardian whether a second process of this node may start, and whose reserve may be taken over.
 */
import type { MemberId } from '../../crypto/types.ts';
import { alarm } from '../../diagnostics/index.ts';
import { isServing } from '../blocks/index.ts';
import { feedAll, ownHoldDown } from '../guarding/index.ts';
import { raise, send, sliceOf, type Turn } from '../state/index.ts';

/**
 * Sends the sign of life when it is due, and counts an interval of silence for every owner whose register is kept
 * here.
 */
export function beatWhenDue(turn: Turn): boolean {
  const { state, env } = turn;
  if (env.nowMs < state.heartbeatAtMs) return false;
  sliceOf(state, 'register').heartbeatAtMs =
    env.nowMs + state.tuning.heartbeatMs * (0.9 + env.random() / 5);
  feedAll(turn, { type: 'heartbeat' });
  // Where only the run directory was wiped it serves on: then nobody may take it for dead.
  if (state.booted && (!state.isInDoubt || isServing(state))) beat(turn, false);
  return true;
}

/** This node stops cleanly: its guardians need not wait three heartbeats before they believe its next start. */
export function lastHeartbeat(turn: Turn): void {
  if (turn.state.booted) beat(turn, true);
}

function beat(turn: Turn, isLast: boolean): void {
  const { state } = turn;
  const holdDown = ownHoldDown(turn);
  for (const { member } of state.register.proposing?.proposer.set.members ?? []) {
    if (member === state.member || state.peers.get(member)?.connected !== true) continue;
    send(turn, member, { type: 'heartbeat', bootNonce: state.bootNonce, isLast });
    if (holdDown !== undefined) send(turn, member, holdDown);
  }
}

/** A guardian heard another process with this node's key a moment ago. */
export function onHeartbeatReply(turn: Turn, from: MemberId, bootNonce: string): void {
  const { state } = turn;
  const isGuardian = state.register.proposing?.proposer.set.members.some(
    ({ member }) => member === from,
  );
  if (!isGuardian || bootNonce === state.bootNonce || state.nonces.includes(bootNonce)) return;
  raise(turn, '', alarm('clone', 'seen-by-guardian', { member: from, start: bootNonce }));
}
