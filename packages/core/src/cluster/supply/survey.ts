/**
 * The search for an address while a container waits and this node has none for it, open or in reserve.
 *
 * The node surveys the owners of the blocks that the container could use, and requests one of the blocks that they
 * offer. If none offers any, their answers say why (`explainShortage`).
 *
 * Guarantee: an open block changes owner this way only for a container that waits, so blocks do not circulate in a full
 * pool.
 */
import { formatPrefix, mergePrefixes, prefixOf } from '../../address/index.ts';
import type { Cidr, Prefix } from '../../address/types.ts';
import { usableBlocks } from '../../book/automatic.ts';
import { bookPool } from '../../book/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Pool } from '../../pool/types.ts';
import { capacityOf, sharesWithin, spareSpaceInView, usableEstate } from '../blocks/index.ts';
import { type Message, maxSurveyExclusions, type SurveyAnswer } from '../contract/index.ts';
import {
  awaitsGrant,
  buildSurveyAnswer,
  deferIfNotAcceptingGrants,
  minBatchSize,
  requestSpecificBlock,
  resetBackoff,
  toSafeNumber,
} from '../exchange/index.ts';
import { answerTimeoutMs, isReachable, mayBeReachable } from '../members/index.ts';
import {
  type AddressSearch,
  blockKey,
  fencedPrefixes,
  isOutsideZone,
  mayOpenBlocks,
  type NodeState,
  type Shortage,
  type Survey,
  send,
  sliceOf,
  type Turn,
  unusablePrefixes,
} from '../state/index.ts';
import {
  blockBatchSize,
  countFreeNotExcluded,
  excludesMostBlocks,
  hasUsableAddress,
  isOpeningBlock,
  pickUsableBlock,
} from './blockRequests.ts';
import { sortOffers } from './offers.ts';

/** A waiting plugin repeats its request within this time. Milliseconds. */
const requestRepeatMs = 1_000;
/** `status` shows the result of a search for this long after the plugin's last request. */
const resultRetentionMs = 30_000;
/**
 * The longest time for which a search collects owners' offers before it chooses one. An ordinary request for space gets
 * the same time as a head start.
 */
const offerWaitMs = 100;
/**
 * If an owner has not answered a survey within this time, this node also sends ordinary requests for space. The owner
 * may run a release without surveys.
 */
const ownerTimeoutMs = 250;
/** The most `survey` messages that may be unanswered at a time. In a large cluster, each needs a connection. */
const maxUnansweredQueries = 16;
/** The most owners that one survey asks for spare blocks. */
const maxSurveyedOwners = 256;

/** Starts or prolongs the search for an address outside `excluded`, for a waiting container. */
export function beginSearch({ state, env }: Turn, pool: Pool, excluded: readonly Cidr[]): void {
  const { searches } = sliceOf(state, 'supply');
  // Do not survey owners while a migration fence is open. This node then picks a block itself: see `specificBlocks.ts`.
  if (state.fences.get(pool.name)?.state === 'open' || capacityOf(pool).blocks === 0) return;
  const key = [pool.name, ...excluded].join(' ');
  const existing = searches.get(key);
  if (existing !== undefined) {
    existing.requestedAtMs = env.nowMs;
    existing.isRepeated = true;
    return;
  }
  const surveysImmediately =
    state.small.has(pool.name) || excludesMostBlocks(pool, excluded.map(prefixOf));
  searches.set(key, {
    pool: pool.name,
    excluded,
    requestedAtMs: env.nowMs,
    isRepeated: true,
    nextAtMs: env.nowMs + (surveysImmediately ? 0 : offerWaitMs),
    hasSilent: false,
    slow: new Map(),
  });
}

/** True while a search for a free address in this pool runs and all owners in reach answer it. */
export function isSearching({ searches }: NodeState, pool: string): boolean {
  const all = [...searches.values()].filter((search) => search.pool === pool);
  return all.length > 0 && !all.some(({ hasSilent }) => hasSilent);
}

