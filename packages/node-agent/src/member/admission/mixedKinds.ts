/**
 * Keeps hosts and peers of `openRanges` from sharing a pool whose blocks are no ranges. A peer's `list()` would omit the
 * blocks of hosts there, so the routes that its program derives would miss them.
 *
 * No announcement states a member's kind, so these checks know only what this node has learned. `tasks/mixedKinds.ts`
 * warns of a mix that they did not prevent.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Env } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { hasHostRanges, type Pool } from '@hedgerow/core/internal/pool';
import { announcesRanges } from '@hedgerow/core/internal/ranges';
import type { MemberKind } from '../transport/index.ts';

/** What a node knows about its own kind and those of the others. */
export interface KindSources {
  readonly env: Env;
  readonly host?: object | undefined;
  readonly ranges?: object | undefined;
  readonly reports?: { readonly kinds?: ReadonlyMap<MemberId, { readonly kind: MemberKind }> };
}

/** The first pool in which hosts would have blocks that are no ranges. */
export function findPoolWithoutRanges(pools: readonly Pool[]): Pool | undefined {
  return pools.find((pool) => !pool.durable && !hasHostRanges(pool));
}

/** Refuses a host if the cluster has such a pool and peers, and a peer if it has such a pool and hosts. Code: `bad-pool`. */
export function checkJoinerKind(sources: KindSources, kind: MemberKind | undefined): Result<void> {
  if (kind === undefined || kind === 'replica') return ok(undefined);
  const pool = findPoolWithoutRanges([...sources.env.replica.pools.current.values()]);
  if (pool === undefined) return ok(undefined);
  if (!hasKind(sources, kind === 'host' ? 'peer' : 'host')) return ok(undefined);
  const others = kind === 'host' ? 'peers of openRanges' : 'agents for containers';
  return refuse(
    'bad-pool',
    `The cluster has ${others}, and its pool ${pool.name} gives hosts no ranges, so the list() of openRanges would omit hosts. ` +
      `Give this ${kind} another cluster. Hosts and peers can share one whose pools all have subnet=block.`,
  );
}

/** Refuses such a pool in a cluster that has both hosts and peers. Code: `bad-pool`. */
export function checkPoolFitsKinds(sources: KindSources, pool: Pool): Result<void> {
  const isMixed = hasKind(sources, 'host') && hasKind(sources, 'peer');
  if (!isMixed || findPoolWithoutRanges([pool]) === undefined) return ok(undefined);
  return refuse(
    'bad-pool',
    `Pool ${pool.name} would give hosts no ranges, so the list() of this cluster's openRanges peers would omit them. ` +
      'Add it with subnet=block, and blocks of more than one address.',
  );
}

function hasKind({ env, host, ranges, reports }: KindSources, kind: 'host' | 'peer'): boolean {
  if (kind === 'host' ? host : ranges) return true;
  return [...env.replica.present.keys()].some(
    (member) =>
      reports?.kinds?.get(member)?.kind === kind ||
      (kind === 'host' && announcesRanges(env.replica, member)),
  );
}
