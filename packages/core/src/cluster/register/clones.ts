/**
 * Stops clones permanently. A booted agent that learns of another start with its key disowns that start, by signing its
 * boot nonce. Its peers store the statement, and show it to every agent with that key.
 *
 * Guarantees: a state directory that learns that one of its starts is disowned neither allocates, votes nor sends
 * anything until an operator adopts it. A restart is never disowned, because the previous agent has ended before the new
 * boot nonce exists, and no other member can sign in its place.
 */
import { encode } from 'cborg';
import { fromHex, toHex } from '../../crypto/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { alarm } from '../../diagnostics/index.ts';
import { silentHeartbeats } from '../../register/index.ts';
import {
  type DisownedStart,
  type Input,
  type Message,
  maxDisownedStarts,
} from '../contract/index.ts';
import { stepAcceptors } from '../guarding/index.ts';
import { connectedPeers, noteAwaitsOperator } from '../members/index.ts';
import { isClone, send, sliceOf, type Turn } from '../state/index.ts';
import { storesRegisterAlone } from './quorum.ts';
import { awaitOperator, storeCloneRecord } from './unconfirmed.ts';

/** Loads what earlier starts stored about clones, and applies the operator's adoption. */
export function loadCloneRecord(turn: Turn, input: Extract<Input, { type: 'start' }>): void {
  const { clones } = sliceOf(turn.state, 'register');
  const { bootNonce, earlierStarts = [] } = input;
  clones.record = input.clones ?? clones.record;
  if (input.isAdopted) {
    const { disowned, isClone: wasClone } = clones.record;
    // The original of a clone kept voting, so peers must still bring these acceptors up to date.
    storeCloneRecord(turn, {
      disowned,
      adoptedAt: bootNonce,
      ...(wasClone && { isUnconfirmed: true }),
    });
  }
  const starts = [...earlierStarts, bootNonce];
  clones.ownStarts = starts.slice(Math.max(0, starts.indexOf(clones.record.adoptedAt ?? '')));
}

function signingBytes({ state }: Turn, start: string): Uint8Array {
  return encode(['hedgerow/disowned-start/1', state.network, start]);
}

/** Notes another start with this node's key. It takes only a few per heartbeat, because each causes disk writes. */
export function recordOtherStart({ state }: Turn, start: string): void {
  const { otherStarts, ownStarts } = sliceOf(state, 'register').clones;
  if (start === '' || ownStarts.includes(start) || otherStarts.has(start)) return;
  if (otherStarts.size < maxDisownedStarts) otherStarts.set(start, false);
}

/** Notes that a peer is in contact with another start of this node. */
export function recordCloneReport({ state, env }: Turn): void {
  sliceOf(state, 'register').clones.cloneReportedAtMs = env.nowMs;
}

/** True while such a report is recent. By then, a guardian has either repeated it or lost contact with that start. */
export function hasRecentCloneReport({ state, env }: Turn): boolean {
  const { cloneReportedAtMs = Number.NEGATIVE_INFINITY } = state.clones;
  return env.nowMs - cloneReportedAtMs < silentHeartbeats * state.tuning.heartbeatMs;
}

/** Clears the other starts, so that further ones can be reported. Call it once per heartbeat. */
export function clearOtherStarts({ state }: Turn): void {
  if (state.booted) sliceOf(state, 'register').clones.otherStarts.clear();
}

/**
 * True if the cluster has accepted this start, so that a waiting copy cannot stop the original. An agent without
 * guardians can boot by itself, and so also needs a peer's `hello`, which only the agent that connected first receives.
 */
function mayDisown({ state }: Turn): boolean {
  if (!state.booted || isClone(state)) return false;
  return (
    !storesRegisterAlone(state) ||
    (state.clones.hasReceivedHello === true && !state.needsConfirmation)
  );
}

/** Disowns the other starts that were reported. */
export function disownOtherStarts(turn: Turn): void {
  const { state, env } = turn;
  const { otherStarts } = sliceOf(state, 'register').clones;
  if (otherStarts.size === 0 || !mayDisown(turn)) return;
  for (const [start, isDone] of otherStarts) {
    if (isDone) continue;
    otherStarts.set(start, true);
    const signature = toHex(env.signer.sign(signingBytes(turn, start)));
    if (!isDisowned(turn, state.member, start))
      storeDisowned(turn, { member: state.member, start, signature });
    const disowned = disownedStarts(turn, state.member);
    for (const peer of connectedPeers(turn)) send(turn, peer, { type: 'disowned', disowned });
  }
}