/**
 * True if a survey that began at `sinceMs` or later found no free address outside `excluded`, except one that is kept
 * for a sticky name.
 */
export function hasOnlyStickyLeft(
  { searches }: NodeState,
  pool: string,
  excluded: readonly Cidr[],
  sinceMs: number,
): boolean {
  const atMs = searches.get([pool, ...excluded].join(' '))?.onlyKeptAtMs;
  return atMs !== undefined && atMs >= sinceMs;
}

/**
 * True while this node has requested an offered block of the pool from a donor that has not refused or ignored such a
 * request in this search.
 */
export function isOfferPending({ searches, sought }: NodeState, name: string): boolean {
  const poolSearches = [...searches.values()].filter(({ pool }) => pool === name);
  return [...sought.values()].some(
    ({ pool, donor }) =>
      pool.name === name &&
      donor !== undefined &&
      poolSearches.some(({ slow }) => !slow.has(donor)),
  );
}

/** Advances every search for an address. Ends a search once it has succeeded, or its ADD has stopped asking. */
export function advanceSearches(turn: Turn): void {
  const { state, env } = turn;
  const { searches, wanted } = sliceOf(state, 'supply');
  for (const [key, search] of searches) {
    const pool = state.pools.get(search.pool);
    const excluded = search.excluded.map(prefixOf);
    const isExpired =
      !mayOpenBlocks(state) ||
      state.isLeaving ||
      env.nowMs - search.requestedAtMs >= resultRetentionMs;
    const isServed = pool !== undefined && !isOutsideZone(state, pool.name);
    if (isServed && !isExpired && countFreeNotExcluded(state, pool, excluded) === 0) {
      advanceSearch(turn, pool, search, [...excluded, ...unusablePrefixes(state, pool.name)]);
      continue;
    }
    searches.delete(key);
    // Cancel the request for space too. A small pool cannot spare a block for a container that has stopped waiting.
    if (state.small.has(search.pool)) wanted.delete(search.pool);
  }
}

/** Returns the next time at which a search for an address has work to do. */
export function searchesWakeMs({ searches }: NodeState, nowMs: number): number {
  let atMs = Number.POSITIVE_INFINITY;
  for (const { survey, requestedAtMs, nextAtMs } of searches.values()) {
    const isNextSurveyScheduled = nextAtMs > nowMs && nextAtMs - requestedAtMs < requestRepeatMs;
    if (survey !== undefined) atMs = Math.min(atMs, nowMs + offerWaitMs / 2);
    else
      atMs = Math.min(atMs, isNextSurveyScheduled ? nextAtMs : requestedAtMs + resultRetentionMs);
  }
  return atMs;
}

function advanceSearch(
  turn: Turn,
  pool: Pool,
  search: AddressSearch,
  excluded: readonly Prefix[],
): void {
  const { state, env } = turn;
  const isLive = env.nowMs - search.requestedAtMs < requestRepeatMs;
  const isDue = isLive && env.nowMs >= search.nextAtMs && search.isRepeated;
  if (search.survey === undefined && !isDue) return;
  const isBlockPending =
    isOpeningBlock(state, pool.name) ||
    pickUsableBlock(usableEstate(turn, 'open'), pool, excluded) !== undefined;
  if (isBlockPending || deferIfNotAcceptingGrants(turn)) {
    search.survey = undefined;
    search.shortage = undefined;
    return;
  }
  search.survey ??= newSurvey(turn, pool, search, excluded);
  const { survey } = search;
  if (survey.offers.length > 0) search.shortage = undefined;
  const unansweredCount = trackPendingOwners(turn, search, survey);
  const isOfferWaitOver = unansweredCount === 0 || env.nowMs - survey.startedMs >= offerWaitMs;
  const isRequesting =
    isOfferWaitOver &&
    ((survey.offers.length > 0 && awaitsGrant(turn, pool)) ||
      requestOfferedBlocks(turn, pool, search, survey, excluded));
  if (isRequesting || survey.offers.length > 0) return;
  if (
    queryMoreOwners(turn, pool, survey, maxUnansweredQueries - unansweredCount) ||
    unansweredCount > 0
  )
    return;
  search.survey = undefined;
  search.shortage = explainShortage(turn, pool, survey, excluded);
  if (
    search.shortage &&
    search.shortage.kind !== 'cooldown' &&
    hasStickyFallback(turn, pool, excluded)
  ) {
    search.shortage = undefined;
    search.onlyKeptAtMs = survey.startedMs;
  }
  search.isRepeated ||= search.shortage === undefined;
  search.nextAtMs = env.nowMs + surveyDelayMs(search, survey);
}

