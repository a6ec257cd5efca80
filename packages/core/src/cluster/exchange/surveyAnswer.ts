/**
 * The owner's side of a survey: what this node could spare for a container that waits on another node, and where its
 * other free addresses are. Answering changes nothing. The requester then asks for one of the offered blocks by name
 * (`specificBlock.ts`).
 */
import { prefixOf, sizeOf } from '../../address/index.ts';
import type { Cidr, Prefix } from '../../address/types.ts';
import { usableBlocks } from '../../book/automatic.ts';
import { bookPool, usableCount } from '../../book/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { type Estate, ofUse, pickOutside, without } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import { cooldownsWakeMs, isClosable, isHeld, overlapSize, usableEstate } from '../blocks/index.ts';
import {
  type BlockStock,
  type Message,
  maxOfferedBlocks,
  type SurveyAnswer,
} from '../contract/index.ts';
import { hasOwnQuorum } from '../register/index.ts';
import {
  blockKey,
  estateOf,
  isBeingReturned,
  isOfflineBlock,
  isOutsideZone,
  isSticky,
  listsBlock,
  type NodeState,
  send,
  type Turn,
} from '../state/index.ts';
import { grantPartnerState } from './partners.ts';

type Survey = Extract<Message, { type: 'survey' }>;
type Block = NonNullable<ReturnType<NodeState['blocks']['get']>>;
type BlockAvailability = 'idle' | 'moving' | 'cooling' | 'stranded' | 'held';

/**
 * Tells a requester which blocks this node can spare. `usages` is the current state of the pool's blocks in the run
 * directory.
 */
export function onSurvey(
  turn: Turn,
  from: MemberId,
  { pool: name, id, excluded }: Survey,
  usages?: readonly BlockStock[],
): void {
  const pool = turn.state.pools.get(name);
  if (pool === undefined || !turn.state.booted) return;
  grantPartnerState(turn, from).surveyedAtMs = turn.env.nowMs;
  const answer = buildSurveyAnswer(turn, pool, excluded.map(prefixOf), usages);
  send(turn, from, { type: 'stock', pool: name, id, ...answer });
}

/**
 * Counts this node's free addresses outside `excluded`. Without the run directory's current state (`usages`), it uses the
 * last usage report, which may be a second old.
 */
export function buildSurveyAnswer(
  turn: Turn,
  pool: Pool,
  excluded: readonly Prefix[],
  usages: readonly BlockStock[] = [],
): SurveyAnswer {
  const { state, env } = turn;
  const estate = estateOf(state);
  const mayGrant = !state.quarantined && !state.isLeaving && hasOwnQuorum(state);
  const { idle, ...counts } = countFreeInBlocks(turn, pool, excluded, usages, mayGrant);
  const usable = usableEstate(turn, 'count');
  const grantableEstate = usableEstate(turn, 'grant');
  const area = usableBlocks(bookPool(pool), excluded);
  const countAddresses = ({ holdings }: Estate, use: 'resting' | 'reserve' | 'committed'): bigint =>
    ofUse(holdings, pool.name, use).reduce(
      (sum, { prefix }) => sum + overlapSize(prefixOf(prefix), area),
      0n,
    );
  const offeredCount = mayGrant ? countAddresses(grantableEstate, 'reserve') : 0n;
  const inCooldownCount = mayGrant
    ? countAddresses(usableEstate(turn, 'grantSoon'), 'reserve') - offeredCount
    : 0n;
  const delayedCount = !mayGrant && grantsLater(state) ? countAddresses(usable, 'reserve') : 0n;
  const unavailableCount =
    countAddresses(estate, 'resting') +
    countAddresses(usable, 'reserve') -
    offeredCount -
    inCooldownCount -
    delayedCount;
  // These holdings cannot be offered yet: the guardians have decided their acceptance, but this node has not stored
  // their records.
  const unstoredHoldings = estate.holdings.filter(
    ({ record }) => env.replica.view.status(record) === undefined,
  );
  const incomingReserve = countAddresses({ ...estate, holdings: unstoredHoldings }, 'reserve');
  // These holdings have no block in the run directory. A committed block opens only once this node has stored the
  // commit.
  const unopenedHoldings = usable.holdings.filter(
    (each) => !state.blocks.has(blockKey(each.pool, each.prefix)),
  );
  const unopenedCount = mayGrant
    ? countAddresses({ ...estate, holdings: unopenedHoldings }, 'committed')
    : 0n;
  const ownedCount = estate.holdings
    .filter((holding) => holding.pool === pool.name)
    .reduce((sum, { prefix }) => sum + sizeOf(prefixOf(prefix)), 0n);
  const picked = mayGrant
    ? pickReserveBlocks(grantableEstate, pool, excluded, maxOfferedBlocks)
    : [];
  const reserve = picked.filter((block) => !isWantedHere(turn, pool.name, block));
  const movingInBlocks = BigInt(counts.moving + picked.length - reserve.length);
  return {
    ...counts,
    ...(inCooldownCount > 0n && withReserveInCooldown(turn, pool, counts, inCooldownCount)),
    stranded: toSafeNumber(BigInt(counts.stranded)),
    moving: toSafeNumber(incomingReserve + unopenedCount + movingInBlocks + delayedCount),
    reserve,
    idle: idle.slice(0, maxOfferedBlocks),
    held: toSafeNumber(unavailableCount + BigInt(counts.held)),
    owned: toSafeNumber(ownedCount),
  };
}

