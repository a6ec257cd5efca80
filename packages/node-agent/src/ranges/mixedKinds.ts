/**
 * Keeps hosts and peers of `openRanges` from sharing a pool whose blocks are no ranges. A peer's `list()` would omit the
 * blocks of hosts there, so the routes that its program derives would miss them.
 *
 * No announcement states a member's kind, so these checks know only what this node has learned. Hosts and
 * peers warn of a mix that they did not prevent.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { hasHostRanges, type Pool } from '@hedgerow/core/internal/pool';
import { allPools } from '../member/runtime/poolKinds.ts';
import type { MemberKind } from '../member/transport/index.ts';
import type { KindWatcher } from './kindWatcher.ts';

/** The first pool in which hosts would have blocks that are no ranges. */
export function findPoolWithoutRanges(pools: readonly Pool[]): Pool | undefined {
  return pools.find((pool) => !pool.durable && !hasHostRanges(pool));
}

/** Refuses a host if the cluster has such a pool and peers, and a peer if it has such a pool and hosts. Code: `bad-pool`. */
export function checkJoinerKind(kinds: KindWatcher, kind: MemberKind | undefined): Result<void> {
  if (kind === undefined || kind === 'replica') return ok(undefined);
  const pool = findPoolWithoutRanges(allPools(kinds.parts));
  if (pool === undefined) return ok(undefined);
  if (!kinds.has(kind === 'host' ? 'peer' : 'host')) return ok(undefined);
  const others = kind === 'host' ? 'peers of openRanges' : 'agents for containers';
  return refuse(
    'bad-pool',
    `The cluster has ${others}, and its pool ${pool.name} gives hosts no ranges, so the list() of openRanges would omit hosts. ` +
      `Give this ${kind} another cluster. Hosts and peers can share one whose pools all have subnet=block.`,
  );
}

/** Refuses such a pool in a cluster that has both hosts and peers. Code: `bad-pool`. */
export function checkPoolFitsKinds(kinds: KindWatcher, pool: Pool): Result<void> {
  const isMixed = kinds.has('host') && kinds.has('peer');
  if (!isMixed || findPoolWithoutRanges([pool]) === undefined) return ok(undefined);
  return refuse(
    'bad-pool',
    `Pool ${pool.name} would give hosts no ranges, so the list() of this cluster's openRanges peers would omit them. ` +
      'Add it with subnet=block, and blocks of more than one address.',
  );
}
