/**
 * Gets a free range that ordinary requests do not bring, as when its owner is off. The node picks a block that no member
 * lists as a range, and asks for it by name: its owner if that answers, and otherwise the owner's guardians.
 *
 * Guarantee: the block moves as that of a requested address does, so a wrong pick only costs a refusal.
 */
import { formatPrefix, type Prefix, prefixOf, splitInto } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Pool } from '../../pool/types.ts';
import { quorumOf } from '../../register/index.ts';
import {
  keepsRanges,
  openRangesOf,
  spareSpaceInView,
  takesRanges,
  usableEstate,
} from '../blocks/index.ts';
import type { Message } from '../contract/index.ts';
import {
  awaitsGrant,
  pendingRequest,
  requestSpecificBlock,
  whyNotAcceptingGrants,
} from '../exchange/index.ts';
import { isDraining, isReachable, silentMs, stretchInCrowd } from '../members/index.ts';
import { knownGuardians } from '../recovery/index.ts';
import {
  type FreeRangeSearch,
  type FreeRangeTarget,
  mayOpenBlocks,
  type NodeState,
  sliceOf,
  type Turn,
  unusablePrefixes,
} from '../state/index.ts';
import { isOpeningBlock, pickUsableBlock, takesAnyBlock } from '../supply/index.ts';
import { otherGuardiansOf, ownerTimeoutMs, requestFromGuardians } from './guardians.ts';

/** The pause between two requests to the guardians, each of which waits for its turn. Milliseconds. */
const repeatMs = 250;
/** The time for one block. Guardians need two seconds to find a connected owner absent. Milliseconds. */
const targetTimeoutMs = 5_000;
/** A block that has left its owner's reserve gets this long to appear at a guardian. Milliseconds. */
const movingTimeoutMs = 1_500;
/** A waiting ADD or program repeats its request within this time. Milliseconds. */
const requestLifetimeMs = 2_000;
/** The longest pause after a pass over all owners, with and without a waiting ADD or program. Milliseconds. */
const maxPauseMs = { waiting: 2_000, idle: 60_000 };
/** A block is picked among this many at the start of a prefix. Blocks far apart would fragment it. */
const pickWindowBlocks = 16;
/** A pass over the owners ends after guardians have found this many blocks taken. */
const maxTakenBlocks = 256;

/** Advances the search for a free range in each pool of which this node needs one. */
export function seekFreeRanges(turn: Turn): void {
  const { state, env } = turn;
  const { freeRangeSearches: searches } = sliceOf(state, 'requests');
  for (const pool of state.pools.values()) {
    const need = rangeNeed(turn, pool);
    if (need === undefined) {
      searches.delete(pool.name);
      continue;
    }
    const search = searches.getOrInsertComputed(pool.name, () => newSearch(turn));
    if (need.isWaiting) search.nextAtMs = Math.min(search.nextAtMs, env.nowMs + maxPauseMs.waiting);
    if (env.nowMs >= search.nextAtMs) advanceSearch(turn, pool, search, need);
  }
}

/** Ordinary requests get a head start, in which they usually succeed. */
function newSearch({ state, env }: Turn): FreeRangeSearch {
  const nextAtMs = env.nowMs + stretchInCrowd(state, state.tuning.requestTimeoutMs);
  return { sinceMs: env.nowMs, nextAtMs, triedOwners: new Set(), takenBlocks: [] };
}

interface RangeNeed {
  /** True if an ADD or a program waits. Otherwise this node is a host without a range. */
  readonly isWaiting: boolean;
  /** The addresses that the range must avoid. */
  readonly excluded: readonly Prefix[];
}

