/** Handles connections and the exchange of `hello`. A non-member is sent `hello` too, but is not treated as a peer. */

import type { MemberId } from '../../crypto/types.ts';
import { acknowledgedCounter } from '../../estate/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { resendCooldowns } from '../blocks/index.ts';
import type { Message } from '../contract/index.ts';
import { endBackoff, onDonorDisconnected, resendGrantsNow } from '../exchange/index.ts';
import { latestAcceptor, onOwnerDisconnected } from '../guarding/index.ts';
import { onDrainPeerLost, sendDrainOrderIfInForce } from '../leaving/index.ts';
import {
  isReachable,
  knownMembers,
  markConnected,
  markDisconnected,
  recordNonMember,
  recordPeerStart,
} from '../members/index.ts';
import { compareNameTables } from '../names/index.ts';
import { resetFailedForgets } from '../recovery/index.ts';
import {
  checkHelloCounters,
  confirmCopiedStateDirectory,
  disownedStarts,
  dropFirstStart,
  isUnconfirmedCopy,
  needsOperator,
  onMemberDisconnected,
  onMemberReconnected,
  recordHelloForCopyCheck,
  repeatFirstRead,
  storesRegisterAlone,
} from '../register/index.ts';
import { finishFirstSync, receiveUpdate, syncIfDifferent } from '../replication/index.ts';
import { estateOf, isLargeCluster, send, type Turn } from '../state/index.ts';
import { pollPinsSoon, repeatPinPoll } from '../supply/index.ts';

type Hello = Extract<Message, { type: 'hello' }>;

/** A connection is up: sends `hello` and, to a member, its unacknowledged grants. */
export function onConnected(turn: Turn, member: MemberId, roundTripMs?: number): void {
  const { admissions } = turn.env.replica;
  const wasDialled = turn.state.pendingDials.has(member);
  if (admissions.isAdmitted(member)) resetFailedForgets(turn, member);
  if (!admissions.isAdmitted(member)) recordNonMember(turn, member);
  else markConnected(turn, member, roundTripMs);
  sendHello(turn, member);
  if (admissions.isAdmitted(member)) resumeWithMember(turn, member, wasDialled);
}

/**
 * Requests `hello` again while this node needs a member to confirm its register. One can be lost on a live connection,
 * and peers repeat it only on request.
 */
export function requestHellos(turn: Turn): void {
  const { booted, isInDoubt, needsConfirmation, register } = turn.state;
  const isStarting = !booted && !isInDoubt && needsConfirmation;
  if (isUnconfirmedCopy(turn.state) && !isInDoubt && !isStarting) sendHelloToAll(turn);
  const isUnguardedInDoubt = register.doubt !== undefined && storesRegisterAlone(turn.state);
  // A retired node sends no `hello`, because no member would answer it.
  if ((isStarting || isUnguardedInDoubt) && !isRetired(turn.env.replica, turn.state.member))
    sendHelloToAll(turn);
  if (isStarting || isUnguardedInDoubt) dialAllIfIsolated(turn);
}

/**
 * Dials all members if this node is isolated and has no guardians, since any member can then confirm it. In a large
 * cluster only a dialed member counts as unreachable, so the node must dial all of them before it can advise an
 * operator. Its neighbours get one heartbeat to answer first.
 */
function dialAllIfIsolated(turn: Turn): void {
  const { state, env } = turn;
  if (!isLargeCluster(state) || !storesRegisterAlone(state) || isRetired(env.replica, state.member))
    return;
  if (env.nowMs - state.startedAtMs < state.tuning.heartbeatMs) return;
  const others = knownMembers(turn).filter((member) => member !== state.member);
  if (others.some((member) => isReachable(state, member))) return;
  for (const member of others) send(turn, member, { type: 'syncHash', hash: env.replica.mark() });
}

/** Once a copied state directory may vote, retries its own read, and asks the members that it guards for a rewrite. */
export function advanceCopyConfirmation(turn: Turn): void {
  if (!confirmCopiedStateDirectory(turn)) return;
  onMemberReconnected(turn);
  sendHelloToAll(turn);
}

/** Exchanges `hello` with all connected members again. */
export function sendHelloToAll(turn: Turn): void {
  for (const [member, { connected: isUp }] of turn.state.peers)
    if (isUp) sendHello(turn, member, { asks: true });
}

/** In a cluster of two, a start listens until a `hello` shows an equal set. A program waits for that, so its peer asks again. */
export function repeatHelloAfterSync(turn: Turn, member: MemberId): void {
  const { state, env } = turn;
  const isListening = state.offline?.chosen !== undefined && env.nowMs < state.listensUntilMs;
  if (isListening) sendHello(turn, member, { asks: true });
}