/**
 * Returns the pause before the next survey of owners. It is longer if many owners were asked, or if no block can be
 * granted until a cooldown ends.
 */
function surveyDelayMs({ shortage }: AddressSearch, { asked }: Survey): number {
  const minDelayMs = offerWaitMs + 5 * asked.size;
  return Math.max(minDelayMs, Math.min(shortage?.cooldownMs ?? 0, requestRepeatMs / 2));
}

function newSurvey(
  turn: Turn,
  pool: Pool,
  search: AddressSearch,
  excluded: readonly Prefix[],
): Survey {
  const { state, env } = turn;
  const owners = ownersToSurvey(turn, pool, excluded).filter((member) => member !== state.member);
  // Ask connected owners first, and otherwise in random order.
  const unqueriedOwners = owners
    .filter((member) => mayBeReachable(turn, member))
    .map((member) => ({ member, rank: env.random() - Number(isReachable(state, member)) }))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, maxSurveyedOwners)
    .map(({ member }) => member);
  search.isRepeated = false;
  return {
    id: Math.floor(env.random() * 2 ** 32),
    startedMs: env.nowMs,
    startedWallMs: env.wallMs ?? 0,
    excluded: mergePrefixes(excluded).slice(0, maxSurveyExclusions).map(formatPrefix),
    unasked: unqueriedOwners,
    asked: new Map(),
    answers: new Map(),
    offers: [],
  };
}

/** The owners of the blocks that the search could use. A peer skips an unconnected owner that has only its ranges. */
function ownersToSurvey(turn: Turn, pool: Pool, excluded: readonly Prefix[]): readonly MemberId[] {
  const { state, env } = turn;
  const usablePrefixes = usableBlocks(bookPool(pool), excluded);
  const owners = [...sharesWithin(env.replica.view, pool, usablePrefixes).keys()];
  if (state.offline?.chosen === undefined) return owners;
  const spare = spareSpaceInView(turn, pool, excluded);
  return owners.filter((member) => isReachable(state, member) || spare.has(member));
}

/** Notes whether an owner is late in answering the survey, and returns how many owners may still answer. */
function trackPendingOwners(turn: Turn, search: AddressSearch, { asked, answers }: Survey): number {
  const { state, env } = turn;
  const pending = [...asked].filter(([member]) => !answers.has(member));
  if (!search.hasSilent && pending.some(([, atMs]) => env.nowMs - atMs >= ownerTimeoutMs)) {
    search.hasSilent = true;
    resetBackoff(turn, search.pool);
  }
  return pending.filter(
    ([member, atMs]) => env.nowMs - atMs < answerTimeoutMs(state, member, 'stock'),
  ).length;
}

function queryMoreOwners(turn: Turn, { name: pool }: Pool, survey: Survey, limit: number): boolean {
  const ownersToQuery = survey.unasked.splice(0, limit);
  for (const member of ownersToQuery) {
    survey.asked.set(member, turn.env.nowMs);
    send(turn, member, { type: 'survey', pool, id: survey.id, excluded: survey.excluded });
  }
  return ownersToQuery.length > 0;
}

