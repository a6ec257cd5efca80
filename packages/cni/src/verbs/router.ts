/** Checks that no container has the gateway's address, because it would receive the traffic of all others. */
import { ok } from '@hedgerow/core';
import {
  type Address,
  bitsOf,
  contains,
  enclosingPrefix,
  formatAddress,
  overlaps,
  type Prefix,
} from '@hedgerow/core/address';
import { type BookPool, gatewayOf } from '@hedgerow/core/internal/book';
import { type OpenPool, type RunPlace, takenBy } from '@hedgerow/core/internal/claims';
import { type CniResult, cniError } from '../contract/errors.ts';
import type { JsonObject } from '../contract/fields.ts';
import type { IpamConfig } from '../contract/ipam.ts';
import type { Port } from '../port.ts';

/**
 * Refuses if a container on this node has the address of the network's or the pool's gateway. That can happen because a
 * gateway can change while containers run.
 */
export function checkRouter(
  { files }: Port,
  place: RunPlace,
  pools: readonly OpenPool[],
  { gateway, subnets = [] }: IpamConfig,
): CniResult<undefined> {
  const routers = pools.flatMap((pool) => {
    const links = subnets.filter(({ prefix }) => overlaps(prefix, pool.prefix));
    if (links.length > 0) return links.map(({ gateway: own }) => ({ pool, own, router: own }));
    if (gateway === 'none') return [];
    const networkGateway = gateway?.family === pool.prefix.family ? gateway : undefined;
    return [{ pool, own: networkGateway, router: networkGateway ?? routerOf(pool) }];
  });
  for (const { pool, own, router } of routers) {
    const isInPool = router !== undefined && contains(pool.prefix, router);
    const owner = isInPool ? takenBy(files, place, pool, router) : undefined;
    if (router === undefined || owner === undefined) continue;
    const text = formatAddress(router);
    return own === undefined
      ? gatewayInUseError(pool, `the gateway ${text} of pool ${pool.name}`, owner, 'ADDRESS')
      : gatewayInUseError(pool, `ipam.gateway ${text}`, owner, text);
  }
  return ok(undefined);
}

/**
 * The addresses that the `bridge` plugin takes for itself when a result names no gateway. A pool with `gateway=none` may list its first
 * address in a range or in its static area.
 */
export function bridgeAddresses(
  config: JsonObject,
  pools: readonly OpenPool[],
  { gateway }: IpamConfig,
): readonly Prefix[] {
  if (config.isGateway !== true && config.isDefaultGateway !== true) return [];
  return pools.flatMap((pool) => {
    const hasExplicitGateway = typeof gateway === 'object' && gateway.family === pool.prefix.family;
    const first = pool.gateway === 'none' && !hasExplicitGateway ? gatewayOf(pool) : undefined;
    return first === undefined ? [] : [enclosingPrefix(first, bitsOf(first.family))];
  });
}

/** The pool-wide gateway. With `subnet=block` each block has a fixed gateway of its own, which needs no check. */
export function routerOf(pool: BookPool): Address | undefined {
  return pool.gateway === 'none' ? undefined : gatewayOf(pool);
}

/** The command that gives a pool another gateway. It excludes the former one, because `pool set` refuses to free it. */
export function moveGatewayCommand(pool: BookPool, gateway: string): string {
  const former = routerOf(pool);
  const exclusion = former === undefined ? '' : ` exclude+=${formatAddress(former)}`;
  return `hedgerow pool set ${pool.name} gateway=${gateway}${exclusion}`;
}

/** The error for a gateway in use. It advises `pool set`, because only a pool can reserve an address everywhere. */
function gatewayInUseError(
  pool: OpenPool,
  what: string,
  owner: string,
  router: string,
): CniResult<undefined> {
  return cniError(
    'config',
    `${what} is the address of a container: ${owner}`,
    `nothing was allocated; remove that container. To reserve the router's address on all networks, run \`${moveGatewayCommand(pool, router)}\``,
  );
}
