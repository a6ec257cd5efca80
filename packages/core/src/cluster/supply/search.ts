/**
 * The search for an address while a container waits and this node has none for it, open or in reserve.
 *
 * The node surveys the owners of the blocks that the container could use, and requests one of the blocks that they
 * offer. If none offers any, their answers say why (`shortageOf`).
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
import { capacityOf, estateFor, sharesIn } from '../blocks/index.ts';
import { type Message, maxSurveyExcluded, type SurveyAnswer } from '../contract/index.ts';
import {
  bounded,
  buildSurveyAnswer,
  deferIfUnable,
  minBatchSize,
  requestSpecificBlock,
  resetPause,
} from '../exchange/index.ts';
import { answerMs, isInReach, isReachable } from '../members/index.ts';
import {
  blockKey,
  fencedIn,
  isOutsideZone,
  mayOpen,
  type Search,
  type Shortage,
  type State,
  type Survey,
  send,
  sliceOf,
  type Turn,
  unusableIn,
} from '../state/index.ts';
import { sortOffers } from './offers.ts';
import { batchOf, freeFor, helps, isCommitting, isConfined, pickFor } from './wishes.ts';

/** A waiting plugin repeats its request within this time. Milliseconds. */
const liveMs = 1_000;
/** `status` shows the result of a search for this long after the plugin's last request. */
const keepMs = 30_000;
/**
 * The longest time for which a search collects owners' offers before it chooses one. An ordinary request for space gets
 * the same time as a head start.
 */
const gatherMs = 100;
/**
 * If an owner has not answered a survey within this time, this node also sends ordinary requests for space. The owner
 * may run a release without surveys.
 */
const silentMs = 250;
/** The most `survey` messages that may be unanswered at a time. In a large cluster, each needs a connection. */
const maxOutstanding = 16;
/** The most owners that one survey asks for spare blocks. */
const maxSurveyed = 256;

/** Starts or prolongs the search for an address outside `excluded`, for a waiting container. */
export function beginSearch({ state, env }: Turn, pool: Pool, excluded: readonly Cidr[]): void {
  const { searches } = sliceOf(state, 'supply');
  // Do not survey owners while a migration fence is open. This node then picks a block itself: see `sought.ts`.
  if (state.fences.get(pool.name)?.state === 'open' || capacityOf(pool).blocks === 0) return;
  const key = [pool.name, ...excluded].join(' ');
  const known = searches.get(key);
  if (known !== undefined) {
    known.wishedAtMs = env.nowMs;
    known.isRepeated = true;
    return;
  }
  const isFirst = state.small.has(pool.name) || isConfined(pool, excluded.map(prefixOf));
  searches.set(key, {
    pool: pool.name,
    excluded,
    wishedAtMs: env.nowMs,
    isRepeated: true,
    nextAtMs: env.nowMs + (isFirst ? 0 : gatherMs),
    hasSilent: false,
    slow: new Map(),
  });
}

/** True while a search for a free address in this pool runs and all owners in reach answer it. */
export function isSearching({ searches }: State, pool: string): boolean {
  const all = [...searches.values()].filter((search) => search.pool === pool);
  return all.length > 0 && !all.some(({ hasSilent }) => hasSilent);
}

/**
 * True if a survey that began at `sinceMs` or later found no free address outside `excluded`, except one that is kept
 * for a sticky name.
 */