/**
 * Requests the blocks that owners offered, until enough requests are pending. Returns true while any request is
 * pending.
 */
function requestOfferedBlocks(
  turn: Turn,
  pool: Pool,
  { slow }: AddressSearch,
  survey: Survey,
  excluded: readonly Prefix[],
): boolean {
  const { state, env } = turn;
  const { sought } = sliceOf(state, 'supply');
  let pendingCount = 0;
  for (const { pool: other, block, donor, atMs } of sought.values()) {
    if (other.name !== pool.name || donor === undefined || !hasUsableAddress(pool, block, excluded))
      continue;
    if (env.nowMs - atMs < answerTimeoutMs(state, donor, 'grant')) pendingCount += 1;
    else slow.set(donor, 'no answer');
  }
  const count = blockBatchSize(state, pool, env.nowMs) - pendingCount;
  const isBatched = count >= minBatchSize;
  // Drop the offers of blocks that another node has taken meanwhile. A request would go to that node, and the search
  // would wait for the donor's answer until it times out.
  survey.offers = survey.offers.filter(({ donor, block }) =>
    isOwner(turn, donor, pool.name, block),
  );
  sortOffers(survey.offers, slow, count);
  const chosen: Survey['offers'] = [];
  while (chosen.length < count) {
    const offer = survey.offers.pop();
    if (offer === undefined) break;
    const { donor, block } = offer;
    const key = blockKey(pool.name, block);
    if (sought.has(key) || !hasUsableAddress(pool, block, excluded)) continue;
    sought.set(key, { pool, block, donor, atMs: env.nowMs, isBatched });
    chosen.push(offer);
  }
  const lastBlocks = new Map(chosen.map(({ donor, block }) => [donor, block]));
  for (const { donor, block } of chosen) {
    const position = lastBlocks.get(donor) === block ? 'last' : 'more';
    requestSpecificBlock(turn, pool, block, true, false, isBatched ? position : undefined);
  }
  return pendingCount + chosen.length > 0;
}

/** Records an owner's answer about the blocks that it can spare. */
export function onSurveyAnswer(
  turn: Turn,
  from: MemberId,
  answer: Extract<Message, { type: 'stock' }>,
): void {
  const { state, env } = turn;
  for (const { pool, survey } of sliceOf(state, 'supply').searches.values()) {
    if (pool !== answer.pool || survey?.id !== answer.id) continue;
    if (!survey.asked.has(from) || survey.answers.has(from)) continue;
    survey.answers.set(from, answer);
    for (const [rank, blocks] of [answer.reserve, answer.idle].entries()) {
      // Rank the offers at random, so that nodes which search at the same time choose different blocks.
      for (const block of blocks.filter((each) => isOwner(turn, from, pool, each)))
        survey.offers.push({ donor: from, block, rank: rank + env.random() });
    }
  }
  advanceSearches(turn);
}

/**
 * True if the member owns this block in the view. The check keeps a Byzantine member from flooding a search with offers
 * of other members' blocks.
 */
function isOwner({ state, env }: Turn, member: MemberId, pool: string, block: Cidr): boolean {
  const hasBlockLength = prefixOf(block).length === state.pools.get(pool)?.blockLength;
  return hasBlockLength && env.replica.view.lookup(pool, block)?.owner === member;
}

/**
 * Handles a donor's refusal of a block that it had offered in a survey. Also discards the donor's other offers, unless
 * the reason for the refusal concerns only that block.
 */
export function onOfferRefused(
  turn: Turn,
  from: MemberId,
  { pool, block, reason, message }: Extract<Message, { type: 'refusal' }>,
): void {
  const { sought, searches } = sliceOf(turn.state, 'supply');
  if (block === undefined || sought.get(blockKey(pool, block))?.donor !== from) return;
  sought.delete(blockKey(pool, block));
  for (const { pool: name, survey, slow } of searches.values()) {
    if (name !== pool || survey === undefined || reason === 'no-reserve') continue;
    survey.offers = survey.offers.filter(({ donor }) => donor !== from);
    slow.set(from, message);
  }
  advanceSearches(turn);
}

