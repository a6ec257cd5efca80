/**
 * The asking side: rounds of requests for space in one pool.
 *
 * A round asks one donor at a time, at random, and rather one that owns much as the view has it. Donors that others
 * name come first; none is asked twice in a round. After a round without success this node pauses, longer each time,
 * and `status` shows what the donors answered.
 */
import { prefixOf, sizeOf } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { alarm } from '../../diagnostics/index.ts';
import { isTradedOut, mayTrade } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import { countInZones, servesZone } from '../../pool/zones.ts';
import { capacityOf, freeCommitted, usableShares } from '../blocks/index.ts';
import type { Message } from '../contract/index.ts';
import { answerMs, isInReach, livingMembers, ownersOf } from '../members/index.ts';
import { mayWriteOwn, readOwn } from '../register/index.ts';
import { firstLookEndsMs } from '../replication/index.ts';
import {
  backlogOf,
  type Demand,
  estateOf,
  isLargeCluster,
  isOutsideZone,
  type NodeState,
  newDemand,
  type Round,
  raise,
  send,
  sliceOf,
  type Turn,
} from '../state/index.ts';
import { acceptedFrom } from '../writes/index.ts';
import { floorField } from './generations.ts';
import { partnerOf } from './partners.ts';
import { foundNothing, isLeftOut, noteScarce, oneAddress } from './scarce.ts';

type Refusal = Extract<Message, { type: 'refusal' }>;

/** Donors that are asked in one round when only the reserve runs low. */
const maxAskedInStock = 3;

/**
 * The same in a large cluster where a block is needed: each must be connected to first, and those that were asked name others that
 * own more. The next round asks others.
 */
const maxAskedInCrowd = 32;

/** So many are asked first that have plenty and must be connected to: they may be off, and somebody waits. */
const maxFarFirst = 2;

/** So many grants one after the other may not help somebody who waits; then there are pauses. */
const mostInVain = 16;

/** The demand of a pool: one that was added later has none until it is asked for. */
function demandOf(state: NodeState, pool: string): Demand {
  const { demands } = sliceOf(state, 'exchange');
  const demand = demands.get(pool) ?? newDemand();
  demands.set(pool, demand);
  return demand;
}

/** Why somebody asks for space. */
interface Need {
  /** No block is left to open here. Such a round takes the place of one, or of a pause, that was only for the reserve. */
  readonly needed: boolean;
  /** Not every block would help. */
  readonly isChoosy: boolean;
}

