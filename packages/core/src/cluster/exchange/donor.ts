/**
 * The donor's side of a request for space. The cases, in the order in which they are tried:
 *
 * 1. The pool is unknown, this node cannot write now or is behind the requester's floor, or the requester has departed
 *   or has not confirmed a migration fence: refused.
 * 2. The requester has accepted more grants than this node knows of. It may have reclaimed this node's reserve while
 *   this node was silent: this node rereads its register, and the requester retries.
 * 3. The requester has forgotten grants, or claims too many: refused, since one of the two disks was rolled back.
 * 4. A grant to the requester is outstanding: it is sent again. There is one at a time per requester and pool.
 *    Requests for specific blocks or other pools are refused once that grant is overdue.
 * 5. The requester has reached its quota or rate limit, or this node has traded with too many members or published too
 *   much: refused.
 * 6. It requests a specific block: granted if it is in reserve here. For a waiting container, an idle open block is
 *   closed first.
 * 7. A grant is queued, and sent once it is stored. If no reserve is left for a waiting container, an empty block is
 *   closed for it: see `starvation.ts`.
 *
 * Every refusal says how much is left here and who may have more. A member that only refills its reserve gets what
 * exceeds this node's own reserve. Otherwise a pool's last free blocks would circulate forever, at one record per
 * transfer.
 */

