/**
 * Fetches the sticky addresses that containers on this node wait for. The node requests such a block at once,
 * and again when its owner announces the release. Timers repeat a request that was lost, or refused for another reason.
 *
 * A container without a name gets a sticky address only as a last resort: once a survey has found no free address, or
 * no block has arrived for two seconds and none is on its way.
 */
import { overlaps, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { bookPool, usableCount } from '../../book/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Pool } from '../../pool/types.ts';
import type { Demand, Message, NameBinding, Piece } from '../contract/index.ts';
import { seemsAlive } from '../members/index.ts';
import {
  backlogBlocks,
  type NameState,
  sliceOf,
  type Turn,
  unusablePrefixes,
} from '../state/index.ts';
import { acquireBlock, hasOnlyStickyLeft, isOfferPending } from '../supply/index.ts';
import { isClusterSticky, keyOf, refreshBindings } from './table.ts';

/**
 * How long this node keeps fetching a sticky address after an ADD last requested it. A waiting ADD repeats its request
 * at least once a second.
 */
const requestLifetimeMs = 1_500;
const retryIntervalMs = 200;
const lastResortDelayMs = 2_000;
/**
 * How long this node waits for a last-resort sticky address before it tries another. It must be below `requestLifetimeMs`, or
 * the node would choose the same address again.
 */
const fetchTimeoutMs = 1_200;
/**
 * How long this node waits for an answer before it requests a name's sticky address again. A shorter wait would add to
 * the work of a busy donor.
 */
const answerTimeoutMs = 500;
/**
 * If containers wait for more sticky addresses than this, this node repeats its requests half as often, and a refusal
 * does not bring the next request forward.
 */
const maxFastRetryAddresses = 4;
/** For this many milliseconds after a refusal with a persistent cause, all other sticky addresses are tried first. */
const refusalMemoryMs = 60_000;
const persistentRefusalCauses: ReadonlySet<unknown> = new Set([
  'offline',
  'withheld',
  'fragmented',
  'contended',
]);

/** Handles a waiting container in a sticky pool. It waits either for a specific address or for any address. */
export function onStickyAddressWanted(turn: Turn, input: Demand): void {
  const { state, env } = turn;
  const { names } = sliceOf(state, 'names');
  const pool = state.pools.get(input.pool);
  if (names === undefined || pool === undefined || !isClusterSticky(pool)) return;
  if (input.requested !== undefined) {
    const piece = { pool: pool.name, prefix: input.requested };
    if (names.kept.has(keyOf(piece))) recordAwaitedAddress(turn, names, piece);
    return;
  }
  if (input.isFreeOnly) return;
  const previousShortage = names.shortages.get(pool.name);
  const ongoingShortage =
    previousShortage && env.nowMs - previousShortage.lastMs < requestLifetimeMs
      ? previousShortage
      : undefined;
  const { sinceMs = env.nowMs, firstMs = env.nowMs } = ongoingShortage ?? {};
  names.shortages.set(pool.name, { sinceMs, firstMs, lastMs: env.nowMs });
  const { excluded = [] } = input;
  const isDue =
    env.nowMs - firstMs >= lastResortDelayMs ||
    hasOnlyStickyLeft(state, pool.name, excluded, sinceMs);
  if (!isDue || isShortageOnlyCooldown(turn, pool)) return;
  if (isOfferPending(state, pool.name)) return;
  // Wait if a last-resort address was requested a moment ago, because it may still arrive.
  for (const each of names.awaited.values())
    if (each.isLastResort && env.nowMs - each.sinceMs < retryIntervalMs) return;
  if (countLastResortFetches(turn, names, pool) >= backlogBlocks(state, pool.name, env.nowMs))
    return;
  fetchLastResortAddress(turn, names, pool, excluded);
}

function fetchLastResortAddress(
  turn: Turn,
  names: NameState,
  pool: Pool,
  excluded: readonly Cidr[],
): void {
  for (const [key, atMs] of names.refusedAtMs ?? [])
    if (turn.env.nowMs - atMs >= refusalMemoryMs) names.refusedAtMs?.delete(key);
  const oldest = oldestReleasedBinding(turn, names, pool, excluded);
  if (oldest === undefined) return;
  recordAwaitedAddress(turn, names, oldest, excluded);
  refreshBindings(turn, names, false);
}

/**
 * A member has refused a block. If it is a sticky address requested as a last resort and the cause is persistent, tries
 * another at once.
 */
export function onStickyRefused(
  turn: Turn,
  from: MemberId,
  { pool: name, block: prefix = '', cause }: Extract<Message, { type: 'refusal' }>,
): void {
  const { state, env } = turn;
  const { names } = sliceOf(state, 'names');
  const key = keyOf({ pool: name, prefix });
  const [awaited, pool] = [names?.awaited.get(key), state.pools.get(name)];
  if (!names || !awaited || !pool || env.replica.view.lookup(name, prefix)?.owner !== from) return;
  if (cause !== 'in-use' && names.awaited.size <= maxFastRetryAddresses)
    awaited.askAtMs = Math.min(awaited.askAtMs, env.nowMs + retryIntervalMs);
  if (awaited.excluded === undefined || !persistentRefusalCauses.has(cause)) return;
  const isRepeated = names.refusedAtMs?.has(key);
  names.refusedAtMs?.set(key, env.nowMs);
  // A second refusal of the same address means that all candidates were refused, so do not try another at once.
  if (isRepeated) return;
  names.awaited.delete(key);
  refreshBindings(turn, names, false);
  fetchLastResortAddress(turn, names, pool, awaited.excluded);
}

/**
 * Counts the addresses kept for other sticky names that this node is requesting because it found no free one. The
 * caller requests at most one per waiting container: a surplus one would go to the next container, even if a free
 * address exists by then.
 */
function countLastResortFetches({ state, env }: Turn, names: NameState, { name }: Pool): number {
  return [...names.awaited].filter(
    ([key, { pool, isLastResort, sinceMs }]) =>
      pool === name &&
      isLastResort &&
      env.nowMs - sinceMs < fetchTimeoutMs &&
      state.blocks.get(key)?.phase !== 'open',
  ).length;
}

/** True if the last poll of the pool's owners found a free address that is only in its cooldown. */
function isShortageOnlyCooldown({ state }: Turn, { name }: Pool): boolean {
  const searches = [...state.searches.values()];
  return searches.some(({ pool, shortage }) => pool === name && shortage?.kind === 'cooldown');
}

/**
 * Records that a container waits for this sticky address. `excluded` is given only if the address is another name's,
 * taken as a last resort.
 */
function recordAwaitedAddress(
  { state, env }: Turn,
  names: NameState,
  { pool, prefix }: Piece,
  excluded?: readonly Cidr[],
): void {
  const key = keyOf({ pool, prefix });
  const isLastResort = excluded !== undefined;
  // Delay the first request for a name's own address, because the supply module has just sent one.
  const firstMs = env.nowMs + (isLastResort ? 0 : answerTimeoutMs);
  const { sinceMs = env.nowMs, askAtMs = firstMs } = names.awaited.get(key) ?? {};
  const untilMs = env.nowMs + requestLifetimeMs;
  const isHere = isLastResort && state.blocks.get(key)?.phase === 'open';
  const timers = { sinceMs, untilMs, askAtMs };
  names.awaited.set(key, { pool, prefix, ...timers, isLastResort, isHere, excluded });
}

/**
 * Returns the sticky address that was released first, among those that the container could use. Addresses whose owners
 * have refused them come last.
 */
function oldestReleasedBinding(
  turn: Turn,
  names: NameState,
  pool: Pool,
  excluded: readonly Cidr[],
): NameBinding | undefined {
  const unusable = [...excluded.map(prefixOf), ...unusablePrefixes(turn.state, pool.name)];
  const isUsable = ({ prefix }: NameBinding): boolean => {
    const owner = turn.env.replica.view.lookup(pool.name, prefix)?.owner;
    const block = prefixOf(prefix);
    if (owner === undefined || unusable.some((each) => overlaps(each, block))) return false;
    return seemsAlive(turn, owner) && usableCount(bookPool(pool), block, []) > 0;
  };
  const lastRefusalMs = (each: Piece): number =>
    names.refusedAtMs?.get(keyOf(each)) ?? Number.MIN_SAFE_INTEGER;
  return [...names.kept.values()]
    .filter((each) => each.pool === pool.name && each.releasedAtMs !== undefined)
    .filter((each) => !names.awaited.has(keyOf(each)))
    .sort((one, other) => (one.releasedAtMs ?? 0) - (other.releasedAtMs ?? 0))
    .sort((one, other) => lastRefusalMs(one) - lastRefusalMs(other))
    .find(isUsable);
}

/**
 * Handles a newly opened block by restarting the wait after which a container gets another name's sticky address as a
 * last resort. The wait restarts if the block is ordinary free space, which shows that the pool is not full, or if the
 * block serves the only waiting ADD.
 */
export function onSpaceArrived({ state, env }: Turn, block: Piece): void {
  const { names } = sliceOf(state, 'names');
  const shortage = names?.shortages.get(block.pool);
  const awaited = names?.awaited.get(keyOf(block));
  const isServed = awaited?.isLastResort && backlogBlocks(state, block.pool, env.nowMs) <= 1;
  if (shortage !== undefined && (awaited === undefined || isServed))
    names?.shortages.set(block.pool, { sinceMs: env.nowMs, lastMs: shortage.lastMs });
}

/** Requests the blocks of sticky addresses again, and forgets those that no container waits for any more. */
export function retryAwaitedAddresses(turn: Turn, names: NameState): void {
  const { state, env } = turn;
  for (const [key, awaited] of names.awaited) {
    const pool = state.pools.get(awaited.pool);
    if (pool === undefined || env.nowMs >= awaited.untilMs) {
      names.awaited.delete(key);
      if (awaited.isLastResort) refreshBindings(turn, names, false);
    } else if (env.nowMs >= awaited.askAtMs) {
      const pauseMs =
        names.awaited.size > maxFastRetryAddresses ? 2 * answerTimeoutMs : answerTimeoutMs;
      awaited.askAtMs = env.nowMs + (awaited.isLastResort ? retryIntervalMs : pauseMs);
      acquireBlock(turn, pool, awaited.prefix, !awaited.isLastResort, true);
    }
  }
}
