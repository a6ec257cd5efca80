/**
 * The start of a node, in order:
 *
 *  1. It keeps the registers of others from the first moment.
 *  2. It reads its own register from the guardians. One that its own store keeps, while other members are known, must
 *     be confirmed by one of them: the disk may be from the past.
 *  3. It writes the boot nonce of this start. Once that is stored the node has booted, and opens its blocks.
 */
import type { MemberId } from '../../crypto/types.ts';
import { alarm } from '../../diagnostics/index.ts';
import type { SignedRecord } from '../../entries/types.ts';
import {
  learnSeal,
  letGoAtStart,
  noteFound,
  openAll,
  quarantine,
  shutAll,
  valueChanged,
} from '../blocks/index.ts';
import type { Input, Message } from '../contract/index.ts';
import { feedAll, onSign, takeUp } from '../guarding/index.ts';
import { livingMembers } from '../members/index.ts';
import { planSync } from '../replication/index.ts';
import { type Durable, estateOf, type NodeState, sliceOf, type Turn } from '../state/index.ts';
import { intend, isChangeOnItsWay } from '../writes/index.ts';
import { contradicts, learnGivenBefore, learnPublished } from './doubts.ts';
import { isKeptAlone } from './inReach.ts';
import { endHandOver, openOwn, readOwn } from './own.ts';

type Start = Extract<Input, { type: 'start' }>;
type Hello = Extract<Message, { type: 'hello' }>;

/** Takes over what the disk has, and begins to find out whether it is still true. */
export function start(turn: Turn, input: Start): void {
  const { state, env } = turn;
  const { nowMs } = env;
  const own = sliceOf(state, 'register');
  planSync(turn, input.isAlone === true);
  own.startedAtMs = nowMs;
  own.heartbeatAtMs = nowMs + state.tuning.heartbeatMs * env.random();
  own.bootNonce = input.bootNonce;
  own.nonces = input.nonces ?? [input.register.estate.bootNonce];
  for (const record of input.acceptors ?? []) takeUp(state, record);
  noteFound(turn, input.found ?? []);
  if (input.suspicion !== undefined) suspect(turn, input.suspicion);
  valueChanged(turn);
  openOwn(turn);
  learnGivenBefore(turn);
  letGoAtStart(turn);
  const isOwn = isKeptAlone(state) && input.isAlone !== true;
  own.needsConfirmation = isOwn && othersOf(turn).length > 0;
  // The disk may be from just before guardians took the register. One that has heard nothing since publishes that sooner than this.
  const isFirst = estateOf(state).bootNonce === '';
  if (isOwn && !isFirst) own.listensUntilMs = nowMs + state.tuning.listenMs;
}

/** Other members, as far as the own set knows. */
function othersOf(turn: Turn): readonly MemberId[] {
  return livingMembers(turn).filter((member) => member !== turn.state.member);
}

/**
 * The agent has reason to think that this disk is a copy, or from the past: this node stops, and keeps no registers.
 */
function suspect(turn: Turn, reason: string): void {
  feedAll(turn, { type: 'suspect', reason });
  quarantine(turn, '', alarm('clone', 'machine-changed', { detail: reason }));
}

/**
 * True once this start may trust what it has as its register: the guardians told it, another member confirmed it, or
 * no other member is known after a moment of listening.
 */
export function isConfirmed(state: NodeState, nowMs: number): boolean {
  if (!state.register.isRead || nowMs < state.listensUntilMs) return false;
  return !state.needsConfirmation || !isKeptAlone(state);
}

/**
 * True while what the disk says of this node's own register may be long past: nothing is written to it before another
 * member has confirmed it. Example: the disk went back to when this node kept its register itself. An acknowledgement
 * that comes before any greeting would be decided in an epoch that has ended.
 */
export function awaitsConfirmation(state: NodeState): boolean {
  return !state.booted && state.needsConfirmation && isKeptAlone(state);
}

/** Writes the boot nonce once nothing stands against it. */
export function bootWhenReady(turn: Turn): void {
  const { state } = turn;
  // The proof may have come while the boot nonce was on its way to the own disk: that write counts for nothing.
  if (isKeptByOthers(turn)) learnProof(turn, state.member);
  if (state.booted || state.isInDoubt || !isConfirmed(state, turn.env.nowMs)) return;
  if (estateOf(state).sealed || state.bootNonce === '') return;
  if (isChangeOnItsWay(state, 'boot')) return;
  intend(turn, { kind: 'change', change: { kind: 'boot', bootNonce: state.bootNonce } });
}

