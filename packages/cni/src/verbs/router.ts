/** The gateway of an answer must not be a container: the packets of all others would end there. */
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
import { gatewayOf } from '@hedgerow/core/book';
import { type OpenPool, type RunPlace, takenBy } from '@hedgerow/core/claims';
import { type CniResult, cniError } from '../contract/errors.ts';
import type { JsonObject } from '../contract/fields.ts';
import type { IpamConfig } from '../contract/ipam.ts';
import type { Port } from '../port.ts';

/**
 * Refused while a container of this node has it. A network may name such an address, and so may a pool: its gateway can change
 * while containers run.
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
    const own = gateway?.family === pool.prefix.family ? gateway : undefined;
    return [{ pool, own, router: own ?? routerOf(pool) }];
  });
  for (const { pool, own, router } of routers) {
    const isHere = router !== undefined && contains(pool.prefix, router);
    const owner = isHere ? takenBy(files, place, pool, router) : undefined;
    if (router === undefined || owner === undefined) continue;
    const text = formatAddress(router);
    return own === undefined
      ? taken(pool.name, `the gateway ${text} of pool ${pool.name}`, owner, 'ADDRESS')
      : taken(pool.name, `ipam.gateway ${text}`, owner, text);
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
    const isNamed = typeof gateway === 'object' && gateway.family === pool.prefix.family;
    const first = pool.gateway === 'none' && !isNamed ? gatewayOf(pool) : undefined;
    return first === undefined ? [] : [enclosingPrefix(first, bitsOf(first.family))];
  });
}

/** With a subnet for each block each has a gateway of its own, which never changes. */
function routerOf(pool: OpenPool): Address | undefined {
  return pool.gateway === 'none' ? undefined : gatewayOf(pool);
}

/** Only the pool can keep the address from all networks on all nodes. */
function taken(pool: string, what: string, owner: string, router: string): CniResult<undefined> {
  return cniError(
    'config',
    `${what} is the address of a container: ${owner}`,
    `nothing was allocated; remove that container. To reserve the router's address on all networks, run \`hedgerow pool set ${pool} gateway=${router}\``,
  );
}