/** Starts a round, unless one runs or the pause after the last one is not over. */
export function askForSpace(turn: Turn, pool: Pool, { needed, isChoosy }: Need): void {
  const { state, env } = turn;
  if (env.nowMs < (firstLookEndsMs(state) ?? 0)) return;
  const demand = demandOf(state, pool.name);
  if (demand.round !== undefined && (demand.round.needed || !needed)) return;
  if (env.nowMs < demand.pausedUntilMs && (demand.pausesAll || !needed)) return;
  // A wish may be older than an address that was freed here.
  const isWaiting = state.wanted.has(pool.name) && freeCommitted(state, pool) === 0;
  const isHungry =
    needed && (isWaiting || isLeftOut(turn, pool, demand.pauseMs)) && foundNothing(demand);
  if (isHungry) noteScarce(turn, pool.name);
  const length = isHungry ? oneAddress : wantedLength(turn, pool);
  const round: Round = {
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
  askNext(turn, pool, demand, round);
}

/**
 * The fair share: the usable blocks by the number of members that there are now, a block at least. Who has next to nothing asks for as much as
 * who has plenty: were it little at a time, all would have crumbs in the end, and each of these takes a record whenever its owner changes.
 * A node asks for more if the ADDs that wait need more.
 */
function wantedLength(turn: Turn, pool: Pool): number {
  const { zones } = turn.env.replica;
  const served = pool.zone ? countInZones(pool.zone, zones) : livingMembers(turn).length;
  const members = Math.max(2, served, ownersOf(turn, pool.name).length);
  const usableLength =
    pool.blockLength - Math.ceil(Math.log2(Math.max(1, capacityOf(pool).blocks)));
  const fair = usableLength + Math.ceil(Math.log2(members));
  const backlog = backlogOf(turn.state, pool.name, turn.env.nowMs);
  const enough = Math.max(usableLength, pool.blockLength - Math.ceil(Math.log2(backlog)));
  return Math.min(enough, fair);
}

function askNext(turn: Turn, pool: Pool, demand: Demand, round: Round): void {
  const { state, env } = turn;
  const donor = pool.zone ? pickInZone(turn, pool, round) : pickDonor(turn, pool, round);
  if (donor === undefined) return pause(turn, demand, round);
  round.tried.add(donor);
  round.asked = donor;
  round.deadlineMs = env.nowMs + answerMs(state, donor, 'grant');
  const inCounter = acceptedFrom(state, donor);
  const { length, needed } = round;
  const floor = floorField(state, donor);
  send(turn, donor, { type: 'request', pool: pool.name, length, needed, inCounter, ...floor });
}

/** Each pause after a round is twice as long as the one before. */
function pause({ state, env }: Turn, demand: Demand, round: Round): void {
  const { roundPauseMs, roundPauseMaxMs } = state.tuning;
  demand.round = undefined;
  demand.pauseMs = Math.min(Math.max(roundPauseMs, demand.pauseMs * 2), roundPauseMaxMs);
  demand.pausedUntilMs = env.nowMs + demand.pauseMs * (0.75 + env.random() / 2);
  demand.pausesAll = round.needed;
}

/** Asks members of the pool's zones, and other owners. Without any, one other member's refusal tells the node that no reserve is left. */
function pickInZone(turn: Turn, pool: Pool, round: Round): MemberId | undefined {
  if (isOutsideZone(turn.state, pool.name)) return undefined;
  const { view, members } = turn.env.replica;
  const mayOwn = (member: MemberId): boolean =>
    view.shares(pool.name).has(member) || servesZone(pool, members.get(member)?.zone);
  const donor = pickDonor(turn, pool, round, mayOwn);
  return donor ?? (round.tried.size === 0 ? pickDonor(turn, pool, round) : undefined);
}

function pickDonor(
  turn: Turn,
  pool: Pool,
  round: Round,
  mayOwn: (member: MemberId) => boolean = () => true,
): MemberId | undefined {
  const { state, env } = turn;
  if (!round.needed && round.tried.size >= maxAskedInStock) return undefined;
  const estate = estateOf(state);
  const isBound = isTradedOut(estate);
  const mayAsk = (member: MemberId): boolean =>
    isInReach(turn, member) && !round.tried.has(member) && (!isBound || mayTrade(estate, member));
  const hinted = round.hinted.find(mayAsk);
  if (hinted !== undefined) return hinted;
  const near = (member: MemberId): boolean =>
    state.peers.get(member)?.connected === true && mayAsk(member) && mayOwn(member);
  if (!isLargeCluster(state) || !round.needed || round.tried.size >= maxAskedInCrowd) {
    return drawByShare(turn, pool, state.peers.keys(), near);
  }
  // In a large cluster those who have much may not be among the few that are connected.
  const { registers } = env.replica;
  const all = ownersOf(turn, pool.name);
  const far = (member: MemberId): boolean =>
    member !== state.member && !registers.isGone(member) && mayAsk(member);
  const shares = usableShares(env.replica.view, pool);
  const plenty = 2n * sizeOf({ ...prefixOf(pool.prefix), length: round.length });
  const hasPlenty = (member: MemberId): boolean => (shares.get(member) ?? 0n) >= plenty;
  return (
    drawByShare(turn, pool, state.peers.keys(), (member) => near(member) && hasPlenty(member)) ??
    (round.tried.size < maxFarFirst
      ? drawByShare(turn, pool, all, (member) => far(member) && hasPlenty(member))
      : undefined) ??
    drawByShare(turn, pool, state.peers.keys(), near) ??
    drawByShare(turn, pool, all, far)
  );
}

/** One of these by chance: rather one that owns much, as the view has it. */
function drawByShare(
  { env }: Turn,
  pool: Pool,
  members: Iterable<MemberId>,
  mayAsk: (member: MemberId) => boolean,
): MemberId | undefined {
  const shares = usableShares(env.replica.view, pool);
  const open: MemberId[] = [];
  const weights: number[] = [];
  let sum = 0;
  for (const member of members) {
    if (!mayAsk(member)) continue;
    const weight = 1 + Number(shares.get(member) ?? 0n);
    open.push(member);
    weights.push(weight);
    sum += weight;
  }
  let point = env.random() * sum;
  for (let at = 0; at < open.length; at += 1) {
    point -= weights[at] as number;
    if (point < 0) return open[at];
  }
  return open.at(-1);
}

/** A donor gave nothing: remember why, and ask the next. */
export function onRefusal(turn: Turn, from: MemberId, message: Refusal): void {
  const { state } = turn;
  const pool = state.pools.get(message.pool);
  const demand = pool && demandOf(state, pool.name);
  if (message.reason === 'rolled-back' && !answerDoubt(turn, from, message)) return;
  // What was asked for beside the round says nothing of what else there is.
  if (message.block !== undefined) return;
  if (demand?.round === undefined || demand.round.asked !== from) return;
  learn(demand, from, message);
  askNext(turn, pool as Pool, demand, demand.round);
}

function learn(demand: Demand, from: MemberId, { hint, message, reason }: Refusal): void {
  demand.answers.set(from, { left: hint.left, message, isDry: reason === 'no-reserve' });
  for (const member of hint.better) {
    if (!demand.round?.hinted.includes(member)) demand.round?.hinted.push(member);
  }
}

/**
 * A grant in this pool was accepted: the round is over. Where somebody waits for addresses that only some blocks have, and none of many
 * that came helped, it is as if there had been none: others miss those blocks, and take them back, a record each time.
 */
export function roundSucceeded(turn: Turn, pool: string): void {
  const demand = demandOf(turn.state, pool);
  const { round } = demand;
  demand.answers = new Map();
  demand.inVain = round?.isChoosy ? demand.inVain + 1 : 0;
  if (round !== undefined && demand.inVain > mostInVain) return pause(turn, demand, round);
  demand.round = undefined;
  demand.pauseMs = 0;
  demand.pausedUntilMs = 0;
  demand.pausesAll = false;
}

/** Asks the next donor where one did not answer in time. */
export function roundsDue(turn: Turn): void {
  const { state, env } = turn;
  for (const [name, demand] of sliceOf(state, 'exchange').demands) {
    const { round } = demand;
    if (round?.asked === undefined || env.nowMs < round.deadlineMs) continue;
    demand.answers.set(round.asked, { left: undefined, message: 'no answer', isDry: false });
    askNext(turn, state.pools.get(name) as Pool, demand, round);
  }
}

/** Enough is at hand: why donors gave nothing the last time is not shown any more. */
export function forgetAnswers({ state }: Turn, pool: string): void {
  const demand = demandOf(state, pool);
  if (demand.round === undefined) demand.answers = new Map();
}

/**
 * Something has changed that may help a round, a new connection say: the next one need not wait. Default: in every
 * pool.
 */
export function endPause({ state, env }: Turn, pool?: string): void {
  for (const [name, demand] of sliceOf(state, 'exchange').demands) {
    if (pool !== undefined && name !== pool) continue;
    demand.pausedUntilMs = Math.min(demand.pausedUntilMs, env.nowMs);
    if (pool !== undefined) demand.inVain = 0;
  }
}

/** A container has begun to wait: the next round starts at once, and the pauses grow from the shortest again. */
export function resetPause(turn: Turn, pool: string): void {
  const demand = demandOf(turn.state, pool);
  demand.pauseMs = 0;
  demand.pausedUntilMs = 0;
}

/** The connection to a member is gone: its answer is not waited for. */
export function donorGone({ state, env }: Turn, member: MemberId): void {
  for (const { round } of sliceOf(state, 'exchange').demands.values()) {
    if (round?.asked === member) round.deadlineMs = env.nowMs;
  }
}

// What this node answers a donor that doubts its disk.

/**
 * A donor says that the two count different grants. This node's answer decides who is right. Example: the donor says
 * that 7 grants were acknowledged. If this node knows of 7, the donor answered an old request. If it knows of
 * only 5, it reports that, which proves to the donor that this node's disk was rolled back.
 *
 * False while the donor is not known to be right: nothing else is asked for until then.
 */
function answerDoubt(turn: Turn, from: MemberId, message: Refusal): boolean {
  const { acknowledged, pool } = message;
  const inCounter = estateOf(turn.state).in[from] ?? 0;
  const isNoMore = acknowledged !== undefined && inCounter >= acknowledged;
  if (!readAgain(turn, from, isNoMore) || isNoMore) return false;
  if (acknowledged !== undefined) {
    const length = turn.state.pools.get(pool)?.blockLength ?? 0;
    const denial = { inCounter, denies: acknowledged, ...floorField(turn.state, from) };
    send(turn, from, { type: 'request', pool, length, needed: false, ...denial });
  }
  const args = { member: from, detail: message.message };
  raise(turn, from, alarm('rolled-back', 'donor-refuses', args));
  return true;
}

/**
 * Asks this node's guardians what is true, once for each doubt of a donor. True once they have said it. Others may have
 * finished a write of this node while it was cut off: the donor heard of that, and this node did not.
 */
function readAgain(turn: Turn, from: MemberId, isNoMore: boolean): boolean {
  const { proposing, isRead } = turn.state.register;
  if (proposing === undefined) return true;
  const partner = partnerOf(turn, from);
  const isNew = !partner.isDoubtRead;
  partner.isDoubtRead = !isNoMore;
  if (isNew && !isNoMore && isRead) readOwn(turn);
  return !isNew && mayWriteOwn(turn.state);
}
