/**
 * The start of a node, in order:
 *
 * 1. It acts as a guardian for other members from the first moment, unless its state directory is a copy (copied.ts).
 * 2. It reads its own register from the guardians. If it stores the register alone and knows other members, one of them
 *   must confirm it, because the disk may have been rolled back.
 * 3. It writes the boot nonce of this start. Once that is stored the node has booted, and opens its blocks.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { SignedRecord } from '../../entries/types.ts';
import {
  closeAllBlocks,
  closeAllIfSealed,
  closeUnownedAtStart,
  openAllBlocks,
  recordFoundBlocks,
  updateHoldDownTimers,
} from '../blocks/index.ts';
import type { Input, Message } from '../contract/index.ts';
import { addAcceptor, recordOwnerContact } from '../guarding/index.ts';
import { connectedPeers, currentMembers, isMemberDeleted } from '../members/index.ts';
import { initSync } from '../replication/index.ts';
import {
  estateOf,
  type NodeState,
  type ProofOfPersist,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { isChangePending, queueIntent } from '../writes/index.ts';
import { loadCloneRecord } from './clones.ts';
import { awaitsHellos } from './copied.ts';
import { abortFirstReconfiguration, openOwnRegister, readOwnRegister } from './own.ts';
import { storesRegisterAlone } from './quorum.ts';
import { arePeerCountersAhead, checkLogForRollback, checkRollbackAtStart } from './rollback.ts';
import { checkForCopiedState, markCopyConfirmed } from './unconfirmed.ts';

type StartInput = Extract<Input, { type: 'start' }>;
type Hello = Extract<Message, { type: 'hello' }>;

/** Loads the state from the disk, and begins to verify that it is current. */
export function start(turn: Turn, input: StartInput): void {
  const { state, env } = turn;
  const { nowMs } = env;
  const slice = sliceOf(state, 'register');
  initSync(turn, input.isAlone === true);
  slice.startedAtMs = nowMs;
  slice.heartbeatAtMs = nowMs + state.tuning.heartbeatMs * env.random();
  slice.bootNonce = input.bootNonce;
  slice.nonces = input.nonces ?? [input.register.estate.bootNonce];
  for (const record of input.acceptors ?? []) addAcceptor(state, record);
  recordFoundBlocks(turn, input.found ?? []);
  loadCloneRecord(turn, input);
  checkForCopiedState(turn, input);
  updateHoldDownTimers(turn);
  openOwnRegister(turn);
  checkRollbackAtStart(turn);
  closeUnownedAtStart(turn);
  const storesAlone = storesRegisterAlone(state) && input.isAlone !== true;
  slice.needsConfirmation = storesAlone && otherMembers(turn).length > 0;
  // Wait for peers before booting, because a rolled-back disk may predate the register's move to guardians. A guardian
  // publishes the proof of that move within `listenMs`.
  const isFirstStart = estateOf(state).bootNonce === '';
  if (storesAlone && !isFirstStart) slice.listensUntilMs = nowMs + state.tuning.listenMs;
}

/** The other members, according to this node's replicated set. */
function otherMembers(turn: Turn): readonly MemberId[] {
  return currentMembers(turn).filter((member) => member !== turn.state.member);
}

/**
 * True once this start may trust its register: it was read from the guardians, another member confirmed it, or no other
 * member is known after a short time of listening.
 */
export function isStartConfirmed(state: NodeState, nowMs: number): boolean {
  if (awaitsHellos(state)) return false;
  if (!state.register.isRead || nowMs < state.listensUntilMs) return false;
  return !state.needsConfirmation || !storesRegisterAlone(state);
}

/**
 * True while the locally stored register may be stale, and must not be written until another member confirms it.
 * Example: the disk was rolled back to when this node stored its register alone. An acknowledgement that arrives before
 * any `hello` would be decided in an epoch that has ended.
 */
export function awaitsConfirmation(state: NodeState): boolean {
  return !state.booted && state.needsConfirmation && storesRegisterAlone(state);
}

/** Queues the write of the boot nonce once the register is confirmed. */
export function bootWhenReady(turn: Turn): void {
  const { state } = turn;
  // A proof that the register has guardians may have arrived while the boot nonce was being stored locally. That write
  // is then void.
  if (isUnawareOfGuardians(turn)) onRegisterProof(turn, state.member);
  if (state.booted || state.isInDoubt || !isStartConfirmed(state, turn.env.nowMs)) return;
  if (estateOf(state).sealed || state.bootNonce === '') return;
  if (isChangePending(state, 'boot')) return;
  queueIntent(turn, { kind: 'change', change: { kind: 'boot', bootNonce: state.bootNonce } });
}

/** Marks this start as booted and opens its blocks, now that its boot nonce is in the register. */
export function boot(turn: Turn, durable: ProofOfPersist): void {
  if (isUnawareOfGuardians(turn)) return;
  sliceOf(turn.state, 'register').booted = true;
  openAllBlocks(turn, durable);
}

/**
 * True if this node believes that it stores its register alone, but the replicated set proves that it has guardians.
 */
function isUnawareOfGuardians({ state, env }: Turn): boolean {
  return (
    state.register.self !== undefined && env.replica.registers.latest(state.member) !== undefined
  );
}