// Explains why a poll of a pool's owners (a "survey") found no spare block.
//
// Guarantee: a pool is called full only if every owner answered that it has no free address, and each owns exactly what
// the view says. The answers are not given at one instant, so without that comparison a block could move from one owner
// to another unseen.

/**
 * Returns why a finished poll of the pool's owners found no spare block. Undefined if a block may still come, or if an
 * owner in reach did not answer.
 */
function explainShortage(
  turn: Turn,
  pool: Pool,
  survey: Survey,
  excluded: readonly Prefix[],
): Shortage | undefined {
  const { state, env } = turn;
  const { view } = env.replica;
  const answers = new Map(survey.answers).set(
    state.member,
    buildSurveyAnswer(turn, pool, excluded),
  );
  const all = [...answers.values()];
  const sum = (key: 'cooling' | 'stranded' | 'held' | 'moving'): number =>
    all.reduce((total, answer) => total + answer[key], 0);
  const membersWhere = (predicate: (answer: SurveyAnswer) => boolean): readonly MemberId[] =>
    [...answers].flatMap(([member, answer]) => (predicate(answer) ? [member] : [])).sort();
  if (sum('moving') > 0 || all.some(({ reserve, idle }) => reserve.length + idle.length > 0))
    return undefined;
  const facts = {
    checkedWallMs: survey.startedWallMs,
    atMs: env.nowMs,
    cooling: sum('cooling'),
    stranded: sum('stranded'),
    held: sum('held'),
  };
  if (facts.cooling > 0) {
    const cooldownsMs = all.flatMap(({ cooling, cooldownMs }) => (cooling > 0 ? [cooldownMs] : []));
    const members = membersWhere(({ cooling }) => cooling > 0);
    return { ...facts, kind: 'cooldown', cooldownMs: Math.min(...cooldownsMs), members };
  }
  const owners = ownersToSurvey(turn, pool, excluded);
  const missing = owners.filter((member) => !answers.has(member)).sort();
  if (missing.some((member) => mayBeReachable(turn, member))) return undefined;
  if (missing.length > 0) return { ...facts, kind: 'unreachable', members: missing };
  const shares = view.shares(pool.name);
  if ([...answers].some(([member, { owned }]) => owned !== toSafeNumber(shares.get(member) ?? 0n)))
    return undefined;
  const members = membersWhere(({ stranded, held }) => stranded + held > 0);
  if (members.length > 0) return { ...facts, kind: 'stranded', members };
  // Do not report a pool with a fence as full. The survey skipped the fenced addresses, which may be free.
  return fencedPrefixes(state, pool.name).length > 0
    ? undefined
    : { ...facts, kind: 'full', members };
}

/**
 * An ADD counts as waiting for this long after its last request, which it repeats at least once a second. Milliseconds.
 */
const waitingAddExpiryMs = 2_000;

/**
 * True if a waiting container could get another name's sticky address as a last resort. An address that is already
 * being fetched counts too, although `names.kept` no longer lists it.
 */
function hasStickyFallback({ state, env }: Turn, pool: Pool, excluded: readonly Prefix[]): boolean {
  const { names } = state;
  const requestedAtMs = names?.shortages.get(pool.name)?.lastMs;
  if (
    names === undefined ||
    requestedAtMs === undefined ||
    env.nowMs - requestedAtMs > waitingAddExpiryMs
  )
    return false;
  return [
    ...[...names.kept.values()].filter(({ releasedAtMs }) => releasedAtMs !== undefined),
    ...[...names.awaited.values()].filter(({ isLastResort }) => isLastResort),
  ].some((each) => each.pool === pool.name && hasUsableAddress(pool, each.prefix, excluded));
}