export function hasOnlyStickyLeft(
  { searches }: State,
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
export function isOfferPending({ searches, sought }: State, name: string): boolean {
  const own = [...searches.values()].filter(({ pool }) => pool === name);
  return [...sought.values()].some(
    ({ pool, donor }) =>
      pool.name === name && donor !== undefined && own.some(({ slow }) => !slow.has(donor)),
  );
}

/** Advances every search for an address. Ends a search once it has succeeded, or its ADD has stopped asking. */
export function searchesDue(turn: Turn): void {
  const { state, env } = turn;
  const { searches, wanted } = sliceOf(state, 'supply');
  for (const [key, search] of searches) {
    const pool = state.pools.get(search.pool);
    const excluded = search.excluded.map(prefixOf);
    const isOver = !mayOpen(state) || state.isLeaving || env.nowMs - search.wishedAtMs >= keepMs;
    const isServed = pool !== undefined && !isOutsideZone(state, pool.name);
    if (isServed && !isOver && freeFor(state, pool, excluded) === 0) {
      advance(turn, pool, search, [...excluded, ...unusableIn(state, pool.name)]);
      continue;
    }
    searches.delete(key);
    // Cancel the request for space too. A small pool cannot spare a block for a container that has stopped waiting.
    if (state.small.has(search.pool)) wanted.delete(search.pool);
  }
}

/** Returns the next time at which a search for an address has work to do. */
export function searchesWakeMs({ searches }: State, nowMs: number): number {
  let atMs = Number.POSITIVE_INFINITY;
  for (const { survey, wishedAtMs, nextAtMs } of searches.values()) {
    const isLive = nextAtMs > nowMs && nextAtMs - wishedAtMs < liveMs;
    if (survey !== undefined) atMs = Math.min(atMs, nowMs + gatherMs / 2);
    else atMs = Math.min(atMs, isLive ? nextAtMs : wishedAtMs + keepMs);
  }
  return atMs;
}

function advance(turn: Turn, pool: Pool, search: Search, excluded: readonly Prefix[]): void {
  const { state, env } = turn;
  const isLive = env.nowMs - search.wishedAtMs < liveMs;
  const isDue = isLive && env.nowMs >= search.nextAtMs && search.isRepeated;
  if (search.survey === undefined && !isDue) return;
  const isComing =
    isCommitting(state, pool.name) ||
    pickFor(estateFor(turn, 'open'), pool, excluded) !== undefined;
  if (isComing || deferIfUnable(turn)) {
    search.survey = undefined;
    search.shortage = undefined;
    return;
  }
  search.survey ??= newSurvey(turn, pool, search, excluded);
  const { survey } = search;
  if (survey.offers.length > 0) search.shortage = undefined;
  const unanswered = watchSilence(turn, search, survey);
  const isGathered = unanswered === 0 || env.nowMs - survey.startedMs >= gatherMs;
  const isRequesting = isGathered && request(turn, pool, search, survey, excluded);
  if (isRequesting || survey.offers.length > 0) return;
  if (queryMoreOwners(turn, pool, survey, maxOutstanding - unanswered) || unanswered > 0) return;
  search.survey = undefined;
  search.shortage = shortageOf(turn, pool, survey, excluded);
  if (
    search.shortage &&
    search.shortage.kind !== 'cooldown' &&
    hasLastResort(turn, pool, excluded)
  ) {
    search.shortage = undefined;
    search.onlyKeptAtMs = survey.startedMs;
  }
  search.isRepeated ||= search.shortage === undefined;
  search.nextAtMs = env.nowMs + pauseAfter(search, survey);
}

/**
 * Returns the pause before the next survey of owners. It is longer if many owners were asked, or if no block can be
 * granted until a cooldown ends.
 */
function pauseAfter({ shortage }: Search, { asked }: Survey): number {
  const minDelayMs = gatherMs + 5 * asked.size;
  return Math.max(minDelayMs, Math.min(shortage?.cooldownMs ?? 0, liveMs / 2));
}

function newSurvey(turn: Turn, pool: Pool, search: Search, excluded: readonly Prefix[]): Survey {
  const { state, env } = turn;
  const area = usableBlocks(bookPool(pool), excluded);
  const owners = [...sharesIn(env.replica.view, pool, area).keys()].filter(
    (member) => member !== state.member,
  );
  // Ask connected owners first, and otherwise in random order.
  const unasked = owners
    .filter((member) => isInReach(turn, member))
    .map((member) => ({ member, rank: env.random() - Number(isReachable(state, member)) }))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, maxSurveyed)
    .map(({ member }) => member);
  search.isRepeated = false;
  return {
    id: Math.floor(env.random() * 2 ** 32),
    startedMs: env.nowMs,
    startedWallMs: env.wallMs ?? 0,
    excluded: mergePrefixes(excluded).slice(0, maxSurveyExcluded).map(formatPrefix),
    unasked,
    asked: new Map(),
    answers: new Map(),
    offers: [],
  };
}

/** Notes whether an owner is late in answering the survey, and returns how many owners may still answer. */
function watchSilence(turn: Turn, search: Search, { asked, answers }: Survey): number {
  const { state, env } = turn;
  const open = [...asked].filter(([member]) => !answers.has(member));
  if (!search.hasSilent && open.some(([, atMs]) => env.nowMs - atMs >= silentMs)) {
    search.hasSilent = true;
    resetPause(turn, search.pool);
  }
  return open.filter(([member, atMs]) => env.nowMs - atMs < answerMs(state, member, 'stock'))
    .length;
}

function queryMoreOwners(turn: Turn, { name: pool }: Pool, survey: Survey, limit: number): boolean {
  const next = survey.unasked.splice(0, limit);
  for (const member of next) {
    survey.asked.set(member, turn.env.nowMs);
    send(turn, member, { type: 'survey', pool, id: survey.id, excluded: survey.excluded });
  }
  return next.length > 0;
}

