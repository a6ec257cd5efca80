/** Explains why a host lacks a range, or addresses in its ranges. */
import { prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { type WaitingArguments, waiting } from '../../diagnostics/index.ts';
import { containing } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import {
  capacityOf,
  closedRangesOf,
  countFreeAddresses,
  departedPins,
  keepsRanges,
  missingRanges,
  namedRangesOf,
  openRangesOf,
} from '../blocks/index.ts';
import type { Env, Waiting } from '../contract/index.ts';
import { foundNoReserve } from '../exchange/index.ts';
import { isDraining, isReachable } from '../members/index.ts';
import { blockKey, estateOf, isBeingRemoved, listsBlock, type NodeState } from '../state/index.ts';
import { hasUsableAddress } from '../supply/index.ts';

type View = Env['replica']['view'];
type NamedRangeObstacle = WaitingArguments['space']['named-range']['obstacle'];
type ClosedRangeObstacle = WaitingArguments['space']['range-closed']['obstacle'];

/** The entry for the first named range that this host lacks, if any. */
export function waitingForNamedRange(
  state: NodeState,
  env: Pick<Env, 'replica'>,
  pool: Pool,
): Waiting | undefined {
  const [prefix] = missingRanges(state, pool);
  if (prefix === undefined || isBeingRemoved(state) || pool.disabled) return undefined;
  const range = { pool: pool.name, free: countFreeAddresses(state, pool), prefix };
  const pins = departedPins(env).find(({ blocks }) => listsBlock(blocks, range));
  if (pins) return waiting('space', 'range-pinned', { ...range, pinnedBy: pins.member });
  const member = env.replica.view.lookup(pool.name, prefix)?.owner ?? state.member;
  const obstacle = obstacleOf(state, pool, prefix, member);
  const args = { ...range, member };
  return obstacle === 'excluded' || member === state.member || isReachable(state, member)
    ? waiting('space', 'named-range', { ...args, obstacle })
    : waiting('space', 'range-unreachable', args);
}

function obstacleOf(state: NodeState, pool: Pool, prefix: Cidr, owner: string): NamedRangeObstacle {
  if (!hasUsableAddress(pool, prefix, [])) return 'excluded';
  if (owner === state.member) {
    const holding = containing(estateOf(state).holdings, pool.name, prefixOf(prefix));
    return holding?.use === 'resting' ? 'hold-down' : 'pending';
  }
  const cause = state.requests.get(blockKey(pool.name, prefix))?.ofOwner?.cause;
  if (cause === 'in-use' || cause === 'offline') return 'in-use';
  return cause === 'hold-down' ? cause : 'pending';
}

/** The entry for the first range that this host has, but cannot use now. */
export function waitingForClosedRange(state: NodeState, pool: Pool): Waiting | undefined {
  for (const prefix of closedRangesOf(state, pool)) {
    const obstacle = whyClosed(state, pool, prefix);
    if (obstacle === undefined) continue;
    const free = countFreeAddresses(state, pool);
    return waiting('space', 'range-closed', { pool: pool.name, free, prefix, obstacle });
  }
  return undefined;
}

/** Undefined for a range that is about to open. */
function whyClosed(state: NodeState, pool: Pool, prefix: Cidr): ClosedRangeObstacle | undefined {
  const phase = state.blocks.get(blockKey(pool.name, prefix))?.phase;
  if (phase === 'closed' || state.isInDoubt) return 'doubt';
  if (phase === 'late') return 'late';
  return state.quarantined ? 'wiped' : undefined;
}

/** The entry for a full range that no other can relieve: a bridge has its IPv4 gateway, or the host names its ranges. */
export function waitingInFullRange(state: NodeState, pool: Pool): Waiting | undefined {
  const free = countFreeAddresses(state, pool);
  const isNamed = namedRangesOf(state, pool).size > 0;
  const prefix = openRangesOf(state, pool).find((each) => {
    const key = blockKey(pool.name, each);
    const { used = 0, usable = 0 } = state.blocks.get(key) ?? {};
    const limitsBridge = state.held.has(key) && prefixOf(each).family === 4;
    return used > 0 && used >= usable && (limitsBridge || (isNamed && free === 0));
  });
  return prefix === undefined
    ? undefined
    : waiting('space', 'range-full', { pool: pool.name, free, prefix, isNamed });
}

/** True if this host has no range, reaches every owner of the pool, and found that none has a block in reserve. */
export function foundNoFreeRange(state: NodeState, view: View, pool: Pool): boolean {
  const demand = state.demands.get(pool.name);
  if (demand === undefined || !foundNoReserve(demand)) return false;
  if (!keepsRanges(state, pool) || isDraining(state) || openRangesOf(state, pool).length > 0)
    return false;
  return [...view.shares(pool.name).keys()].every(
    (owner) => owner === state.member || isReachable(state, owner),
  );
}

/** The entry for a pool whose blocks are all ranges already. */
export function waitingForFreeRange(state: NodeState, pool: Pool): Waiting {
  return waiting('space', 'no-range', {
    pool: pool.name,
    free: countFreeAddresses(state, pool),
    ...(pool.range && { hasRanges: true }),
    blocks: capacityOf(pool).blocks,
  });
}