/**
 * Checks what a peer's `hello` says about this node: the latest epoch of its register, and the grants between the two.
 * If the peer knows more than the register does, the disk may have been rolled back (see rollback.ts).
 */
export function checkHelloCounters(
  turn: Turn,
  from: MemberId,
  { about, bootNonce, hash }: Hello,
): void {
  const { state, env } = turn;
  recordOwnerContact(turn, from, { type: 'heard', bootNonce });
  const slice = sliceOf(state, 'register');
  const { register } = slice;
  if (!register.isRead) return;
  // With only two members, stop listening early: there can be no guardians that this peer does not know of.
  const isWaitingForHellos = env.nowMs < state.listensUntilMs;
  if (isWaitingForHellos && hash === env.replica.mark() && otherMembers(turn).length < 2)
    slice.listensUntilMs = 0;
  const knownEpoch = register.proposing?.proposer.set.epoch ?? 0;
  if (storesRegisterAlone(state) && about.epoch > knownEpoch) {
    // The peer knows a later epoch, so this node's register has moved to guardians. Wait for the proof, which arrives
    // when the two replicas sync.
    slice.needsConfirmation = true;
    return;
  }
  if (arePeerCountersAhead(turn, from, about)) {
    register.doubtedBy.add(from);
    // Reread the register from the guardians, because a member may have reclaimed reserve since the last read.
    if (register.proposing !== undefined) return readOwnRegister(turn);
    slice.needsConfirmation = true;
    return checkLogForRollback(turn);
  }
  register.doubtedBy.delete(from);
  if (register.doubtedBy.size > 0) return;
  slice.needsConfirmation = false;
  // Conclude that this node was not forgotten only if both replicated sets are equal. A `hello` alone proves nothing,
  // because a peer sends it even after it has force-forgotten this node.
  if (storesRegisterAlone(state) && hash === env.replica.mark()) register.doubt = undefined;
}

/**
 * Makes a start that has not booted wait for a member to confirm its register. This is needed when a peer has a later
 * checkpoint, because members may then exist that this node's disk does not know of.
 */
export function requireConfirmation({ state }: Turn): void {
  if (!state.booted && storesRegisterAlone(state))
    sliceOf(state, 'register').needsConfirmation = true;
}

/**
 * Waives the confirmation of the register if all other members are deleted, and this node is the only guardian of each.
 * None of them can confirm it, and none has changed its own register without this node.
 */
export function confirmIfOthersDeleted(turn: Turn): void {
  const { state, env } = turn;
  if (!awaitsConfirmation(state) || state.register.doubtedBy.size > 0) return;
  // A connected peer confirms or contradicts this start itself.
  if (connectedPeers(turn).length > 0 || state.nonMembers.size > 0) return;
  const isOnlyGuardianOf = (owner: MemberId): boolean =>
    env.replica.registers.latest(owner)?.members.every(({ member }) => member === state.member) ===
    true;
  const others = otherMembers(turn);
  if (
    others.length > 0 &&
    others.every((each) => isMemberDeleted(state, each) && isOnlyGuardianOf(each))
  )
    sliceOf(state, 'register').needsConfirmation = false;
}

/** Waives the confirmation of the register, because this node is force-forgetting all members that could give it. */
export function waiveConfirmation(turn: Turn): void {
  markCopyConfirmed(turn);
  sliceOf(turn.state, 'register').needsConfirmation = false;
}

/** Handles a proof that this node's register moved to other guardians or was sealed without its knowledge. */
export function onRegisterProof(turn: Turn, owner: MemberId): void {
  const { state, env } = turn;
  const slice = sliceOf(state, 'register');
  const { register } = slice;
  if (owner !== state.member) return;
  closeAllIfSealed(turn);
  const isNewlySealed = env.replica.registers.isGone(owner) && estateOf(state).sealed !== true;
  if (!isNewlySealed && env.replica.registers.latest(owner) !== undefined)
    abortFirstReconfiguration(turn);
  if (register.self === undefined) {
    if (isNewlySealed) readOwnRegister(turn);
    return;
  }
  if (env.replica.registers.latest(owner) === undefined || state.inFlight?.isSelf) return;
  // Undo the boot, which used a stale local register. Examples: an empty disk under an old key, or the founder's disk
  // rolled back to when it was alone. Blocks opened since then may belong to other members.
  slice.booted = false;
  closeAllBlocks(turn, 'doubt');
  register.isRead = false;
  slice.needsConfirmation = false;
  openOwnRegister(turn);
}

/** Rereads the register if new records show that this node's reserve was reclaimed while it seemed dead. */
export function rereadIfReclaimed(turn: Turn, records: readonly SignedRecord[]): void {
  const { state } = turn;
  if (state.register.proposing === undefined) return;
  const reclaims = records.filter(({ body }) => body.kind === 'reclaim');
  if (reclaims.length === 0) return;
  const ownRecords = new Set(estateOf(state).holdings.map((holding) => holding.record));
  const isOwnSpace = reclaims.some(({ body }) =>
    body.predecessors.some((each) => ownRecords.has(each)),
  );
  if (isOwnSpace) readOwnRegister(turn);
}
