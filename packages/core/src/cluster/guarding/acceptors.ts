/**
 * This node's acceptors: one per owner and epoch for each register that it guards, and one for the first epoch of its
 * own once that has moved to guardians. Each stays until its epoch is over (`pruning.ts`).
 *
 * Guarantees: an answer is sent only once the state that it reports is stored. This node joins an epoch only at the
 * request of the owner or a previous guardian, and must know the previous guardians from a proof or by having been one.
 */

import type { MemberId } from '../../crypto/types.ts';
import { type Change, type Estate, type GuardianSet, isShut } from '../../estate/index.ts';
import {
  type AcceptorInput,
  type AcceptorRecord,
  type AcceptorState,
  type Answer,
  type Ask,
  acceptorStep,
  enlistedRecord,
  isGuardian,
  mayPropose,
  openAcceptor,
  sameSet,
  seedBallot,
} from '../../register/index.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import { requestDiff } from '../replication/index.ts';
import {
  estateOf,
  type NodeState,
  sendRegisterMessage,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { isUnjustified } from './justification.ts';
import { registerRules, scheduleSeedProof } from './proofs.ts';
import { sealsReachableOwner, withOwnerContact } from './sealVeto.ts';

type Acceptor = AcceptorState<Estate, Change>;

/** Key of an acceptor in `state.acceptors`. */
export function acceptorKey(owner: MemberId, epoch: number): string {
  return `${owner} ${epoch}`;
}

/** Opens an acceptor from a stored or new record, and adds it to this node's state. */
export function addAcceptor(state: NodeState, record: AcceptorRecord<Estate>): Acceptor {
  const { owner, set } = record;
  const acceptor = openAcceptor<Estate, Change>(record);
  const slice = sliceOf(state, 'guarding');
  slice.acceptors.set(acceptorKey(owner, set.epoch), acceptor);
  const epochs = new Set([...(state.keptEpochs.get(owner) ?? []), set.epoch]);
  slice.keptEpochs.set(
    owner,
    [...epochs].sort((one, other) => other - one),
  );
  return acceptor;
}

/**
 * Drops the acceptor that this node opened for its first reconfiguration, if it has seen no proposal yet. True if it
 * did; the node then stores its register alone again.
 */
export function dropUnusedAcceptor(state: NodeState): boolean {
  const { acceptors, keptEpochs } = sliceOf(state, 'guarding');
  const key = acceptorKey(state.member, 1);
  const firstEpochAcceptor = acceptors.get(key);
  if (firstEpochAcceptor?.record.promised.counter !== 0 || firstEpochAcceptor.flight !== undefined)
    return false;
  acceptors.delete(key);
  keptEpochs.delete(state.member);
  return true;
}

/**
 * The latest acceptor for an owner that has a value. A later one may be empty: a change of guardians that failed
 * leaves such an acceptor behind.
 */
export function latestAcceptor(state: NodeState, owner: MemberId): Acceptor | undefined {
  for (const epoch of state.keptEpochs.get(owner) ?? []) {
    const acceptor = state.acceptors.get(acceptorKey(owner, epoch));
    if (acceptor?.record.accepted !== undefined) return acceptor;
  }
  return undefined;
}

/** Like `latestAcceptor`, but undefined if a later epoch is proven, which has other guardians. */
export function currentAcceptor({ state, env }: Turn, owner: MemberId): Acceptor | undefined {
  const acceptor = latestAcceptor(state, owner);
  const provenEpoch = env.replica.registers.latest(owner)?.epoch ?? 0;
  return acceptor === undefined || provenEpoch > acceptor.record.set.epoch ? undefined : acceptor;
}

/** Handles a proposer's request to this node as a guardian of a register. */
export function onProposerRequest(turn: Turn, from: MemberId, request: Ask<Estate, Change>): void {
  const key = acceptorKey(request.owner, request.epoch);
  const acceptor = turn.state.acceptors.get(key);
  // Refuse a seed for an unknown epoch. Every guardian enlists before it is seeded, so this node has lost or deleted
  // its acceptor, and may already have voted in that epoch.
  if (acceptor === undefined && request.type === 'seed')
    return refuse(turn, from, request, 'abstains');
  if (acceptor === undefined && !enlist(turn, from, request))
    return refuse(turn, from, request, 'unseeded');
  if (acceptor && !isProposer(turn, from, request, acceptor))
    return refuse(turn, from, request, 'invalid');
  if (acceptor && isUnjustified(turn, from, request, acceptor)) return;
  if (acceptor && sealsReachableOwner(turn, from, request, acceptor))
    return refuse(turn, from, request, 'heard');
  stepAcceptor(turn, key, { type: 'ask', from, ask: request });
  if (from === request.owner && from !== turn.state.member && 'ballot' in request) {
    stepAcceptor(turn, key, { type: 'heard', bootNonce: request.ballot.bootNonce });
  }
  if (request.type === 'seed' && acceptor) scheduleSeedProof(turn, acceptor.record, request.seed);
}

/**
 * True if the sender may propose: the owner, a guardian, or a next guardian according to a proven or locally accepted
 * reconfiguration. A next guardian may need to fetch the reconfiguration. No other member gets a promise or a vote.
 */
function isProposer(
  turn: Turn,
  from: MemberId,
  request: Ask<Estate, Change>,
  acceptor: Acceptor,
): boolean {
  if (!('ballot' in request)) return true;
  const { owner, set, accepted } = acceptor.record;
  const latest = turn.env.replica.registers.latest(owner);
  return mayPropose(owner, [set, accepted?.cell.next, latest], from);
}

/** Gives an input to one acceptor, stores what it wants stored, and sends its answers. */
export function stepAcceptor(turn: Turn, key: string, input: AcceptorInput<Estate, Change>): void {
  const { state } = turn;
  const acceptor = state.acceptors.get(key);
  if (acceptor === undefined) return;
  const step = acceptorStep(registerRules(turn), acceptor, input);
  sliceOf(state, 'guarding').acceptors.set(key, step.state);
  for (const effect of step.effects) {
    if (effect.type === 'persist') {
      turn.effects.push({ type: 'persistAcceptor', record: effect.record });
    } else {
      const answer = withOwnerContact(turn, effect.to, effect.message, acceptor);
      sendRegisterMessage(turn, effect.to, { type: 'registerAnswer', answer });
    }
  }
}

/** Gives an input to every acceptor of one owner, or of all. */
export function stepAcceptors(
  turn: Turn,
  input: AcceptorInput<Estate, Change>,
  owner?: MemberId,
): void {
  for (const [key, { record }] of turn.state.acceptors) {
    if (owner === undefined || record.owner === owner) stepAcceptor(turn, key, input);
  }
}

/**
 * Becomes a guardian of a register's next epoch, if the current guardians are known. The owner must be a member, and
 * the request must come from it or one of those guardians, so that no peer can fill this disk with fictitious
 * registers.
 */
function enlist(turn: Turn, from: MemberId, request: Ask<Estate, Change>): boolean {
  if (request.type !== 'enlist') return false;
  const { state, env } = turn;
  const { owner, set, previous } = request;
  if (isBarredByCensus(state, owner) || !env.replica.admissions.wasAdmitted(owner)) return false;
  if (!mayPropose(owner, [previous], from)) return false;
  const guardian = { member: state.member, store: state.store };
  if (!isGuardian(set, guardian) || set.epoch !== request.epoch) return false;
  if (set.epoch !== previous.epoch + 1) return false;
  if (mayHaveDeletedEpoch(turn, owner, set.epoch)) return false;
  const provenSet = env.replica.registers.setOf(owner, previous.epoch);
  const storedSet = state.acceptors.get(acceptorKey(owner, previous.epoch))?.record.set;
  const isKnown = [provenSet, storedSet].some(
    (each) => each !== undefined && sameSet(each, previous),
  );
  if (!isKnown && !(isInitialEpoch(owner, previous) && from === owner)) {
    if (from === owner) deferEnlist(turn, request);
    return false;
  }
  if (!chargeEpochAllowance({ state, env }, owner)) return false;
  addAcceptor(state, enlistedRecord(owner, guardian, set, previous));
  return true;
}

/**
 * True if this node may have guarded the epoch and deleted it, with its votes. It must not join such an epoch again.
 */
function mayHaveDeletedEpoch({ env }: Turn, owner: MemberId, epoch: number): boolean {
  const { registers } = env.replica;
  if (isRetired(env.replica, owner)) return true;
  const provenEpoch = registers.latest(owner)?.epoch ?? 0;
  return registers.isGone(owner) ? provenEpoch >= epoch : provenEpoch > epoch;
}

/**
 * Retries an `enlist` request that arrived before this node could verify the owner's current guardians. It runs when a
 * proof of that owner's guardians arrives.
 */
export function retryDeferredEnlist(turn: Turn, owner: MemberId): void {
  const request = takeDeferredEnlist(turn, owner);
  if (request !== undefined) onProposerRequest(turn, owner, request);
}

/** True for a member that is force-forgotten, or is about to be. No member works on its register any more. */
export function isBarredByCensus(state: NodeState, member: MemberId): boolean {
  return (
    isShut(estateOf(state), member) || state.censuses.answered?.of.owners.includes(member) === true
  );
}

/** True for epoch 1, in which the owner stores its register alone. */
function isInitialEpoch(owner: MemberId, { epoch, members }: GuardianSet): boolean {
  return epoch === 1 && members.length === 1 && members[0]?.member === owner;
}

/**
 * Refuses a proposal. `unseeded`: this node has no value for that epoch, which must never be reported as an empty
 * register. `heard`: it is in contact with the owner, and does not vote for a seal. `invalid`: the sender may not
 * propose in this register.
 */
function refuse(
  turn: Turn,
  from: MemberId,
  { owner, epoch, ...request }: Ask<Estate, Change>,
  because: 'unseeded' | 'abstains' | 'heard' | 'invalid',
): void {
  if (request.type !== 'prepare' && request.type !== 'accept' && request.type !== 'seed') return;
  const { member, store } = turn.state;
  const answer: Answer<Estate> = {
    owner,
    epoch,
    guardian: { member, store },
    type: 'refused',
    of: request.type,
    ballot: request.type === 'seed' ? seedBallot : request.ballot,
    because,
    promised: seedBallot,
  };
  const acceptor = latestAcceptor(turn.state, owner);
  sendRegisterMessage(turn, from, {
    type: 'registerAnswer',
    answer: withOwnerContact(turn, from, answer, acceptor),
  });
}

// Early `enlist` requests: an owner asks this node to become its guardian before the proof of its current guardians has
// arrived. Example: in a mass join, a register moves to the first members that its owner knows, and soon after to four
// drawn ones. Gossip about the first move may reach those later than the request. The request waits briefly for the
// proof, which spares the owner its backoff. This node also syncs with the owner, in case the proof was published
// before the two connected.

/** The most owners whose `enlist` request may wait here for the proof of their current guardians. */
const maxDeferredEnlists = 64;
const enlistTimeoutMs = 5_000;

type EnlistRequest = Extract<Ask<Estate, Change>, { type: 'enlist' }>;

/** Keeps an owner's latest `enlist` request until the proof of its current guardians arrives. */
function deferEnlist(turn: Turn, ask: EnlistRequest): void {
  const { state, env } = turn;
  const { earlyEnlists } = sliceOf(state, 'guarding');
  const previousEnlist = earlyEnlists.get(ask.owner);
  const isWaiting = previousEnlist !== undefined && env.nowMs < previousEnlist.untilMs;
  // Sync only once, or an owner could trigger a sync with every repeated request.
  if (!isWaiting) requestDiff(turn, ask.owner, true);
  earlyEnlists.delete(ask.owner);
  earlyEnlists.set(ask.owner, {
    ask,
    untilMs: isWaiting ? previousEnlist.untilMs : env.nowMs + enlistTimeoutMs,
  });
  if (earlyEnlists.size <= maxDeferredEnlists) return;
  const [oldest] = earlyEnlists.keys();
  if (oldest !== undefined) earlyEnlists.delete(oldest);
}

/** Removes and returns the owner's waiting `enlist` request, unless it has expired. */
function takeDeferredEnlist({ state, env }: Turn, owner: MemberId): EnlistRequest | undefined {
  const deferredEnlist = state.earlyEnlists.get(owner);
  if (deferredEnlist === undefined) return undefined;
  sliceOf(state, 'guarding').earlyEnlists.delete(owner);
  return env.nowMs < deferredEnlist.untilMs ? deferredEnlist.ask : undefined;
}

// Limits how often one owner may enlist this node for a new epoch. Each may leave a permanent database row of up to a
// megabyte, and a Byzantine owner can change its guardians as often as it likes.

/** How many new epochs one owner may start on this node in a burst. The allowance refills by one per reclaim delay. */
export const maxEpochBurst = 32;

/** Charges one new epoch to the owner's allowance. False if that is used up; the owner then retries later. */
function chargeEpochAllowance(
  { state, env }: Pick<Turn, 'state' | 'env'>,
  owner: MemberId,
): boolean {
  const { epochAllowances } = sliceOf(state, 'guarding');
  const { left = maxEpochBurst, atMs = env.nowMs } = epochAllowances.get(owner) ?? {};
  const allowance = Math.min(maxEpochBurst, left + (env.nowMs - atMs) / state.tuning.reclaimMs);
  if (allowance < 1) return false;
  epochAllowances.set(owner, { left: allowance - 1, atMs: env.nowMs });
  return true;
}

/**
 * An owner may start only a limited number of epochs on this guardian. It regains this fraction of an epoch when the
 * guardian deletes an old one. The refund is partial, to limit how many proofs of new epochs an owner can cause.
 */
const epochRefundFraction = 7 / 8;

/**
 * Refunds part of an owner's allowance of new epochs, after this node has deleted one of its acceptors. Without the
 * refund, an owner in a cluster with much churn could not replace its guardians.
 */
export function refundEpochAllowance({ state }: Pick<Turn, 'state'>, owner: MemberId): void {
  const { epochAllowances } = sliceOf(state, 'guarding');
  const epochAllowance = epochAllowances.get(owner);
  if (epochAllowance !== undefined)
    epochAllowances.set(owner, {
      ...epochAllowance,
      left: epochAllowance.left + epochRefundFraction,
    });
}

/** Stops tracking the owners whose allowance of new epochs on this node has refilled completely. */
export function pruneFullEpochAllowances({ state, env }: Pick<Turn, 'state' | 'env'>): void {
  for (const [owner, { left, atMs }] of state.epochAllowances) {
    const isRefilled = env.nowMs - atMs >= (maxEpochBurst - left) * state.tuning.reclaimMs;
    if (isRefilled) sliceOf(state, 'guarding').epochAllowances.delete(owner);
  }
}