function sendHello(turn: Turn, member: MemberId, extraFields: Pick<Hello, 'asks'> = {}): void {
  const { state, env } = turn;
  const { registers } = env.replica;
  const membershipProof = env.replica.proof();
  const durableSummary = env.replica.members.get(member)?.durable;
  const disownedStartList = disownedStarts(turn, member, state.member);
  send(turn, member, {
    type: 'hello',
    network: state.network,
    bootNonce: state.bootNonce,
    hash: env.replica.mark(),
    about: {
      // Consider this node's own acceptor too: a newly seeded guardian knows the epoch before its proof is published.
      epoch: Math.max(
        registers.latest(member)?.epoch ?? 0,
        latestAcceptor(state, member)?.record.set.epoch ?? 0,
      ),
      // Report 0 to a force-forgotten member. The census took its space without writing its register, so the member's
      // own counters do not include those transfers.
      taken: registers.isOverridden(member) ? 0 : (estateOf(state).in[member] ?? 0),
      // Report 0 to a departed member. This node's counter includes grants that were taken back, which the member never
      // accepted.
      given: registers.isGone(member) ? 0 : acknowledgedCounter(estateOf(state), member),
      ...(durableSummary && { durableSerial: durableSummary.serial }),
    },
    ...(membershipProof === undefined ? {} : { proof: membershipProof }),
    ...(isLargeCluster(state) ? {} : { isSmall: true }),
    ...(isUnconfirmedCopy(state) && !state.isInDoubt && { isCopied: true }),
    ...(needsOperator(state) && { awaitsOperator: true }),
    ...(disownedStartList.length > 0 && { disowned: disownedStartList }),
    ...extraFields,
  });
}

/** Resumes work with a member that has connected. `wasDialled`: this node dialled it on demand. */
function resumeWithMember(turn: Turn, member: MemberId, wasDialled: boolean): void {
  onMemberReconnected(turn);
  repeatFirstRead(turn, member);
  resendGrantsNow(turn, member);
  compareNameTables(turn, member);
  if (!wasDialled) pollPinsSoon(turn);
  if (!wasDialled) repeatPinPoll(turn, member);
  if (shouldEndBackoff(turn, member, wasDialled)) endBackoff(turn);
}

/**
 * True if a new connection should end the backoff of requests for space. On-demand connections normally do not, because
 * the requests themselves cause them. The exception is a member that dials this node while this node owns no space.
 */
function shouldEndBackoff({ state }: Turn, member: MemberId, wasDialled: boolean): boolean {
  const { stayConnectedTo } = state;
  if (stayConnectedTo === undefined || stayConnectedTo.has(member)) return true;
  return !wasDialled && estateOf(state).holdings.length === 0;
}

/** Reclassifies connected peers as members or non-members, after the membership may have changed. */
export function reclassifyPeers(turn: Turn): void {
  const { peers, nonMembers } = turn.state;
  const { admissions } = turn.env.replica;
  for (const member of [...nonMembers].filter((each) => admissions.isAdmitted(each))) {
    markConnected(turn, member);
    resumeWithMember(turn, member, false);
  }
  for (const [member, peer] of peers) {
    if (!peer.connected || admissions.isAdmitted(member)) continue;
    onDisconnected(turn, member);
    recordNonMember(turn, member);
  }
}

/** Handles the end of the last connection to a member. `isSilent` means that it timed out instead of closing. */
export function onDisconnected(turn: Turn, member: MemberId, isSilent = false): void {
  markDisconnected(turn, member, isSilent);
  onOwnerDisconnected(turn, member);
  onMemberDisconnected(turn, member);
  dropFirstStart(turn, member);
  onDonorDisconnected(turn, member);
  onDrainPeerLost(turn, member);
}

/**
 * Applies the proof of membership in a `hello`: two new members may connect before either knows of the other's
 * admission.
 */
export function applyMembershipProof(turn: Turn, from: MemberId, { network, proof }: Hello): void {
  if (proof === undefined || network !== turn.state.network) return;
  if (!turn.env.replica.admissions.isAdmitted(from)) {
    receiveUpdate(turn, from, proof, { introduces: true });
  }
}

/** Handles a member's `hello`: checks for a rollback of this node, and compares the replicated sets. */
export function onHello(turn: Turn, from: MemberId, message: Hello): void {
  if (message.network !== turn.state.network) return;
  if (message.asks) sendHello(turn, from);
  recordPeerStart(turn, from, message.bootNonce);
  checkHelloCounters(turn, from, message);
  recordHelloForCopyCheck(turn, from, message);
  sendDrainOrderIfInForce(turn, from);
  resendCooldowns(turn, from);
  // In a small cluster, a joining node need not wait for its first sync. It still waits if a peer is already sending
  // its replicated set, which may be large.
  if (message.isSmall && turn.state.diffFrom === undefined) finishFirstSync(turn);
  syncIfDifferent(turn, from, message.hash);
}