/** Undefined unless this node needs a range from another member, and could accept it. */
function rangeNeed(turn: Turn, pool: Pool): RangeNeed | undefined {
  const { state, env } = turn;
  if (!takesRanges(state, pool) || !mayOpenBlocks(state)) return undefined;
  if (pool.disabled) return undefined;
  const request = state.wanted.has(pool.name) ? state.waitingRequests.get(pool.name) : undefined;
  const isWaiting = request !== undefined && env.nowMs - request.atMs < requestLifetimeMs;
  if (!isWaiting && !lacksRange(state, pool)) return undefined;
  if (state.isLeaving || !takesAnyBlock(state, pool)) return undefined;
  if (isOpeningBlock(state, pool.name) || whyNotAcceptingGrants(turn) !== undefined)
    return undefined;
  const excluded = [...(isWaiting ? request.excluded : []), ...unusablePrefixes(state, pool.name)];
  const hasOwnBlock = pickUsableBlock(usableEstate(turn, 'open'), pool, excluded) !== undefined;
  return hasOwnBlock ? undefined : { isWaiting, excluded };
}

function lacksRange(state: NodeState, pool: Pool): boolean {
  return keepsRanges(state, pool) && !isDraining(state) && openRangesOf(state, pool).length === 0;
}

function advanceSearch(turn: Turn, pool: Pool, search: FreeRangeSearch, need: RangeNeed): void {
  const { nowMs } = turn.env;
  search.nextAtMs = nowMs + repeatMs;
  search.target &&= followTarget(turn, pool, search, search.target);
  if (search.target === undefined && awaitsGrant(turn, pool)) return;
  search.target ??= pickTarget(turn, pool, search, need.excluded);
  if (search.target !== undefined) return requestTarget(turn, pool, search, search.target);
  search.triedOwners.clear();
  search.takenBlocks = [];
  const limitMs = need.isWaiting ? maxPauseMs.waiting : maxPauseMs.idle;
  search.nextAtMs += Math.min(limitMs, (nowMs - search.sinceMs) / 4);
}

/** The target from now on. It follows the block to a guardian that has reclaimed it, and ends when its time is up. */
function followTarget(
  turn: Turn,
  pool: Pool,
  search: FreeRangeSearch,
  target: FreeRangeTarget,
): FreeRangeTarget | undefined {
  const { nowMs, replica } = turn.env;
  const owner = replica.view.lookup(pool.name, target.block)?.owner;
  if (owner === target.owner) {
    if (nowMs < target.untilMs) return target;
    search.triedOwners.add(owner);
    return undefined;
  }
  const isReclaimed = owner !== undefined && otherGuardiansOf(turn, target.owner).includes(owner);
  return isReclaimed && owner !== turn.state.member
    ? newTarget(turn, target.block, owner)
    : undefined;
}

function newTarget({ state, env }: Turn, block: Cidr, owner: MemberId): FreeRangeTarget {
  const untilMs = env.nowMs + stretchInCrowd(state, targetTimeoutMs);
  return { block, owner, sinceMs: env.nowMs, untilMs, askOwnerAtMs: 0, refusers: new Set() };
}

/** Picks a block of the most promising owner. Chance decides the rest, so that concurrent searches pick different ones. */
function pickTarget(
  turn: Turn,
  pool: Pool,
  { triedOwners, takenBlocks }: FreeRangeSearch,
  excluded: readonly Prefix[],
): FreeRangeTarget | undefined {
  const { env } = turn;
  if (takenBlocks.length >= maxTakenBlocks) return undefined;
  const [best] = [...spareSpaceInView(turn, pool, [...excluded, ...takenBlocks])]
    .filter(([owner]) => !triedOwners.has(owner) && !env.replica.registers.isGone(owner))
    .map(([owner, prefixes]) => ({ owner, prefixes, rank: rankOwner(turn, owner) + env.random() }))
    .sort((a, b) => a.rank - b.rank);
  if (best === undefined) return undefined;
  const blocks = candidateBlocks(pool, best.prefixes);
  const block = blocks[Math.floor(env.random() * blocks.length)];
  return block && newTarget(turn, formatPrefix(block), best.owner);
}