/** The disowned starts of these members that this node has stored. */
export function disownedStarts(
  { state }: Turn,
  ...members: readonly MemberId[]
): readonly DisownedStart[] {
  return state.clones.record.disowned.filter(({ member }) => members.includes(member));
}

function isDisowned(turn: Turn, member: MemberId, start: string | undefined): boolean {
  return disownedStarts(turn, member).some((each) => each.start === start);
}

/** Stores a statement. It drops that member's oldest beyond the limit, and those of departed members. */
function storeDisowned(turn: Turn, statement: DisownedStart): void {
  const { record } = turn.state.clones;
  const others = record.disowned.filter(
    ({ member }) => member !== statement.member && !turn.env.replica.registers.isGone(member),
  );
  const latest = [...disownedStarts(turn, statement.member), statement].slice(-maxDisownedStarts);
  storeCloneRecord(turn, { ...record, disowned: [...others, ...latest] });
}

function isSigned(turn: Turn, { member, start, signature }: DisownedStart): boolean {
  const bytes = fromHex(signature);
  return bytes !== undefined && turn.env.verify(member, signingBytes(turn, start), bytes);
}

/** Handles a statement about this node or about its sender. */
function onDisowned(turn: Turn, from: MemberId, statement: DisownedStart): void {
  const { state } = turn;
  const { member, start } = statement;
  const isOwn = member === state.member && state.clones.ownStarts.includes(start);
  const isNewlyDisowned = member === from && !isDisowned(turn, member, start);
  if (isClone(state) || !(isOwn || isNewlyDisowned) || !isSigned(turn, statement)) return;
  if (isOwn) {
    storeCloneRecord(turn, { ...state.clones.record, isClone: true });
    return awaitOperator(turn, alarm('clone', 'disowned', {}));
  }
  storeDisowned(turn, statement);
  stepAcceptors(turn, { type: 'left', bootNonce: start }, member);
  notifyClone(turn, member);
}

function notifyClone(turn: Turn, member: MemberId): void {
  send(turn, member, { type: 'disowned', disowned: disownedStarts(turn, member) });
}

/** The start that sent a message, if the message names it. */
function senderBootNonce(message: Message): string | undefined {
  if (message.type === 'hello' || message.type === 'heartbeat') return message.bootNonce;
  if (message.type === 'register' && 'ballot' in message.ask) return message.ask.ballot.bootNonce;
  return undefined;
}

/** Learns what a member's message says about clones. Returns false if its sender or this node is one. */
export function passesCloneCheck(turn: Turn, from: MemberId, message: Message): boolean {
  if (isDisowned(turn, from, senderBootNonce(message))) {
    notifyClone(turn, from);
    return false;
  }
  if (message.type === 'hello' || message.type === 'disowned')
    for (const statement of message.disowned ?? []) onDisowned(turn, from, statement);
  // Only a booted agent sends these, so an earlier `hello` that awaited an operator came from its clone.
  if (message.type === 'heartbeat' || message.type === 'disowned')
    noteAwaitsOperator(turn, from, false);
  if (message.type === 'hello') {
    noteAwaitsOperator(turn, from, message.awaitsOperator === true);
    sliceOf(turn.state, 'register').clones.hasReceivedHello = true;
    reportSecondStart(turn, from, message.bootNonce);
  }
  return !isClone(turn.state);
}

/** Tells a member without guardians that two of its starts are connected. Otherwise its guardians do: see `recordOwnerContact`. */
function reportSecondStart(turn: Turn, from: MemberId, start: string): void {
  if ((turn.env.replica.registers.latest(from)?.members.length ?? 1) > 1) return;
  const { firstStarts } = sliceOf(turn.state, 'register').clones;
  const first = firstStarts.get(from) ?? start;
  firstStarts.set(from, first);
  if (first === start) return;
  for (const bootNonce of [first, start]) send(turn, from, { type: 'heartbeatReply', bootNonce });
}

/** Forgets which start of a member was connected. */
export function dropFirstStart({ state }: Turn, member: MemberId): void {
  sliceOf(state, 'register').clones.firstStarts.delete(member);
}