/** The boot nonce of this start is in the register: its blocks may be opened. */
export function boot(turn: Turn, durable: Durable): void {
  if (isKeptByOthers(turn)) return;
  sliceOf(turn.state, 'register').booted = true;
  openAll(turn, durable);
}

/** True when this store takes itself for the only one that keeps its register, and others prove that they do. */
function isKeptByOthers({ state, env }: Turn): boolean {
  return (
    state.register.self !== undefined && env.replica.registers.latest(state.member) !== undefined
  );
}

/**
 * A peer greets with what it knows of this node: the latest epoch of its register, and the grants between the two.
 * Where that is more than this node's register says, the disk may have gone back in time (see doubts.ts).
 */
export function learnCounters(turn: Turn, from: MemberId, { about, bootNonce, hash }: Hello): void {
  const { state, env } = turn;
  onSign(turn, from, { type: 'heard', bootNonce });
  const own = sliceOf(state, 'register');
  const { register } = own;
  if (!register.isRead) return;
  // With two members there are no guardians that this peer may not have heard of yet.
  const isListening = env.nowMs < state.listensUntilMs;
  if (isListening && hash === env.replica.mark() && othersOf(turn).length < 2)
    own.listensUntilMs = 0;
  const known = register.proposing?.proposer.set.epoch ?? 0;
  if (isKeptAlone(state) && about.epoch > known) {
    // Guardians keep this node's register by now. The proof of that comes as soon as the two sets are compared.
    own.needsConfirmation = true;
    return;
  }
  if (contradicts(turn, from, about)) {
    register.doubtedBy.add(from);
    // An heir may have taken reserve over since this register was last read: then its guardians say so.
    if (register.proposing !== undefined) return readOwn(turn);
    own.needsConfirmation = true;
    return learnPublished(turn);
  }
  register.doubtedBy.delete(from);
  if (register.doubtedBy.size > 0) return;
  own.needsConfirmation = false;
  // Who has given this node up greets it like anybody else: that shows once the two have the same set.
  if (isKeptAlone(state) && hash === env.replica.mark()) register.doubt = undefined;
}

/** A member has a later checkpoint, so others exist that this disk may not know of: an unbooted start waits for one of them to confirm it. */
export function requireConfirmation({ state }: Turn): void {
  if (!state.booted && isKeptAlone(state)) sliceOf(state, 'register').needsConfirmation = true;
}

/** This node gives all other members up: nobody is left who could confirm its register. */
export function trustAlone({ state }: Turn): void {
  sliceOf(state, 'register').needsConfirmation = false;
}

/**
 * A proof about this node's register came: others keep it now, or it was ended, while this node knew nothing of that.
 */
export function learnProof(turn: Turn, owner: MemberId): void {
  const { state, env } = turn;
  const own = sliceOf(state, 'register');
  const { register } = own;
  if (owner !== state.member) return;
  learnSeal(turn);
  const isEnded = env.replica.registers.isGone(owner) && estateOf(state).sealed !== true;
  if (!isEnded && env.replica.registers.latest(owner) !== undefined) endHandOver(turn);
  if (register.self === undefined) {
    if (isEnded) readOwn(turn);
    return;
  }
  if (env.replica.registers.latest(owner) === undefined || state.inFlight?.isSelf) return;
  // Example: a new, empty disk under an old key. The node has booted on an empty register of its own: that counts for nothing.
  // Or the first member's disk went back to when it was alone: blocks that it opened since may be others'.
  own.booted = false;
  shutAll(turn, 'doubt');
  register.isRead = false;
  own.needsConfirmation = false;
  openOwn(turn);
}

/** Records came that take reserve of this node over: it was taken for dead. Its register says what is left. */
export function learnReclaims(turn: Turn, records: readonly SignedRecord[]): void {
  const { state } = turn;
  if (state.register.proposing === undefined) return;
  const taken = records.filter(({ body }) => body.kind === 'reclaim');
  if (taken.length === 0) return;
  const ours = new Set(estateOf(state).holdings.map((holding) => holding.record));
  const isOurs = taken.some(({ body }) => body.predecessors.some((each) => ours.has(each)));
  if (isOurs) readOwn(turn);
}
