/**
 * Space for a node whose reserve is all fenced. A donor does not know what is fenced for the requester, so the requester names a
 * block, as it does for a requested address.
 */
import { bitsOf, formatPrefix, type Prefix, prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { type Fence, minus, within } from '../../fence/index.ts';
import type { Pool } from '../../pool/types.ts';
import { capacityOf } from '../blocks/index.ts';
import { fencedIn, type Turn } from '../state/index.ts';
import { seek } from './sought.ts';
import { helps, isConfined } from './wishes.ts';

/** Between two requests. Milliseconds. */
const pauseMs = 200;
const maxDraws = 32;
/** Blocks are drawn from the start of a prefix: blocks far apart would fragment a large one. */
const maxSpread = 256;

/**
 * Requests one block with unfenced addresses outside `excluded`. Blocks inside this node's own range are requested ahead of need.
 * Others are requested only for a waiting ADD, or two nodes would take an empty block from each other without end.
 */
export function seekUnfenced(
  turn: Turn,
  pool: Pool,
  fence: Fence,
  excluded: readonly Prefix[],
): void {
  const { state } = turn;
  if (isPausing(turn, pool)) return;
  const whole = prefixOf(pool.prefix);
  const unusable = [
    ...excluded,
    ...(pool.exclude ?? []).map(prefixOf),
    ...capacityOf(pool).unusable,
  ];
  const isWanted = state.wanted.has(pool.name);
  const own = within(whole, fence.own).filter(
    ({ length }) => isWanted || length <= pool.blockLength,
  );
  const areas = [own, isWanted ? minus([whole], fence.range) : []];
  for (const area of areas) {
    const block = draw(turn, pool, minus(area, unusable), [...fence.fenced, ...excluded]);
    if (block !== undefined) return seek(turn, pool, block);
  }
}

/**
 * The same for a waiting ADD whose network uses less than half of the pool, if owners do not answer surveys. An ordinary
 * request brings a block of that part only by chance. `hasReserve`: the node has spare blocks and the network excludes them all, so
 * it asks in this way however much of the pool the network uses.
 */
export function seekConfined(
  turn: Turn,
  pool: Pool,
  excluded: readonly Prefix[],
  hasReserve: boolean,
): void {
  if (isPausing(turn, pool)) return;
  if (!isConfined(pool, excluded) && !hasReserve) return;
  const allowed = minus([prefixOf(pool.prefix)], excluded);
  const unusable = [...excluded, ...fencedIn(turn.state, pool.name)];
  const block = draw(turn, pool, minus(allowed, capacityOf(pool).unusable), unusable);
  if (block !== undefined) seek(turn, pool, block);
}

function isPausing({ state, env }: Turn, pool: Pool): boolean {
  return [...state.sought.values()].some(
    (each) => each.pool.name === pool.name && env.nowMs - each.atMs < pauseMs,
  );
}

/** A block of another node that overlaps `area` and has an address outside `unusable`. */
function draw(
  { state, env }: Turn,
  pool: Pool,
  area: readonly Prefix[],
  unusable: readonly Prefix[],
): Cidr | undefined {
  const pick = (count: number): number => Math.floor(env.random() * count);
  for (let draws = 0; draws < maxDraws && area.length > 0; draws++) {
    const { family, value, length } = area[pick(area.length)] as Prefix;
    const shift = BigInt(bitsOf(family) - pool.blockLength);
    const index = pick(Math.min(maxSpread, 2 ** Math.max(0, pool.blockLength - length)));
    const first = ((value >> shift) + BigInt(index)) << shift;
    const block = formatPrefix({ family, value: first, length: pool.blockLength });
    const owner = env.replica.view.lookup(pool.name, block)?.owner;
    if (owner !== undefined && owner !== state.member && helps(pool, block, unusable)) return block;
  }
  return undefined;
}
