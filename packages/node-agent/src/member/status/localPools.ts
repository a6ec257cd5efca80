/** Collects from a running node what `unavailablePrefixes` needs. */

import { formatPrefix, type Prefix, subtract } from '@hedgerow/core/address';
import type { NodeState } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { MemberBody } from '@hedgerow/core/internal/entries';
import type { Holding } from '@hedgerow/core/internal/estate';
import type { Pool } from '@hedgerow/core/internal/pool';
import { hostPrefix } from '../../support/addresses.ts';
import { announcedAddressesInPool } from '../machine/poolAddresses.ts';
import type { Parts } from '../runtime/parts.ts';
import { machinePools } from '../runtime/poolKinds.ts';
import {
  type MachineFindings,
  prefixesWithCause,
  type UnavailablePrefix,
  unavailablePrefixes,
} from './unavailable.ts';

/** The parts that know why an address is unavailable. */
export type PoolSources = Pick<Parts, 'env' | 'shell' | 'options'> & {
  /** The pools that are used on this machine. */
  readonly pools: readonly Pool[];
  readonly findings: MachineFindings | undefined;
};

/** The parts of a member from which `unavailableOnMember` takes its `PoolSources`. */
export type MemberSources = Pick<Parts, 'blocks' | 'env' | 'shell' | 'options'>;

/** `unavailableOnNode`, with the findings of the feature that uses the member's blocks. */
export function unavailableOnMember(
  { blocks, env, shell, options }: MemberSources,
  pool: Pool,
): readonly UnavailablePrefix[] {
  const { machine } = blocks.allocations;
  const pools = machinePools({ blocks });
  return unavailableOnNode({ env, shell, options, pools, findings: machine?.findings }, pool);
}

/** The unavailable prefixes of a pool on this node. It reads only memory. */
export function unavailableOnNode(sources: PoolSources, pool: Pool): readonly UnavailablePrefix[] {
  const { env, shell, options, findings } = sources;
  const { member: self, register, quarantined } = shell.state;
  const holdings = register.value.estate.holdings
    .filter((holding) => holding.pool === pool.name)
    .map((holding) => ({
      prefix: holding.prefix,
      use: holding.use,
      isClosed: quarantined || isBlockClosed(shell.state, holding),
    }));
  // Withhold the host addresses of departed members too, because their hosts may still be on the LAN. Ignore those of
  // revoked members, which are not trusted.
  // Omit the addresses that this host announces for its containers, because an import must be able to claim them.
  const live = findings?.inOtherSpace?.map(({ address }) => hostPrefix(address)) ?? [];
  const memberHosts = hostsInPools(sources)
    .filter(([member]) => env.replica.admissions.isAdmitted(member))
    .flatMap(([member, , prefixes]) =>
      member === self ? prefixes.flatMap((prefix) => subtract(prefix, live)) : prefixes,
    );
  return unavailablePrefixes(pool, {
    self,
    zone: options.zone ?? '',
    fence: env.replica.fences.of(self).get(pool.name),
    holdings,
    hostAndRouters: findings ? [...findings.addresses, ...findings.localNetwork.routers] : [],
    memberHosts,
    foreign: findings?.foreign.machines ?? [],
    held: findings?.held ?? [],
    isolationObstacle: findings?.isolationObstacle,
  });
}

/** True if plugins may not allocate from the block, because its ownership is in doubt or this node is leaving. */
export function isBlockClosed(
  { blocks, isLeaving, quarantined }: NodeState,
  { pool, prefix }: Pick<Holding, 'pool' | 'prefix'>,
): boolean {
  const phase = blocks.get(`${pool} ${prefix}`)?.phase;
  return phase === 'closed' || (phase === 'withdrawing' && (isLeaving || quarantined));
}

/**
 * Returns the pools with the current addresses of hosts and routers excluded, for checks that must not mistake those
 * machines for containers.
 */
export function withHostsExcluded(sources: PoolSources, pools: readonly Pool[]): readonly Pool[] {
  sources.findings?.readAddresses();
  return pools.map((pool) =>
    withExclusions(
      pool,
      prefixesWithCause(unavailableOnNode(sources, pool), 'host-or-router', 'member-host'),
    ),
  );
}

/** The pool with these further exclusions. */
export function withExclusions(pool: Pool, prefixes: readonly Prefix[]): Pool {
  if (prefixes.length === 0) return pool;
  return { ...pool, exclude: [...(pool.exclude ?? []), ...prefixes.map(formatPrefix)] };
}

/** The members whose hosts have addresses inside a pool, with those addresses. Most clusters have none. */
type MemberHostAddresses = readonly (readonly [MemberId, MemberBody, readonly Prefix[]])[];

/** Caches the last result of `hostsInPools` for each replica. `cacheKey` identifies the inputs of that result. */
const hostsCache = new WeakMap<
  object,
  { readonly cacheKey: string; readonly hosts: MemberHostAddresses }
>();

/**
 * Lists the members whose hosts have addresses inside a pool, including departed and revoked members until they are
 * retired. The result is cached until an announcement, a pool's prefix or the checkpoint changes.
 */
export function hostsInPools({
  pools,
  env: { replica },
}: Pick<PoolSources, 'pools' | 'env'>): MemberHostAddresses {
  const { members, memberChanges, checkpoint } = replica;
  const cacheKey = [checkpoint?.id, memberChanges, ...pools.map(({ prefix }) => prefix)].join(' ');
  const cached = hostsCache.get(replica);
  if (cached?.cacheKey === cacheKey) return cached.hosts;
  const hosts = [...members].flatMap(([member, body]): MemberHostAddresses => {
    const prefixes = pools.flatMap((pool) => announcedAddressesInPool(pool, body));
    return prefixes.length === 0 ? [] : [[member, body, prefixes]];
  });
  hostsCache.set(replica, { cacheKey, hosts });
  return hosts;
}
