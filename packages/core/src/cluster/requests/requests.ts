/**
 * Serves a container that requests a specific address whose block is not open on this node. The node opens the block
 * from its reserve, or requests it from its owner. If the owner does not answer, the node also asks the owner's
 * guardians.
 *
 * Guarantee: while the container waits, the request's field `obstacle` gives the reason.
 */
import { formatPrefix, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { blockOf, bookPool } from '../../book/index.ts';
import type { BlockObstacle } from '../../claims/messages/owners.ts';
import type { MemberId } from '../../crypto/types.ts';
import { containing } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import { usableEstate } from '../blocks/index.ts';
import type { Message } from '../contract/index.ts';
import { whyNotAcceptingGrants } from '../exchange/index.ts';
import { seemsAlive, silentMs } from '../members/index.ts';
import { knownGuardians } from '../recovery/index.ts';
import { hasOwnQuorum } from '../register/index.ts';
import {
  type AddressRequest,
  blockKey,
  estateOf,
  isOutsideZone,
  isStickyAwaited,
  mayOpenBlocks,
  type NodeState,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { acquireBlock, isBarredByNamedRanges, isTooFragmented } from '../supply/index.ts';
import { ownerTimeoutMs, requestFromGuardians } from './guardians.ts';

/**
 * A request expires if it is not repeated within this time. A waiting plugin repeats it at least once a second.
 * Milliseconds.
 */
const requestLifetimeMs = 2_000;
/** The least time between two requests for the block of a requested address. */
const retryIntervalMs = 190;
/**
 * The wait before the guardians are asked for a sticky address. It exceeds `ownerTimeoutMs` because such a request is
 * repeated less often.
 */
const stickyOwnerTimeoutMs = 2_000;

/** Starts or continues to fetch the block of an address that a plugin or program has requested in the pool `name`. */
export function onAddressRequested(turn: Turn, name: string, address: Cidr): void {
  const { state, env } = turn;
  const pool = state.pools.get(name);
  if (pool === undefined) return;
  const { requests } = sliceOf(state, 'requests');
  const block = formatPrefix(blockOf(bookPool(pool), prefixOf(address)));
  const key = blockKey(name, block);
  const owner = env.replica.view.lookup(name, block)?.owner;
  const existing = requests.get(key);
  const isRepeat =
    existing !== undefined &&
    existing.owner === owner &&
    (env.nowMs - existing.atMs < requestLifetimeMs || existing.repeatAtMs !== undefined);
  if (isRepeat && env.nowMs - existing.atMs < retryIntervalMs) return;
  const request: AddressRequest = isRepeat
    ? existing
    : { pool: name, block, owner, sinceMs: env.nowMs, atMs: env.nowMs };
  // A named range is requested after long pauses, during which an owner that has answered has nothing to say.
  const wasAnswered =
    request.repeatAtMs !== undefined && (request.ofOwner?.atMs ?? -1) >= request.atMs;
  request.atMs = env.nowMs;
  requests.set(key, request);
  // Request a sticky address only once from here, because the names module repeats that request.
  if (!isRepeat || !isStickyAwaited(state, name, block)) acquireBlock(turn, pool, block, true);
  if (whyCannotOpenBlock(turn, pool, block) === undefined)
    askGuardiansIfUnanswered(turn, pool, request, wasAnswered);
  request.obstacle = obstacleOf(turn, pool, request);
}

function askGuardiansIfUnanswered(
  turn: Turn,
  pool: Pool,
  request: AddressRequest,
  wasAnswered: boolean,
): void {
  const { state, env } = turn;
  const { owner, block } = request;
  if (owner === undefined || owner === state.member) return;
  if (whyNotAcceptingGrants(turn) !== undefined) return;
  const waitedMs = Math.min(env.nowMs - request.sinceMs, silentMs(turn, owner));
  const limitMs = isStickyAwaited(state, pool.name, block) ? stickyOwnerTimeoutMs : ownerTimeoutMs;
  request.isUnanswered = (!wasAnswered && waitedMs >= limitMs) || !seemsAlive(turn, owner);
  if (!request.isUnanswered) return;
  const refusal = requestFromGuardians(turn, pool, block, owner);
  if (refusal !== undefined) recordGuardianRefusal(request, { ...refusal, atMs: env.nowMs });
}

/**
 * Records a guardian's refusal. `moving` does not replace a recent, more specific cause: a guardian says that when its
 * proposal found no quorum, and another guardian's answer explains why.
 */
function recordGuardianRefusal(
  request: AddressRequest,
  answer: NonNullable<AddressRequest['ofGuardian']>,
): void {
  const { cause = 'moving', atMs = 0 } = request.ofGuardian ?? {};
  const isLessSpecific =
    answer.cause === 'moving' && cause !== 'moving' && answer.atMs - atMs < requestLifetimeMs / 2;
  if (!isLessSpecific) request.ofGuardian = answer;
}

/** Records that the block of a requested address was refused, by its owner or by one of the owner's guardians. */
export function onRequestRefused(
  turn: Turn,
  from: MemberId,
  { pool: name, block = '', cause, message }: Extract<Message, { type: 'refusal' }>,
): void {
  const { state, env } = turn;
  const request = sliceOf(state, 'requests').requests.get(blockKey(name, block));
  const pool = state.pools.get(name);
  if (request?.owner === undefined || pool === undefined) return;
  const answer = { cause, message, atMs: env.nowMs };
  if (from === request.owner) Object.assign(request, { ofOwner: answer, isUnanswered: false });
  else if (knownGuardians(turn, request.owner)?.members.some(({ member }) => member === from))
    recordGuardianRefusal(request, answer);
  request.obstacle = obstacleOf(turn, pool, request);
}

function expiryMs({
  atMs,
  repeatAtMs,
}: Readonly<Pick<AddressRequest, 'atMs' | 'repeatAtMs'>>): number {
  return repeatAtMs ?? atMs + requestLifetimeMs;
}

/** Drops the requests that are served or were not repeated. */
export function expireRequests({ state, env }: Turn): void {
  const { requests } = sliceOf(state, 'requests');
  for (const [key, request] of requests) {
    const isServed = state.blocks.get(key)?.phase === 'open';
    if (isServed || env.nowMs >= expiryMs(request)) requests.delete(key);
  }
}

/** Returns the earliest time at which a container's request for a specific address expires. */
export function requestsWakeMs({ requests }: NodeState): number {
  let wakeMs = Number.POSITIVE_INFINITY;
  for (const request of requests.values()) wakeMs = Math.min(wakeMs, expiryMs(request));
  return wakeMs;
}

// This section explains why the block of a requested address is not open yet, for the plugin's error message.

/**
 * How long a guardian's refusal to reclaim a requested block stays valid, in milliseconds. Refusals must expire,
 * because a guardian just stops repeating its refusal once it starts the reclaim.
 */
const refusalLifetimeMs = 1_200;

const disputedMessage = 'its ownership is disputed: see `hedgerow dispute ls`';

/** Replaces the owner's message for the causes that it words in terms of the protocol. */
const ownerRefusalTexts: ReadonlyMap<string | undefined, string> = new Map([
  ['donor', 'that host is starting, reaches too few others, or cannot write to its database'],
  ['rereading', 'that host is checking which addresses it owns'],
  ['fragmented', "that host's addresses are too scattered for it to split off another"],
  ['pool', 'this host has reached its quota of this pool'],
  ['partners', 'that host has exchanged addresses with too many hosts'],
  ['published', 'that host has moved too many addresses recently'],
  ['unaccepted', 'this host has not accepted the addresses that it was sent earlier'],
  ['requester-removed', 'this host is no longer part of the cluster'],
  ['fence-unconfirmed', 'the pool is being migrated, and this host has not confirmed that yet'],
  ['ahead', 'that host seems to run on an outdated copy of its disk'],
  ['behind', 'this host seems to run on an outdated copy of its disk'],
]);

/** Returns why this node cannot open the block of a requested address, or undefined if it can. */
function whyCannotOpenBlock({ state }: Turn, pool: Pool, block: Cidr): string | undefined {
  if (pool.disabled === true) return 'the pool is disabled';
  if (isOutsideZone(state, pool.name)) return "the pool does not serve this host's zone";
  if (isBarredByNamedRanges(state, pool, block))
    return 'it is outside the ranges that the option "range" names for this host';
  if (state.isLeaving) return 'this host is leaving the cluster';
  if (!hasOwnQuorum(state)) return 'this host reaches too few other hosts';
  if (!mayOpenBlocks(state)) return 'this host has not finished starting';
  if (state.retryAtMs !== undefined) return 'this host cannot write to its database';
  if (!isTooFragmented(estateOf(state), pool)) return undefined;
  return 'this host has too many widely scattered fixed addresses';
}

/** Returns the reason why the block of a requested address is not open on this node yet. */
function obstacleOf(turn: Turn, pool: Pool, request: AddressRequest): BlockObstacle {
  const { state, env } = turn;
  const localReason = whyCannotOpenBlock(turn, pool, request.block);
  if (request.owner === state.member)
    return { kind: 'own', detail: localReason ?? whyOwnBlockIsNotOpen(turn, request) };
  const reason = localReason ?? whyNotAcceptingGrants(turn);
  if (reason !== undefined) return { kind: 'requester', detail: reason };
  if (env.replica.view.lookup(pool.name, request.block)?.disputed)
    return { kind: 'refused', detail: disputedMessage };
  return remoteObstacle(turn, request);
}

function remoteObstacle(turn: Turn, request: AddressRequest): BlockObstacle {
  const { env } = turn;
  const { owner = '', ofOwner, ofGuardian, isUnanswered } = request;
  const isGuardianRefusalRecent =
    ofGuardian !== undefined && env.nowMs - ofGuardian.atMs < refusalLifetimeMs;
  const isOwnerAbsent =
    !seemsAlive(turn, owner) ||
    (isUnanswered === true && env.nowMs - (ofOwner?.atMs ?? 0) >= refusalLifetimeMs);
  if (isOwnerAbsent) {
    if (!isGuardianRefusalRecent) return { kind: 'unreachable' };
    if (ofGuardian.cause === 'hold-down') return { kind: 'hold-down' };
    if (ofGuardian.cause === 'owner-reachable')
      return {
        kind: 'requester',
        detail: 'this host cannot reach that host, although others can',
      };
    return { kind: 'unreachable', detail: ofGuardian.message };
  }
  if (ofOwner === undefined) return { kind: 'pending' };
  const { cause, message } = ofOwner;
  const detail = ownerRefusalTexts.get(cause) ?? message;
  if (cause === 'in-use' || cause === 'hold-down') return { kind: cause };
  return { kind: cause === 'cooldown' ? 'idle' : 'refused', detail };
}

function whyOwnBlockIsNotOpen({ state, env }: Turn, { pool, block }: AddressRequest): string {
  const estate = estateOf(state);
  const prefix = prefixOf(block);
  const use = containing(estate.holdings, pool, prefix)?.use;
  if (use === undefined) return 'it is moving to another host';
  if (use === 'resting') return 'it stays unused in case a forgotten host still has it';
  if (!containing(usableEstate({ state, env }, 'own').holdings, pool, prefix))
    return `${disputedMessage}, or containers of an earlier member on this machine use it`;
  const phase = state.blocks.get(blockKey(pool, block))?.phase;
  if (phase === 'withdrawing' || phase === 'closed')
    return 'its block can be used again only when it is empty and its cooldown has ended';
  return 'this host is still preparing it';
}