/**
 * True for a peer of `openRanges` that cannot grant only while it leaves or lacks a quorum. Its spare blocks count as
 * moving, because a program that hears of no free block is told to widen the pool.
 */
function grantsLater({ quarantined, offline }: NodeState): boolean {
  return !quarantined && offline?.chosen !== undefined;
}

function classifyUngrantable({ state }: Turn, block: Block): BlockAvailability {
  return grantsLater(state) && !listsBlock(state.offline?.chosen, block) ? 'moving' : 'held';
}

/** Adds the reserve addresses whose cooldown has come from a draining node to those of the open blocks. */
function withReserveInCooldown(
  { state, env }: Turn,
  { name }: Pool,
  inBlocks: Pick<SurveyAnswer, 'cooling' | 'cooldownMs'>,
  inReserve: bigint,
): Pick<SurveyAnswer, 'cooling' | 'cooldownMs'> {
  const leftMs = Math.max(1, Math.ceil(cooldownsWakeMs(state, name) - env.nowMs));
  return {
    cooling: toSafeNumber(inReserve + BigInt(inBlocks.cooling)),
    cooldownMs: inBlocks.cooling > 0 ? Math.min(inBlocks.cooldownMs, leftMs) : leftMs,
  };
}

/** Converts a count to a number for messages, capped at 2^53 - 1. */
export function toSafeNumber(count: bigint): number {
  return Math.min(Number(count), Number.MAX_SAFE_INTEGER);
}

/** Up to `limit` blocks of the reserve that have an address outside `excluded`, from the smallest prefixes first. */
export function pickReserveBlocks(
  estate: Estate,
  pool: Pool,
  excluded: readonly Prefix[],
  limit: number,
): readonly Cidr[] {
  const poolLayout = bookPool(pool);
  const blocks: Cidr[] = [];
  let remaining = { ...estate, holdings: ofUse(estate.holdings, pool.name, 'reserve') };
  while (blocks.length < limit) {
    const block = pickOutside(
      remaining,
      pool,
      excluded,
      (candidate) => usableCount(poolLayout, candidate, excluded) > 0,
    );
    if (block === undefined) break;
    blocks.push(block);
    remaining = { ...remaining, holdings: without(remaining.holdings, pool.name, prefixOf(block)) };
  }
  return blocks;
}

function countFreeInBlocks(
  turn: Turn,
  pool: Pool,
  excluded: readonly Prefix[],
  usages: readonly BlockStock[],
  mayGrant: boolean,
): Omit<SurveyAnswer, 'reserve' | 'owned'> {
  const poolLayout = bookPool(pool);
  const byPrefix = new Map(usages.map((each) => [each.prefix, each]));
  const counts = { moving: 0, cooling: 0, stranded: 0, held: 0 };
  const idle: Block[] = [];
  const cooldowns: number[] = [];
  for (const block of turn.state.blocks.values()) {
    if (block.pool !== pool.name || block.phase === 'lost' || block.phase === 'borrowed') continue;
    const { prefix } = block;
    // A withdrawn block is empty, even if its last usage count says otherwise.
    const used = block.phase === 'withdrawn' ? 0 : block.used;
    const withFreeCount = (count: Omit<BlockStock, 'free'>): BlockStock => ({
      ...count,
      free:
        Math.min(block.usable, usableCount(poolLayout, prefixOf(prefix), excluded)) - count.used,
    });
    const reported = byPrefix.get(prefix) ?? withFreeCount({ prefix, used, cooldownMs: 0 });
    // Compute the free addresses here if this node is outside the pool's zones. Its run directory then counts none as
    // free, although the pool is not full.
    const usage = isOutsideZone(turn.state, pool.name) ? withFreeCount(reported) : reported;
    if (usage.free <= 0) continue;
    const availability = mayGrant
      ? classifyBlock(turn, block, usage)
      : classifyUngrantable(turn, block);
    if (availability === 'idle') idle.push(block);
    else counts[availability] += usage.free;
    if (availability === 'cooling') cooldowns.push(Math.ceil(usage.cooldownMs));
  }
  idle.sort((a, b) => (a.emptySinceMs ?? turn.env.nowMs) - (b.emptySinceMs ?? turn.env.nowMs));
  const cooldownMs = cooldowns.length === 0 ? 0 : Math.min(...cooldowns);
  return { ...counts, cooldownMs, idle: idle.map(({ prefix }) => prefix) };
}

/** Classifies a block's free addresses for the answer to a survey, for example as stranded or in cooldown. */
function classifyBlock(
  turn: Turn,
  block: Block,
  { used, cooldownMs }: BlockStock,
): BlockAvailability {
  const { pool, prefix, phase } = block;
  if (isBeingReturned(turn.state, pool, prefix)) return 'moving';
  if (phase === 'closed' || phase === 'lent' || isOfflineBlock(turn.state, pool, prefix))
    return 'held';
  if (used > 0 || isHeld(turn.state, pool, prefix)) return 'stranded';
  if (isSticky(turn.state, pool, prefix)) return 'held';
  if (cooldownMs > 0) return 'cooling';
  return isClosable(turn, pool, prefix) && !isWantedHere(turn, pool, prefix) ? 'idle' : 'moving';
}

/**
 * True for a name's address that a container on this node is about to get. It is not free space: a request for it is
 * refused as `contended`, or brings the requester an address that is kept for a name.
 */
function isWantedHere({ state }: Turn, pool: string, block: Cidr): boolean {
  return state.names?.awaited.has(blockKey(pool, block)) === true;
}