/** 0 for a connected owner, 1 for one with a connected quorum of guardians, and otherwise 2. */
function rankOwner(turn: Turn, owner: MemberId): number {
  if (isReachable(turn.state, owner)) return 0;
  const set = knownGuardians(turn, owner);
  return set !== undefined && connectedGuardians(turn, owner).length >= quorumOf(set) ? 1 : 2;
}

function connectedGuardians(turn: Turn, owner: MemberId): readonly MemberId[] {
  return otherGuardiansOf(turn, owner).filter((member) => isReachable(turn.state, member));
}

/**
 * The first blocks of the smallest prefix that has several, which splits the owner's space least. Single blocks come
 * last, because those in hold-down and those that were just opened look the same.
 */
function candidateBlocks({ blockLength }: Pool, prefixes: readonly Prefix[]): readonly Prefix[] {
  const [smallest] = prefixes
    .filter(({ length }) => length < blockLength)
    .sort((a, b) => b.length - a.length);
  if (smallest === undefined) return prefixes;
  return Iterator.from(splitInto(smallest, blockLength)).take(pickWindowBlocks).toArray();
}

function requestTarget(
  turn: Turn,
  pool: Pool,
  search: FreeRangeSearch,
  target: FreeRangeTarget,
): void {
  const { state, env } = turn;
  const { block, owner } = target;
  const mayAskOwner = !awaitsGrant(turn, pool) || pendingRequest(turn, pool.name)?.block === block;
  if (mayAskOwner && env.nowMs >= target.askOwnerAtMs) {
    target.askOwnerAtMs = env.nowMs + stretchInCrowd(state, state.tuning.requestTimeoutMs);
    requestSpecificBlock(turn, pool, block);
  }
  const isSilent = Math.min(env.nowMs - target.sinceMs, silentMs(turn, owner)) >= ownerTimeoutMs;
  if (isReachable(state, owner) && !isSilent) return;
  const refusal = requestFromGuardians(turn, pool, block, owner);
  if (refusal !== undefined) noteRefusal(turn, search, target, state.member, refusal.cause);
}

/** Handles a refusal of the picked block, by its owner or by one of the owner's guardians. */
export function onFreeRangeRefused(
  turn: Turn,
  from: MemberId,
  { pool, block, cause }: Extract<Message, { type: 'refusal' }>,
): void {
  const search = sliceOf(turn.state, 'requests').freeRangeSearches.get(pool);
  const target = search?.target;
  if (search === undefined || target === undefined || target.block !== block) return;
  if (from === target.owner || otherGuardiansOf(turn, target.owner).includes(from))
    noteRefusal(turn, search, target, from, cause);
}

/** Turns to another block if this one is taken, and to another owner if neither this one nor its guardians can help. */
function noteRefusal(
  turn: Turn,
  search: FreeRangeSearch,
  target: FreeRangeTarget,
  from: MemberId,
  cause: string | undefined,
): void {
  const { nowMs } = turn.env;
  const { owner, refusers } = target;
  if (cause === 'owner-open' || (cause === 'hold-down' && from !== owner)) {
    search.takenBlocks.push(prefixOf(target.block));
    search.target = undefined;
    search.nextAtMs = nowMs;
  } else if (cause === 'moving' && from !== owner) {
    target.untilMs = Math.min(target.untilMs, nowMs + movingTimeoutMs);
  } else if (cause !== 'owner-reachable') {
    refusers.add(from);
    const isHopeless =
      from === owner || connectedGuardians(turn, owner).every((each) => refusers.has(each));
    if (isHopeless) target.untilMs = search.nextAtMs = nowMs;
  }
}

/** The next time at which a search for a free range has work to do. */
export function freeRangesWakeMs({ freeRangeSearches }: NodeState): number {
  let wakeMs = Number.POSITIVE_INFINITY;
  for (const { nextAtMs } of freeRangeSearches.values()) wakeMs = Math.min(wakeMs, nextAtMs);
  return wakeMs;
}
