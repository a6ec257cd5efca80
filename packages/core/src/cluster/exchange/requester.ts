/**
 * The requester's side of a grant: rounds of requests for space in one pool.
 *
 * A round asks one donor at a time, chosen at random and weighted by what it owns in the view. Donors that others
 * recommend come first, and none is asked twice in a round. After an unsuccessful round this node backs off, and
 * `status` shows the donors' answers.
 */
import { prefixOf, sizeOf } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { alarm } from '../../diagnostics/index.ts';
import { isTradedOut, mayTrade } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import { countInZones, servesZone } from '../../pool/zones.ts';
import {
  capacityOf,
  countFreeAddresses,
  seemsToHaveSpare,
  takesRanges,
  usableShares,
} from '../blocks/index.ts';
import type { Message } from '../contract/index.ts';
import {
  activeMembers,
  answerTimeoutMs,
  expectedMemberCount,
  hasSynchronized,
  isDraining,
  isMemberDeleted,
  isReachable,
  mayBeReachable,
  ownersOf,
} from '../members/index.ts';
import { mayWriteRegister, readOwnRegister } from '../register/index.ts';
import { firstSyncDeadlineMs } from '../replication/index.ts';
import {
  backlogBlocks,
  estateOf,
  isLargeCluster,
  isOutsideZone,
  type NodeState,
  newPoolDemand,
  type PoolDemand,
  type RequestRound,
  raiseAlarm,
  send,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { storedAcceptCounter } from '../writes/index.ts';
import { generationFloorField } from './generations.ts';
import {
  awaitsGrant,
  expectGrant,
  keepsNoSpare,
  noteGrantRefused,
  pendingRequest,
} from './noSpare.ts';
import { grantPartnerState } from './partners.ts';
import { deferIfNotAcceptingGrants } from './readiness.ts';
import {
  foundNoReserve,
  lacksBlockAfterRetries,
  markOutOfReserve,
  starvedPrefixLength,
} from './starvation.ts';

type Refusal = Extract<Message, { type: 'refusal' }>;
type MemberFilter = (member: MemberId) => boolean;

/** The most donors that this node asks in one round if it only refills its reserve. */
const maxRefillDonors = 3;

/**
 * The limit on donors that a round of requests for space dials in a large cluster when a block is needed. Each costs a
 * connection, and their refusals point to larger owners. The next round asks others.
 */
const maxDialledDonors = 32;

/**
 * A round of requests for space prefers unconnected donors with plenty of space only until it has asked this many
 * donors. An unconnected donor may be powered off, which would delay a waiting container.
 */
const maxUnconnectedTries = 2;

/**
 * How many consecutive grants may arrive for a waiting ADD whose network excludes addresses before request rounds back
 * off.
 */
const maxUnhelpfulGrants = 16;

/** The request state of a pool. It is created on first use, because pools can be added later. */
function poolDemand(state: NodeState, pool: string): PoolDemand {
  const { demands } = sliceOf(state, 'exchange');
  const demand = demands.get(pool) ?? newPoolDemand();
  demands.set(pool, demand);
  return demand;
}

/** Why this node requests space. */
interface RequestReason {
  /**
   * True if this node has no block left to open. Its urgent round of requests then overrides any round or backoff that
   * only served to refill the reserve.
   */
  readonly needed: boolean;
  /** The waiting ADD excludes addresses, so not every block would help. */
  readonly isChoosy: boolean;
}

/**
 * Starts a round of requests for space. Does nothing while a round or the pause after it lasts, or if this node could
 * accept no grant.
 */
export function requestSpace(turn: Turn, pool: Pool, { needed, isChoosy }: RequestReason): void {
  const { state, env } = turn;
  if (env.nowMs < (firstSyncDeadlineMs(state) ?? 0)) return;
  // Until its first sync, a joining node knows no other member, and would ask for half of the pool.
  if (takesRanges(state, pool) && !hasSynchronized(turn)) return;
  if (awaitsGrant(turn, pool)) return;
  const demand = poolDemand(state, pool.name);
  if (demand.round !== undefined && (demand.round.needed || !needed)) return;
  if (env.nowMs < demand.pausedUntilMs && (demand.pausesAll || !needed)) return;
  if (deferIfNotAcceptingGrants(turn)) return;
  // Count an ADD as waiting only if no address is free, because one may have been released since its plugin asked for a
  // block.
  const isWaiting = state.wanted.has(pool.name) && countFreeAddresses(state, pool) === 0;
  const isStarved =
    needed &&
    (isWaiting || lacksBlockAfterRetries(turn, pool, demand.pauseMs)) &&
    foundNoReserve(demand);
  if (isStarved) markOutOfReserve(turn, pool.name);
  const length = isStarved ? starvedPrefixLength : prefixLengthToRequest(turn, pool);
  const round: RequestRound = {
    length,
    needed,
    isChoosy,
    tried: new Set(),
    hinted: [],
    asked: undefined,
    deadlineMs: 0,
  };
  demand.round = round;
  demand.answers = new Map();
  requestFromNextDonor(turn, pool, demand, round);
}

/**
 * The prefix length to request: the fair share, which is the usable blocks divided by the member count, and at least
 * one block. It does not depend on what the node owns. Smaller requests would fragment the pool, and each fragment
 * costs one record per transfer. A node requests more if its waiting ADDs need more, and a draining node requests
 * only that. One that keeps no spare requests one block, and later as many as it has, so that it needs few grants.
 */
function prefixLengthToRequest(turn: Turn, pool: Pool): number {
  const { zones } = turn.env.replica;
  const memberCount = pool.zone
    ? countInZones(pool.zone, zones)
    : Math.max(activeMembers(turn).length, expectedMemberCount(turn.state));
  const owners = ownersOf(turn, pool.name).filter((owner) => !isMemberDeleted(turn.state, owner));
  const shareCount = Math.max(2, memberCount, owners.length);
  const usableLength =
    pool.blockLength - Math.ceil(Math.log2(Math.max(1, capacityOf(pool).blocks)));
  const fairLength = usableLength + Math.ceil(Math.log2(shareCount));
  const backlog = backlogBlocks(turn.state, pool.name, turn.env.nowMs);
  const backlogLength = Math.max(usableLength, pool.blockLength - Math.ceil(Math.log2(backlog)));
  if (isDraining(turn.state)) return backlogLength;
  if (!keepsNoSpare(turn, pool)) return Math.min(backlogLength, fairLength);
  const open = [...turn.state.blocks.values()].filter((block) => block.pool === pool.name);
  const doublingLength = pool.blockLength - Math.floor(Math.log2(Math.max(1, open.length)));
  return Math.min(backlogLength, Math.max(fairLength, doublingLength));
}

function requestFromNextDonor(
  turn: Turn,
  pool: Pool,
  demand: PoolDemand,
  round: RequestRound,
): void {
  if (deferIfNotAcceptingGrants(turn) || awaitsGrant(turn, pool)) {
    demand.round = undefined;
    return;
  }
  const donor = nextDonor(turn, pool, round);
  if (donor === undefined) return backOff(turn, demand, round);
  if (isLikelyToGrant(turn, pool, round, donor)) expectGrant(turn, pool, donor);
  round.tried.add(donor);
  askDonor(turn, pool, round, donor);
}

/** Sends the round's request. A repeat is safe: a donor makes one grant at a time to each member. */
function askDonor(turn: Turn, pool: Pool, round: RequestRound, donor: MemberId): void {
  const { state, env } = turn;
  round.asked = donor;
  round.deadlineMs = env.nowMs + answerTimeoutMs(state, donor, 'grant');
  const inCounter = storedAcceptCounter(state, donor);
  const { length, needed } = round;
  const floor = generationFloorField(state, donor);
  send(turn, donor, { type: 'request', pool: pool.name, length, needed, inCounter, ...floor });
}

/** Ends a round of requests for space, and backs off. Each pause is twice the previous one, up to a limit. */
function backOff({ state, env }: Turn, demand: PoolDemand, round: RequestRound): void {
  const { roundPauseMs, roundPauseMaxMs } = state.tuning;
  demand.round = undefined;
  demand.pauseMs = Math.min(Math.max(roundPauseMs, demand.pauseMs * 2), roundPauseMaxMs);
  demand.pausedUntilMs = env.nowMs + demand.pauseMs * (0.75 + env.random() / 2);
  demand.pausesAll = round.needed;
}

/**
 * A node that takes single ranges first asks the members with spare blocks. It dials no others, of which many may be off:
 * `requests/freeRanges.ts` gets the blocks that a round misses.
 */
function nextDonor(turn: Turn, pool: Pool, round: RequestRound): MemberId | undefined {
  const pick = (isWorthAsking: MemberFilter): MemberId | undefined =>
    (pool.zone ? pickDonorInZone : pickDonor)(turn, pool, round, isWorthAsking);
  if (!takesRanges(turn.state, pool) || !keepsNoSpare(turn, pool)) return pick(() => true);
  return (
    pick((member) => isLikelyToGrant(turn, pool, round, member)) ??
    pick((member) => isReachable(turn.state, member))
  );
}

/** False for a donor that has only its ranges, and for an unconnected one late in a round. */
function isLikelyToGrant(turn: Turn, pool: Pool, round: RequestRound, donor: MemberId): boolean {
  const mayAnswer = isReachable(turn.state, donor) || round.tried.size < maxUnconnectedTries;
  return mayAnswer && (!takesRanges(turn.state, pool) || seemsToHaveSpare(turn, pool, donor));
}

/**
 * Picks a donor among the members of the pool's zones and its other owners. If there is none, picks any one member,
 * whose refusal tells this node that no reserve is left.
 */
function pickDonorInZone(
  turn: Turn,
  pool: Pool,
  round: RequestRound,
  isWorthAsking: MemberFilter,
): MemberId | undefined {
  if (isOutsideZone(turn.state, pool.name)) return undefined;
  const { view, members } = turn.env.replica;
  const mayOwn = (member: MemberId): boolean =>
    view.shares(pool.name).has(member) || servesZone(pool, members.get(member)?.zone);
  const donor = pickDonor(turn, pool, round, isWorthAsking, mayOwn);
  return (
    donor ?? (round.tried.size === 0 ? pickDonor(turn, pool, round, isWorthAsking) : undefined)
  );
}

function pickDonor(
  turn: Turn,
  pool: Pool,
  round: RequestRound,
  isWorthAsking: MemberFilter,
  mayOwn: MemberFilter = () => true,
): MemberId | undefined {
  const { state, env } = turn;
  if (!round.needed && round.tried.size >= maxRefillDonors) return undefined;
  const estate = estateOf(state);
  const isAtPartnerLimit = isTradedOut(estate);
  const mayAsk = (member: MemberId): boolean =>
    mayBeReachable(turn, member) &&
    !round.tried.has(member) &&
    isWorthAsking(member) &&
    (!isAtPartnerLimit || mayTrade(estate, member));
  const suggestedDonor = round.hinted.find(mayAsk);
  if (suggestedDonor !== undefined) return suggestedDonor;
  const isConnectedDonor = (member: MemberId): boolean =>
    state.peers.get(member)?.connected === true && mayAsk(member) && mayOwn(member);
  if (!isLargeCluster(state) || !round.needed || round.tried.size >= maxDialledDonors) {
    return drawDonorByShare(turn, pool, state.peers.keys(), isConnectedDonor);
  }
  // Consider unconnected owners too, because in a large cluster the biggest owners may not be among the few connected
  // peers.
  const { registers } = env.replica;
  const all = ownersOf(turn, pool.name);
  const isDiallableDonor = (member: MemberId): boolean =>
    member !== state.member &&
    !registers.isGone(member) &&
    !isMemberDeleted(state, member) &&
    mayAsk(member);
  const shares = usableShares(env.replica.view, pool);
  const ampleShare = 2n * sizeOf({ ...prefixOf(pool.prefix), length: round.length });
  const hasAmpleShare = (member: MemberId): boolean => (shares.get(member) ?? 0n) >= ampleShare;
  return (
    drawDonorByShare(
      turn,
      pool,
      state.peers.keys(),
      (member) => isConnectedDonor(member) && hasAmpleShare(member),
    ) ??
    (round.tried.size < maxUnconnectedTries
      ? drawDonorByShare(
          turn,
          pool,
          all,
          (member) => isDiallableDonor(member) && hasAmpleShare(member),
        )
      : undefined) ??
    drawDonorByShare(turn, pool, state.peers.keys(), isConnectedDonor) ??
    drawDonorByShare(turn, pool, all, isDiallableDonor)
  );
}

/** Picks one of the eligible members at random, weighted by its share of the pool in the view. */
function drawDonorByShare(
  { env }: Turn,
  pool: Pool,
  members: Iterable<MemberId>,
  mayAsk: MemberFilter,
): MemberId | undefined {
  const shares = usableShares(env.replica.view, pool);
  const candidates: MemberId[] = [];
  const weights: number[] = [];
  let sum = 0;
  for (const member of members) {
    if (!mayAsk(member)) continue;
    const weight = 1 + Number(shares.get(member) ?? 0n);
    candidates.push(member);
    weights.push(weight);
    sum += weight;
  }
  let point = env.random() * sum;
  for (let index = 0; index < candidates.length; index += 1) {
    point -= weights[index] as number;
    if (point < 0) return candidates[index];
  }
  return candidates.at(-1);
}

/** Records why a donor refused a request for space, and asks the next donor. */
export function onRefusal(turn: Turn, from: MemberId, message: Refusal): void {
  const { state } = turn;
  const pool = state.pools.get(message.pool);
  const demand = pool && poolDemand(state, pool.name);
  if (message.reason === 'rolled-back' && !answerRollbackSuspicion(turn, from, message)) return;
  noteGrantRefused(turn, message.pool, from, message.block);
  // Ignore the refusal of a specific block. It is not part of the round of requests, and says nothing about the donor's
  // other space.
  if (message.block !== undefined) return;
  if (demand?.round === undefined || demand.round.asked !== from) return;
  recordRefusal(demand, from, message);
  requestFromNextDonor(turn, pool as Pool, demand, demand.round);
}

function recordRefusal(
  demand: PoolDemand,
  from: MemberId,
  { hint, message, reason }: Refusal,
): void {
  demand.answers.set(from, { left: hint.left, message, isDry: reason === 'no-reserve' });
  for (const member of hint.better) {
    if (!demand.round?.hinted.includes(member)) demand.round?.hinted.push(member);
  }
}

/**
 * Ends the pool's round of requests for space, because this node has accepted a grant.
 *
 * If many consecutive grants have not helped an ADD that excludes addresses, the node backs off as after a failed
 * round. Other members need those blocks and request them back, and each transfer costs a record.
 */
export function completeRound(turn: Turn, pool: string): void {
  const demand = poolDemand(turn.state, pool);
  const { round } = demand;
  sliceOf(turn.state, 'exchange').expectedGrants.delete(pool);
  demand.answers = new Map();
  demand.unhelpfulGrants = round?.isChoosy ? demand.unhelpfulGrants + 1 : 0;
  if (round !== undefined && demand.unhelpfulGrants > maxUnhelpfulGrants)
    return backOff(turn, demand, round);
  demand.round = undefined;
  demand.pauseMs = 0;
  demand.pausedUntilMs = 0;
  demand.pausesAll = false;
}

/** Ends the requests for space of a pool that was removed. */
export function dropPoolDemand({ state }: Turn, pool: string): void {
  const { demands, scarceUntilMs } = sliceOf(state, 'exchange');
  demands.delete(pool);
  scarceUntilMs.delete(pool);
}

/** Asks the next donor in each pool whose current one has not answered in time. A node that keeps no spare first repeats its request. */
export function expireDonorRequests(turn: Turn): void {
  const { state, env } = turn;
  for (const [name, demand] of sliceOf(state, 'exchange').demands) {
    const { round } = demand;
    if (round?.asked === undefined || env.nowMs < round.deadlineMs) continue;
    const pool = state.pools.get(name) as Pool;
    const pending = pendingRequest(turn, name);
    if (pending?.donor === round.asked && pending.block === undefined) {
      askDonor(turn, pool, round, round.asked);
      continue;
    }
    demand.answers.set(round.asked, { left: undefined, message: 'no answer', isDry: false });
    requestFromNextDonor(turn, pool, demand, round);
  }
}

/** Clears the donors' last refusals from `status`, once this node has enough space. */
export function clearDonorAnswers({ state }: Turn, pool: string): void {
  const demand = poolDemand(state, pool);
  if (demand.round === undefined) demand.answers = new Map();
}

/**
 * Lets the next round of requests for space start at once, after a change that may help, such as a new connection.
 * Without `pool`, applies to all pools.
 */
export function endBackoff({ state, env }: Turn, pool?: string): void {
  for (const [name, demand] of sliceOf(state, 'exchange').demands) {
    if (pool !== undefined && name !== pool) continue;
    demand.pausedUntilMs = Math.min(demand.pausedUntilMs, env.nowMs);
    if (pool !== undefined) demand.unhelpfulGrants = 0;
  }
}

/** Resets the backoff of requests for space because a container has begun to wait. The next round starts at once. */
export function resetBackoff(turn: Turn, pool: string): void {
  const demand = poolDemand(turn.state, pool);
  demand.pauseMs = 0;
  demand.pausedUntilMs = 0;
}

/** Requests no reserve for a while. During a burst in a small pool, each refill would cost four writes for one block. */
export function postponeRefill({ state, env }: Turn, pool: string): void {
  const demand = poolDemand(state, pool);
  if (demand.pausesAll || demand.round?.needed) return;
  demand.round = undefined;
  demand.pausedUntilMs = env.nowMs + state.tuning.requestTimeoutMs;
}

/** Stops waiting for the answer of a donor that has disconnected. */
export function onDonorDisconnected({ state, env }: Turn, member: MemberId): void {
  const { demands, expectedGrants } = sliceOf(state, 'exchange');
  for (const [pool, { donor }] of expectedGrants) if (donor === member) expectedGrants.delete(pool);
  for (const { round } of demands.values()) {
    if (round?.asked === member) round.deadlineMs = env.nowMs;
  }
}

// This section answers a donor that suspects that this node was rolled back.

/**
 * Handles a donor's claim that the two nodes' grant counters disagree. Example: the donor says that 7 grants were
 * acknowledged. If this node knows of 7, the donor answered an old request. If it knows of only 5, it reports that,
 * which proves to the donor that this node's disk was rolled back.
 *
 * Returns false while the donor is not known to be right. The refusal then does not advance the round.
 */
function answerRollbackSuspicion(turn: Turn, from: MemberId, message: Refusal): boolean {
  const { acknowledged, pool } = message;
  const inCounter = estateOf(turn.state).in[from] ?? 0;
  const countersAgree = acknowledged !== undefined && inCounter >= acknowledged;
  if (!rereadRegisterOnce(turn, from, countersAgree) || countersAgree) return false;
  if (acknowledged !== undefined) {
    const length = turn.state.pools.get(pool)?.blockLength ?? 0;
    const denial = { inCounter, denies: acknowledged, ...generationFloorField(turn.state, from) };
    send(turn, from, { type: 'request', pool, length, needed: false, ...denial });
  }
  const args = { member: from, detail: message.message };
  raiseAlarm(turn, from, alarm('rolled-back', 'donor-refuses', args));
  return true;
}

/**
 * Rereads this node's register, once each time that a donor disputes the grant counters. Returns true when the read has
 * finished. The donor may know more than this node, because other members may have completed one of this node's writes
 * while it was partitioned.
 */
function rereadRegisterOnce(turn: Turn, from: MemberId, countersAgree: boolean): boolean {
  const { proposing, isRead } = turn.state.register;
  if (proposing === undefined) return true;
  const partner = grantPartnerState(turn, from);
  const isNew = !partner.isDoubtRead;
  partner.isDoubtRead = !countersAgree;
  if (isNew && !countersAgree && isRead) readOwnRegister(turn);
  return !isNew && mayWriteRegister(turn.state);
}
