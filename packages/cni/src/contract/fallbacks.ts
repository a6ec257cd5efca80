/**
 * Applies `ipam.fallbackPools`: orders the pools, and adapts the network's gateway and routes to each fallback pool.
 *
 * Guarantee: a network whose gateway, routes or main plugin cannot work in one of these pools is refused at every ADD,
 * not only once its first pool is full.
 */
import { ok } from '@hedgerow/core';
import {
  type Address,
  contains,
  formatAddress,
  overlaps,
  parseAddress,
} from '@hedgerow/core/address';
import { gatewayOf } from '@hedgerow/core/internal/book';
import type { OpenPool } from '@hedgerow/core/internal/claims';
import { type CniResult, cniError } from './errors.ts';
import type { JsonObject } from './fields.ts';
import type { IpamConfig, Route } from './ipam.ts';
import { allPoolNames } from './podPools.ts';

/** The pools that may supply one address, in the order in which they are tried. */
export type PoolChain = readonly OpenPool[];

/** Lists the names of the chosen pools, each followed by the names of its fallback pools. */
export function withFallbackNames(
  chosen: readonly string[],
  { fallbackPools }: IpamConfig,
): readonly string[] {
  return chosen.flatMap((name) => [name, ...(fallbackPools?.get(name) ?? [])]);
}

/**
 * Groups `pools`, in the order of `withFallbackNames`, into one chain for each chosen pool. A fallback of another
 * address family joins the first chain of its own family, so that Podman's single list serves a dual-stack network.
 */
export function buildPoolChains(
  chosen: readonly string[],
  pools: readonly OpenPool[],
): readonly PoolChain[] {
  const chains = pools.filter(({ name }) => chosen.includes(name)).map((pool) => [pool]);
  let at = -1;
  for (const pool of pools) {
    const isSameFamily = (chain?: PoolChain): boolean =>
      chain?.[0]?.prefix.family === pool.prefix.family;
    if (chosen.includes(pool.name)) at += 1;
    else
      ((isSameFamily(chains[at]) ? undefined : chains.find(isSameFamily)) ?? chains[at])?.push(
        pool,
      );
  }
  return chains;
}

/** Returns `ipam.gateway` for an address of `pool`, or undefined if that gateway lies in another pool of the chain. */
export function gatewayForPool(
  pool: OpenPool,
  chain: PoolChain,
  { gateway }: IpamConfig,
): IpamConfig['gateway'] {
  return typeof gateway === 'object' && otherPoolOf(gateway, pool, chain) ? undefined : gateway;
}

/** Returns the routes for an address of `pool`. `gateway` replaces any next hop in another pool of the chain. */
export function routesForPool(
  pool: OpenPool,
  chain: PoolChain,
  routes: readonly Route[],
  gateway: unknown,
): readonly Route[] {
  const adaptedRoutes = routes.map((route) => {
    const hop = nextHopOf(route);
    const isInOtherPool = hop && otherPoolOf(hop, pool, chain);
    return isInOtherPool ? { ...route, fields: { ...route.fields, gw: gateway } } : route;
  });
  // Remove duplicates, which the kernel refuses. They arise if the network lists the same route for each pool.
  return [...new Map(adaptedRoutes.map((route) => [JSON.stringify(route.fields), route])).values()];
}

function otherPoolOf(address: Address, pool: OpenPool, chain: PoolChain): OpenPool | undefined {
  return chain.find(({ name, prefix }) => name !== pool.name && contains(prefix, address));
}

function nextHopOf({ fields: { gw } }: Route): Address | undefined {
  const parsed = gw === undefined ? undefined : parseAddress(String(gw));
  return parsed?.ok ? parsed.value : undefined;
}

