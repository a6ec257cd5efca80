/** A certain block, for a container that wants an address of it: asked for beside the rounds, and given if nobody uses it. */
import { prefixOf } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { type Diagnostic, grantRefusal } from '../../diagnostics/index.ts';
import { heldPrefixes, reserveBlocks, reservedBlock } from '../../estate/index.ts';
import type { Pool } from '../../pool/types.ts';
import {
  grantable,
  shutEmpty,
  withoutExcluded,
  withoutForbidden,
  yieldKept,
} from '../blocks/index.ts';
import { maxCounted } from '../contract/index.ts';
import { isInReach } from '../members/index.ts';
import { estateOf, send, type Turn } from '../state/index.ts';
import { acceptedFrom } from '../writes/index.ts';
import { floorField } from './generations.ts';
import { graceMs } from './scarce.ts';

/** Asks the owner of this block for it. `isWaiting`: the owner offered it for a container that waits. */
export function askForThis(turn: Turn, pool: Pool, block: Cidr, isWaiting = false): void {
  const { state, env } = turn;
  const owned = env.replica.view.lookup(pool.name, block);
  if (owned === undefined || owned.disputed || owned.owner === state.member) return;
  if (!isInReach(turn, owned.owner)) return;
  const inCounter = acceptedFrom(state, owned.owner);
  const { name, blockLength: length } = pool;
  const counters = { inCounter, ...floorField(state, owned.owner) };
  const request = {
    type: 'request',
    pool: name,
    length,
    needed: true,
    block,
    ...counters,
  } as const;
  send(turn, owned.owner, isWaiting ? { ...request, isWaiting } : request);
}

/** Why this very block is not given, if anything speaks against it. An open one that nobody uses is closed, and given when it is asked for again. */
export function whyNotThis(
  turn: Turn,
  pool: Pool,
  block: Cidr,
): Diagnostic<'no-reserve'> | undefined {
  const { state, env } = turn;
  const estate = estateOf(state);
  const prefix = prefixOf(block);
  const usable = withoutForbidden(state, grantable(state, env.replica.view, estate));
  const isBlock = prefix.length === pool.blockLength;
  if (!isBlock) return grantRefusal('no-reserve', 'not-a-block', {});
  if (!yieldKept(turn, { pool: pool.name, prefix: block }))
    return grantRefusal('no-reserve', 'in-use', {});
  if (reservedBlock(usable, pool, prefix) === undefined) {
    const hasReserve =
      reserveBlocks(withoutExcluded(state, usable).holdings, pool.name, pool.blockLength) > 0;
    shutEmpty(turn, { pool: pool.name, prefix: block }, graceMs, hasReserve);
    return grantRefusal('no-reserve', 'in-use', {});
  }
  // What is left around it are pieces, and each of these is counted in a census.
  const depth = pool.blockLength - prefixOf(pool.prefix).length;
  const most = (maxCounted * 3) / 4 - depth;
  const isCrumbled = estate.holdings.length > most && heldPrefixes(estate).length > most;
  return isCrumbled ? grantRefusal('no-reserve', 'fragmented', {}) : undefined;
}
