/**
 * Why a survey found no block.
 *
 * Guarantee: a pool is called full only if every owner answered that it has no free address, and each owns exactly what the view says.
 * The answers are not given at one instant, so without that comparison a block could move from one owner to another unseen.
 */
import type { Prefix } from '../../address/types.ts';
import { usableBlocks } from '../../book/automatic.ts';
import { bookPool } from '../../book/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Pool } from '../../pool/types.ts';
import { sharesIn } from '../blocks/index.ts';
import type { Stock } from '../contract/index.ts';
import { bounded, stockOf } from '../exchange/index.ts';
import { isInReach } from '../members/index.ts';
import { fencedIn, type Shortage, type Survey, type Turn } from '../state/index.ts';
import { helps } from './wishes.ts';

/** The conclusion of a survey that has ended. Undefined if a block may still come, or if an owner in reach did not answer. */
export function shortageOf(
  turn: Turn,
  pool: Pool,
  survey: Survey,
  excluded: readonly Prefix[],
): Shortage | undefined {
  const { state, env } = turn;
  const { view } = env.replica;
  const stocks = new Map(survey.answers).set(state.member, stockOf(turn, pool, excluded));
  const all = [...stocks.values()];
  const sum = (key: 'cooling' | 'stranded' | 'held' | 'moving'): number =>
    all.reduce((total, stock) => total + stock[key], 0);
  const having = (has: (stock: Stock) => boolean): readonly MemberId[] =>
    [...stocks].flatMap(([member, stock]) => (has(stock) ? [member] : [])).sort();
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
  // Fenced addresses were left out of the survey, and may be free.
  return fencedIn(state, pool.name).length > 0 ? undefined : { ...facts, kind: 'full', members };
}

/** A waiting ADD repeats its request at least once a second. Milliseconds. */
const waitingMs = 2_000;

/**
 * True if a waiting container would take a kept address, and the names module can fetch one or is fetching one. It then no longer counts
 * as kept here.
 */
export function hasLastResort(
  { state, env }: Turn,
  pool: Pool,
  excluded: readonly Prefix[],
): boolean {
  const { names } = state;
  const askedMs = names?.shortages.get(pool.name)?.lastMs;
  if (names === undefined || askedMs === undefined || env.nowMs - askedMs > waitingMs) return false;
  return [
    ...[...names.kept.values()].filter(({ releasedAtMs }) => releasedAtMs !== undefined),
    ...[...names.awaited.values()].filter(({ isLastResort }) => isLastResort),
  ].some((each) => each.pool === pool.name && helps(pool, each.prefix, excluded));
}