/** Refuses fallbacks that would never be used, or would not work. */
export function checkFallbacks(
  config: JsonObject,
  chains: readonly PoolChain[],
  ipam: IpamConfig,
): CniResult<undefined> {
  if (ipam.fallbackPools === undefined) return ok(undefined);
  const knownPoolNames = allPoolNames(config, ipam.pools);
  const unknownPoolName = [...ipam.fallbackPools.keys()].find(
    (name) => !knownPoolNames.includes(name),
  );
  if (unknownPoolName !== undefined) {
    const details = `name a pool of this network (${knownPoolNames.join(', ')}), and list all its fallbacks in order`;
    return cniError('config', `ipam.fallbackPools.${unknownPoolName} would never be used`, details);
  }
  for (const chain of chains) {
    for (const pool of chain.slice(1)) {
      const problem =
        findPluginProblem(config, chain, pool) ?? findRoutingProblem(config, chain, pool, ipam);
      if (problem === undefined) continue;
      const [why, advice] = problem;
      const field = ipam.rangeSets ? 'ipam.ranges' : 'ipam.fallbackPools';
      const msg = `${field}: pool ${pool.name} cannot stand in for ${chain[0]?.name}, because ${why}`;
      return cniError('config', msg, `${advice}, or remove the fallback; nothing was allocated`);
    }
  }
  return ok(undefined);
}

type Incompatibility = readonly [why: string, advice: string] | undefined;

function findPluginProblem(
  config: JsonObject,
  [first]: PoolChain,
  pool: OpenPool,
): Incompatibility {
  const family = first?.prefix.family;
  if (pool.prefix.family !== family)
    return [`it is not an IPv${family} pool`, `name an IPv${family} pool`];
  const isRouter = config.isGateway === true || config.isDefaultGateway === true;
  // Refuse IPv4 fallbacks on a bridge that is the gateway, because it holds only one IPv4 subnet. Its option
  // `forceAddress` does not help: the bridge would change its address, which cuts off the containers of the other pool.
  if (config.type !== 'bridge' || !isRouter || family !== 4) return undefined;
  return ['the bridge plugin with isGateway holds only one IPv4 subnet', 'use ptp'];
}

function findRoutingProblem(
  config: JsonObject,
  chain: PoolChain,
  pool: OpenPool,
  ipam: IpamConfig,
): Incompatibility {
  const routes = ipam.routes.filter(({ family }) => family === pool.prefix.family);
  let needsRouter = config.type === 'ptp' || typeof ipam.gateway === 'object';
  for (const route of routes) {
    const hop = nextHopOf(route);
    const hopPool = hop && chain.find(({ prefix }) => contains(prefix, hop));
    needsRouter ||= hop === undefined || hopPool !== undefined;
    if (hop === undefined || hopPool === undefined) continue;
    if (routersOf(hopPool, chain, ipam).some((router) => router?.value === hop.value)) continue;
    return [
      `the route to ${route.fields.dst} goes through ${formatAddress(hop)}, which only containers of ${hopPool.name} can reach`,
      `omit "gw", and set each pool's router with \`hedgerow pool set NAME gateway=ADDRESS\``,
    ];
  }
  const isRouted = (each: OpenPool): boolean => !routersOf(each, chain, ipam).includes(undefined);
  if (!needsRouter || isRouted(pool) || !chain.some(isRouted)) return undefined;
  return [
    'it has no gateway',
    `run \`hedgerow pool set ${pool.name} gateway=ADDRESS\`, or name one in ipam.subnets`,
  ];
}

/**
 * Lists the gateways that the network's containers get in a pool. An undefined item means no gateway. With
 * `subnet=block`, the first block's gateway represents all blocks.
 */
function routersOf(
  pool: OpenPool,
  chain: PoolChain,
  ipam: IpamConfig,
): readonly (Address | undefined)[] {
  const links = ipam.subnets?.filter(({ prefix }) => overlaps(prefix, pool.prefix)) ?? [];
  if (links.length > 0) return links.map(({ gateway }) => gateway);
  const configuredGateway = gatewayForPool(pool, chain, ipam);
  if (typeof configuredGateway === 'object' && configuredGateway.family === pool.prefix.family)
    return [configuredGateway];
  if (configuredGateway === 'none' || pool.gateway === 'none') return [undefined];
  return [gatewayOf(pool, { ...pool.prefix, length: pool.blockLength })];
}