import { bitsOf, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import type { MemberId } from '../../crypto/types.ts';
import { alarm, type Diagnostic, grantRefusal } from '../../diagnostics/index.ts';
import { acknowledgedCounter, mayTrade, mostTraded, reserveBlocks } from '../../estate/index.ts';
import { mayReceiveSpace } from '../../fence/index.ts';
import type { Pool } from '../../pool/types.ts';
import { hasUsedHalfOfLimit } from '../../replica/limits.ts';
import {
  capacityOf,
  closeBlock,
  holdsPinnedBlock,
  isClosable,
  overlapSize,
  usableEstate,
  usableShares,
} from '../blocks/index.ts';
import type { BlockStock, FreeHint, Message, Piece, RefusalReason } from '../contract/index.ts';
import { isBarredByCensus } from '../guarding/index.ts';
import { readOwnRegister } from '../register/index.ts';
import {
  blockKey,
  estateOf,
  type Intent,
  isSticky,
  type NodeState,
  raiseAlarm,
  send,
  sliceOf,
  type Turn,
  watermarksOf,
} from '../state/index.ts';
import { hasOutstandingGrant, isIntentPending, queueIntent } from '../writes/index.ts';
import { ackDeadlineMs, addToBatch } from './batches.ts';
import { generationStamp } from './generations.ts';
import { onAck, resendGrantsSoon, resendGrantsTo } from './outbox.ts';
import { grantPartnerState } from './partners.ts';
import {
  checkRequestedBlock,
  isIdleStickyBlock,
  isStickyBlockContended,
  whyNotGrantable,
} from './specificBlock.ts';
import { hasStalledGrant } from './stalled.ts';
import {
  freeBlockForStarvedMember,
  isOutOfReserve,
  isStarvedRequest,
  markOutOfReserve,
} from './starvation.ts';

type Request = Extract<Message, { type: 'request' }>;
type GrantRefusal = Diagnostic<RefusalReason>;

/** Sends a refusal, with a hint about where free space is. */
export function refuseRequest(
  turn: Turn,
  to: MemberId,
  { pool, block }: Pick<Request, 'pool' | 'block'>,
  { code: reason, cause, message }: GrantRefusal,
  acknowledged?: number,
): void {
  const hint = freeSpaceHint(turn, pool, to);
  const blockFields = block === undefined ? {} : { block, cause };
  const refusal = { type: 'refusal' as const, pool, reason, message, hint, ...blockFields };
  send(turn, to, acknowledged === undefined ? refusal : { ...refusal, acknowledged });
}

/** Refuses a queued grant for which no space was left by the time of the write. */
export function refuseGrant(
  turn: Turn,
  { to, pool, prefix: block }: Extract<Intent, { kind: 'grant' }>,
): void {
  const { left } = freeSpaceHint(turn, pool, to);
  const cause = left > 0 ? 'kept' : 'empty';
  const why = grantRefusal('no-reserve', block === undefined ? cause : 'moving', {});
  refuseRequest(turn, to, block === undefined ? { pool } : { pool, block }, why);
}

/** Handles a member's request for space. `usage` is the current state of the requested block in the run directory. */
export function onRequest(turn: Turn, from: MemberId, message: Request, usage?: BlockStock): void {
  const { state } = turn;
  const refuse = (why: GrantRefusal, acknowledged?: number): void =>
    refuseRequest(turn, from, message, why, acknowledged);
  const pool = state.pools.get(message.pool);
  if (pool === undefined)
    return refuse(grantRefusal('unknown-pool', 'name', { pool: message.pool }));
  const notReadyRefusal = whyNotReady(turn, from, pool.name);
  if (notReadyRefusal !== undefined) return refuse(notReadyRefusal);
  if ((generationStamp(turn).generation ?? 0) < (message.floor ?? 0))
    return refuse(grantRefusal('not-ready', 'donor', {}));
  if (
    state.register.proposing !== undefined &&
    message.inCounter > (estateOf(state).out[from] ?? 0)
  ) {
    readOwnRegister(turn);
    return refuse(grantRefusal('not-ready', 'rereading', {}));
  }
  const problem = checkGrantCounters(turn, from, message);
  if (problem !== undefined) return refuse(problem.why, problem.acknowledged);
  addToBatch(turn, from, message);
  // Do not count grants that the requester has acknowledged as outstanding. During a batch of requests they stay in the
  // outbox for a moment, and must not block this request.
  const ackedCounter = turn.env.nowMs < ackDeadlineMs(state, from) ? message.inCounter : 0;
  // Resend an outstanding grant instead of making another, unless the request names a block. The outstanding grant may
  // not contain that block.
  if (message.block === undefined && hasOutstandingGrant(state, from, pool.name, ackedCounter)) {
    return resendGrantsTo(turn, from, message.inCounter);
  }
  if (hasStalledGrant(turn, from)) {
    resendGrantsSoon(turn, from);
    return refuse(grantRefusal('not-ready', 'unaccepted', {}));
  }
  if (!mayTrade(estateOf(state), from)) {
    return refuse(grantRefusal('quota', 'partners', { limit: mostTraded }));
  }
  // Refuse once half of this node's publishing limit is used. Each grant counts against that limit, beyond which
  // members reject this node's entries, so requesters must not be able to use it up.
  if (hasUsedHalfOfLimit(turn.env.replica.published(state.member))) {
    return refuse(grantRefusal('quota', 'published', {}));
  }
  const { block } = message;
  if (block === undefined || message.isRequested !== true)
    return grantSpace(turn, from, pool, message);
  const why = grantRequestedBlock(turn, from, pool, { ...message, block }, usage);
  if (why !== undefined) refuse(why);
}

/**
 * Grants the block of a requested address, or returns the reason for a refusal. The requester repeats its request while
 * the container waits.
 */
function grantRequestedBlock(
  turn: Turn,
  to: MemberId,
  pool: Pool,
  { block, isWaiting }: Request & { readonly block: Cidr },
  usage: BlockStock | undefined,
): GrantRefusal | undefined {
  const { state } = turn;
  const isQueued = (intent: Intent): boolean =>
    intent.kind === 'grant' &&
    intent.to === to &&
    intent.pool === pool.name &&
    intent.prefix === block;
  if (isIntentPending(state, isQueued)) return undefined;
  const staysInHoldDown = !isWaiting && holdsPinnedBlock(turn, { pool: pool.name, prefix: block });
  if (!staysInHoldDown && !quotaAllowsBlock(turn, to, pool, block))
    return grantRefusal('quota', 'pool', {});
  const { refusal, shouldClose } = staysInHoldDown
    ? {}
    : checkRequestedBlock(turn, pool, block, usage);
  if (refusal !== undefined && !shouldClose) return refusal;
  const isRenewal = shouldClose && state.promised.get(blockKey(pool.name, block))?.to === to;
  const cost = isSticky(state, pool.name, block) ? stickyGrantTokenCost : waitingGrantTokenCost;
  if (!isRenewal && !chargeRateLimit(turn, to, cost))
    return grantRefusal('too-fast', 'rate-limit', {});
  const grant = { kind: 'grant' as const, to, pool: pool.name, length: pool.blockLength };
  if (shouldClose) closeForRequester(turn, to, pool, block);
  else
    queueIntent(turn, {
      ...grant,
      minLeft: 0,
      prefix: block,
      ...(staysInHoldDown && { rest: true }),
    });
  return refusal;
}

/** Why this node, as a guardian, may not reclaim a block for `to`, which may be itself. The limits of a grant apply. */
export function whyNoBlockReclaim(
  turn: Turn,
  to: MemberId,
  pool: Pool,
  block: Cidr,
): GrantRefusal | undefined {
  const { state, env } = turn;
  const notReady = whyNotReady(turn, to, pool.name);
  if (notReady !== undefined) return notReady;
  if (hasUsedHalfOfLimit(env.replica.published(state.member)))
    return grantRefusal('quota', 'published', {});
  if (!quotaAllowsBlock(turn, to, pool, block)) return grantRefusal('quota', 'pool', {});
  const isWithinRateLimit = to === state.member || chargeRateLimit(turn, to, waitingGrantTokenCost);
  return isWithinRateLimit ? undefined : grantRefusal('too-fast', 'rate-limit', {});
}

/** Grants space that any container may use, subject to the requester's quota and rate limit. */
function grantSpace(turn: Turn, from: MemberId, pool: Pool, message: Request): void {
  const refuse = (why: GrantRefusal): void => refuseRequest(turn, from, message, why);
  const { block } = message;
  const isWaiting = block !== undefined && message.isWaiting === true;
  const wantedLength = block === undefined ? message.length : pool.blockLength;
  const length = lengthWithinQuota(turn, from, pool, wantedLength, isWaiting);
  if (length === undefined) return refuse(grantRefusal('quota', 'pool', {}));
  if (isWaiting && isStickyBlockContended(turn, from, pool.name, block))
    return refuse(grantRefusal('no-reserve', 'contended', {}));
  const shouldClose =
    isWaiting && (isClosable(turn, pool.name, block) || isIdleStickyBlock(turn, pool.name, block));
  const refusal =
    block === undefined || shouldClose ? undefined : whyNotGrantable(turn, pool, block);
  if (refusal !== undefined) return refuse(refusal);
  if (!chargeRateLimit(turn, from, isWaiting ? waitingGrantTokenCost : 1))
    return refuse(grantRefusal('too-fast', 'rate-limit', {}));
  if (shouldClose) {
    markOutOfReserve(turn, pool.name);
    return closeForRequester(turn, from, pool, block);
  }
  const grant = { kind: 'grant' as const, to: from, pool: pool.name, length };
  if (block !== undefined) return queueIntent(turn, { ...grant, minLeft: 0, prefix: block });
  if (isStarvedRequest(pool, message.length) && freeSpaceHint(turn, pool.name, from).left === 0)
    freeBlockForStarvedMember(turn, pool.name, from);
  queueIntent(turn, { ...grant, minLeft: reserveToKeep(turn, pool, message) });
}

/** Returns why this node can grant nothing of the pool to a member now, or undefined if it can. */
export function whyNotReady(
  { state, env }: Turn,
  to: MemberId,
  pool: string,
): GrantRefusal | undefined {
  const isReady = state.booted && !state.quarantined && !state.isLeaving;
  if (!isReady || state.retryAtMs !== undefined) return grantRefusal('not-ready', 'donor', {});
  if (env.replica.registers.isGone(to) || isBarredByCensus(state, to))
    return grantRefusal('not-ready', 'requester-removed', {});
  if (mayReceiveSpace(state.fences.get(pool), to)) return undefined;
  return grantRefusal('not-ready', 'fence-unconfirmed', {});
}

/**
 * If a block takes longer than this to close for another node's container, the donor keeps it in reserve, because the
 * container has stopped waiting. Milliseconds.
 */
const earmarkTimeoutMs = 5_000;

/** Closes an open block for a container that waits on another node. The run directory keeps it open if it is in use. */
function closeForRequester(turn: Turn, to: MemberId, { name }: Pool, block: Cidr): void {
  sliceOf(turn.state, 'exchange').promised.set(blockKey(name, block), { to, atMs: turn.env.nowMs });
  closeBlock(turn, isSticky(turn.state, name, block) ? 'moved' : 'spare', name, block);
}

/**
 * Grants or refuses a block that this node tried to close for another node's container. If the block was withdrawn
 * (`isReleased`), the grant goes into the same write as the release, so that this node cannot reopen it in between.
 */
export function grantEarmarkedBlock(
  turn: Turn,
  { pool, prefix }: Piece,
  isReleased: boolean,
): void {
  const { promised } = sliceOf(turn.state, 'exchange');
  const { to, atMs = 0 } = promised.get(blockKey(pool, prefix)) ?? {};
  promised.delete(blockKey(pool, prefix));
  if (to === undefined || turn.env.nowMs - atMs >= earmarkTimeoutMs) return;
  const why = isReleased ? whyNotReady(turn, to, pool) : grantRefusal('no-reserve', 'in-use', {});
  if (why !== undefined) return refuseRequest(turn, to, { pool, block: prefix }, why);
  queueIntent(turn, {
    kind: 'grant',
    to,
    pool,
    length: prefixOf(prefix).length,
    minLeft: 0,
    prefix,
  });
}

/**
 * Returns how many reserve blocks the donor keeps for itself when it serves this request. It keeps none if the
 * requester is starved. While the pool is out of reserve, it grants no reserve to any other requester.
 */
function reserveToKeep({ state, env }: Turn, pool: Pool, { length, needed }: Request): number {
  if (isStarvedRequest(pool, length)) return 0;
  if (isOutOfReserve(state, pool.name, env.nowMs)) return Number.MAX_SAFE_INTEGER;
  return needed ? 0 : watermarksOf(state, pool).reserveBlocks;
}

/**
 * Checks the requester's count of the grants that it accepted from this node. Example: this node made 7 grants, and 5
 * are acknowledged.
 *
 * - The requester says 9: one of the two disks was rolled back, and neither node can tell which.
 * - The requester says 3: the request is old, or the requester's disk was rolled back. This node replies that 5 were
 *   acknowledged. The rollback is proven only if the requester then denies that.
 * - The requester says 6: the acknowledgement of the sixth grant was lost, and this request replaces it.
 */
function checkGrantCounters(
  turn: Turn,
  from: MemberId,
  { inCounter, denies }: Request,
): { readonly why: GrantRefusal; readonly acknowledged?: number } | undefined {
  const estate = estateOf(turn.state);
  const acknowledged = acknowledgedCounter(estate, from);
  const grantCount = estate.out[from] ?? 0;
  if (inCounter > grantCount) {
    const counts = { accepted: inCounter, granted: grantCount };
    raiseAlarm(turn, from, alarm('rolled-back', 'peer-ahead', { member: from, ...counts }));
    return { why: grantRefusal('rolled-back', 'ahead', counts) };
  }
  if (inCounter < acknowledged) {
    const counts = { accepted: inCounter, acknowledged };
    const why = grantRefusal('rolled-back', 'behind', counts);
    const isDenialProven = denies !== undefined && denies <= acknowledged && inCounter < denies;
    if (!isDenialProven) return { why, acknowledged };
    raiseAlarm(turn, from, alarm('rolled-back', 'peer-behind', { member: from, ...counts }));
    return { why };
  }
  if (inCounter > acknowledged) onAck(turn, from, { type: 'ack', counter: inCounter });
  return undefined;
}

/** After this many grants to one member, its rate limit falls quadratically: to a quarter at twice the number. */
const maxGrantsAtFullRate = 1_000;

/**
 * The rate-limit cost of a block for a waiting container, in tokens. It is low because with single-address blocks each
 * container may need a grant.
 */
const waitingGrantTokenCost = 1 / 4;
/**
 * The tokens that the grant of one sticky address takes from the requester's rate limit. At this cost, a full default
 * bucket lets 120 dual-stack pods move from a drained node.
 */
const stickyGrantTokenCost = 1 / 12;

/**
 * An upper bound on the grants to a member that count against the publishing limit. Those before the last checkpoint do
 * not count.
 */
function maxGrantsSinceCheckpoint({ state, env }: Turn, to: MemberId): number {
  const grantCount = estateOf(state).out[to] ?? 0;
  if (env.replica.checkpoint === undefined) return grantCount;
  return Math.min(grantCount, env.replica.published(state.member).entries);
}

/**
 * Takes `cost` from the requester's token bucket; false if it has too little. The refill slows as its grants add up.
 * Each grant is one of the 262,144 entries that this node may publish between checkpoints, and at a constant 120 a
 * minute one member would use them up in a day and a half. This way it gets about 8,000 in a day and 57,000 in a year,
 * or 2.3 times as many at `stickyGrantTokenCost`.
 */
function chargeRateLimit(turn: Turn, from: MemberId, cost: number): boolean {
  const { env } = turn;
  const { grantBurst, grantsPerMinute } = turn.state.tuning;
  const partner = grantPartnerState(turn, from);
  const grantCount = maxGrantsSinceCheckpoint(turn, from);
  const perMinute = grantsPerMinute / Math.max(1, grantCount / maxGrantsAtFullRate) ** 2;
  const refill = ((env.nowMs - partner.tokensAtMs) / 60_000) * perMinute;
  partner.tokens = Math.min(grantBurst, partner.tokens + refill);
  partner.tokensAtMs = env.nowMs;
  if (partner.tokens < cost) return false;
  partner.tokens -= cost;
  return true;
}

// The hint in every refusal: how much reserve is left here, and which members may have more.

/** The most members that a refusal recommends as better donors. */
const maxHintedDonors = 3;

/** Builds the hint for a refusal: this node's remaining reserve, and up to three members that own more in the view. */
function freeSpaceHint(turn: Turn, pool: string, requester: MemberId): FreeHint {
  const { state, env } = turn;
  const poolConfig = state.pools.get(pool);
  if (poolConfig === undefined) return { left: 0, better: [] };
  const reserveBlockCount = reserveBlocks(
    usableEstate(turn, 'grant').holdings,
    pool,
    poolConfig.blockLength,
  );
  const shares = usableShares(env.replica.view, poolConfig);
  const ownShare = shares.get(state.member) ?? 0n;
  const suggestedDonors: MemberId[] = [];
  for (const [member, share] of sortByShare(shares)) {
    if (share <= ownShare || suggestedDonors.length === maxHintedDonors) break;
    if (member !== requester && member !== state.member) suggestedDonors.push(member);
  }
  return { left: reserveBlockCount, better: suggestedDonors };
}

/**
 * Caches the members sorted by share, the largest first. The view creates a new map of shares whenever ownership
 * changes.
 */
const sortedSharesCache = new WeakMap<
  ReadonlyMap<MemberId, bigint>,
  readonly (readonly [MemberId, bigint])[]
>();

function sortByShare(
  shares: ReadonlyMap<MemberId, bigint>,
): readonly (readonly [MemberId, bigint])[] {
  let sorted = sortedSharesCache.get(shares);
  if (sorted === undefined) {
    sorted = [...shares].sort((a, b) => (hasLargerShare(a, b) ? -1 : 1));
    sortedSharesCache.set(shares, sorted);
  }
  return sorted;
}

function hasLargerShare(
  one: readonly [MemberId, bigint],
  other: readonly [MemberId, bigint],
): boolean {
  return one[1] > other[1] || (one[1] === other[1] && one[0] < other[0]);
}

// The quota limits how much of a pool one member may own, so that a compromised member cannot request all of it.

/** The size of the largest pool that the containers of a single node could fill, in addresses. */
const maxSingleNodePoolSize = 1024;

/**
 * True if a grant for a waiting container may exceed the quota, the share of a pool that one member may own. That
 * requires the default quota, and a pool that one node could fill.
 */
export function isQuotaWaived(state: NodeState, pool: Pool): boolean {
  return hasDefaultQuota(state, pool) && capacityOf(pool).addresses <= maxSingleNodePoolSize;
}

function hasDefaultQuota(state: NodeState, pool: Pool): boolean {
  return pool.quota === undefined && state.explicitTuning.quota === undefined;
}

/**
 * True if a member's quota, its largest allowed share of the pool, lets it have the block of a requested address. The
 * default quota never prevents that. A configured quota applies only to blocks that count towards it.
 */
function quotaAllowsBlock(turn: Turn, member: MemberId, pool: Pool, block: Cidr): boolean {
  if (hasDefaultQuota(turn.state, pool)) return true;
  if (overlapSize(prefixOf(block), capacityOf(pool).usable) === 0n) return true;
  return lengthWithinQuota(turn, member, pool, pool.blockLength) !== undefined;
}

/**
 * Returns the prefix length of the largest grant, up to the requested size, that keeps `member` within its quota
 * according to this node's view. Only usable blocks count, and less than a block is rounded up to one. Returns
 * undefined if the member has reached its quota. For a waiting container (`isWaiting`), the default quota is waived in
 * a pool that one node could fill.
 */
export function lengthWithinQuota(
  { state, env }: Pick<Turn, 'state' | 'env'>,
  member: MemberId,
  pool: Pool,
  length: number,
  isWaiting = false,
): number | undefined {
  const quota = pool.quota === undefined ? state.tuning.quota : pool.quota / 100;
  if (quota >= 1) return length;
  const { blocks } = capacityOf(pool);
  if (blocks === 0 || (isWaiting && isQuotaWaived(state, pool))) return length;
  const bits = bitsOf(prefixOf(pool.prefix).family);
  const owned = Number(usableShares(env.replica.view, pool).get(member) ?? 0n);
  const quotaLeft = blocks * 2 ** (bits - pool.blockLength) * quota - owned;
  if (quotaLeft <= 0) return undefined;
  const minLength = bits - Math.floor(Math.log2(quotaLeft));
  return Math.min(pool.blockLength, Math.max(length, minLength));
}