/**
 * Requests the blocks that owners offered, until enough requests are pending. Returns true while any request is
 * pending.
 */
function request(
  turn: Turn,
  pool: Pool,
  { slow }: Search,
  survey: Survey,
  excluded: readonly Prefix[],
): boolean {
  const { state, env } = turn;
  const { sought } = sliceOf(state, 'supply');
  let coming = 0;
  for (const { pool: other, block, donor, atMs } of sought.values()) {
    if (other.name !== pool.name || donor === undefined || !helps(pool, block, excluded)) continue;
    if (env.nowMs - atMs < answerMs(state, donor, 'grant')) coming += 1;
    else slow.set(donor, 'no answer');
  }
  const count = batchOf(state, pool, env.nowMs) - coming;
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
    if (sought.has(key) || !helps(pool, block, excluded)) continue;
    sought.set(key, { pool, block, donor, atMs: env.nowMs, isBatched });
    chosen.push(offer);
  }
  const lastBlocks = new Map(chosen.map(({ donor, block }) => [donor, block]));
  for (const { donor, block } of chosen) {
    const position = lastBlocks.get(donor) === block ? 'last' : 'more';
    requestSpecificBlock(turn, pool, block, true, false, isBatched ? position : undefined);
  }
  return coming + chosen.length > 0;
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
  searchesDue(turn);
}

/**
 * True if the member owns this block in the view. The check keeps a Byzantine member from flooding a search with offers
 * of other members' blocks.
 */
function isOwner({ state, env }: Turn, member: MemberId, pool: string, block: Cidr): boolean {
  const isBlock = prefixOf(block).length === state.pools.get(pool)?.blockLength;
  return isBlock && env.replica.view.lookup(pool, block)?.owner === member;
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
  searchesDue(turn);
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
function shortageOf(
  turn: Turn,
  pool: Pool,
  survey: Survey,
  excluded: readonly Prefix[],
): Shortage | undefined {
  const { state, env } = turn;
  const { view } = env.replica;
  const stocks = new Map(survey.answers).set(state.member, buildSurveyAnswer(turn, pool, excluded));
  const all = [...stocks.values()];
  const sum = (key: 'cooling' | 'stranded' | 'held' | 'moving'): number =>
    all.reduce((total, answer) => total + answer[key], 0);
  const having = (has: (answer: SurveyAnswer) => boolean): readonly MemberId[] =>
    [...stocks].flatMap(([member, answer]) => (has(answer) ? [member] : [])).sort();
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
    const ends = all.flatMap(({ cooling, cooldownMs }) => (cooling > 0 ? [cooldownMs] : []));
    const members = having(({ cooling }) => cooling > 0);
    return { ...facts, kind: 'cooldown', cooldownMs: Math.min(...ends), members };
  }
  const owners = [...sharesIn(view, pool, usableBlocks(bookPool(pool), excluded)).keys()];
  const missing = owners.filter((member) => !stocks.has(member)).sort();
  if (missing.some((member) => isInReach(turn, member))) return undefined;
  if (missing.length > 0) return { ...facts, kind: 'unreachable', members: missing };
  const shares = view.shares(pool.name);
  if ([...stocks].some(([member, { owned }]) => owned !== bounded(shares.get(member) ?? 0n)))
    return undefined;
  const members = having(({ stranded, held }) => stranded + held > 0);
  if (members.length > 0) return { ...facts, kind: 'stranded', members };
  // Do not report a pool with a fence as full. The survey skipped the fenced addresses, which may be free.
  return fencedIn(state, pool.name).length > 0 ? undefined : { ...facts, kind: 'full', members };
}

/**
 * An ADD counts as waiting for this long after its last request, which it repeats at least once a second. Milliseconds.
 */
const waitingMs = 2_000;

/**
 * True if a waiting container could get another name's sticky address as a last resort. An address that is already
 * being fetched counts too, although `names.kept` no longer lists it.
 */
function hasLastResort({ state, env }: Turn, pool: Pool, excluded: readonly Prefix[]): boolean {
  const { names } = state;
  const requestedAtMs = names?.shortages.get(pool.name)?.lastMs;
  if (names === undefined || requestedAtMs === undefined || env.nowMs - requestedAtMs > waitingMs)
    return false;
  return [
    ...[...names.kept.values()].filter(({ releasedAtMs }) => releasedAtMs !== undefined),
    ...[...names.awaited.values()].filter(({ isLastResort }) => isLastResort),
  ].some((each) => each.pool === pool.name && helps(pool, each.prefix, excluded));
}
