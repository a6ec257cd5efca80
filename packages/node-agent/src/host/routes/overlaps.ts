/** What an operator must know when the addresses of a pool are somebody else's as well on this host. */

import {
  type Address,
  contains,
  covers,
  formatAddress,
  formatPrefix,
  halves,
  overlaps,
  type Prefix,
  prefixOf,
} from '@hedgerow/core/address';
import type { OwnershipView } from '@hedgerow/core/ownership';
import type { Pool } from '@hedgerow/core/pool';
import { shellWord } from '../../support/text.ts';
import { type HostsOfMembers, isGiven, whyKept } from '../machine/poolAddresses.ts';
import type { Neighbourhood } from './neighbourhood.ts';
import type { HostNetwork, HostRoute } from './networks.ts';

/** Of each kind and pool, so many are told one by one. */
const maxTold = 3;

/**
 * One sentence for each network, route or address of this host that a pool meets; none when all is well.
 * `migrating` names the pools that are being migrated: the old allocator's bridges and routes are expected inside them.
 * `migrated` names those whose migration has ended: an imported network may keep its bridge.
 */
export function overlapWarnings(
  pools: readonly Pool[],
  { networks, routers }: Pick<Neighbourhood, 'networks' | 'routers'>,
  routes: readonly HostRoute[],
  migrating: readonly string[] = [],
  migrated: readonly string[] = [],
): readonly string[] {
  return pools.flatMap((pool) => {
    const prefix = prefixOf(pool.prefix);
    const near = networks.filter((network) => overlaps(prefix, network.prefix));
    const isOld = (inner: Prefix): boolean =>
      migrating.includes(pool.name) && covers(prefix, inner);
    const isKept = (network: HostNetwork): boolean =>
      migrated.includes(pool.name) &&
      isContainerBridge(network, routers) &&
      covers(prefix, network.prefix);
    const found =
      pool.routes === 'none'
        ? [
            ...near.flatMap((network) => ownAddress(pool, network)),
            ...routers.flatMap((router) => routerProblem(pool, router)),
          ]
        : [
            ...near
              .filter((network) => !(isContainerBridge(network, routers) && isOld(network.prefix)))
              .flatMap((network) =>
                isKept(network) ? keptBridge(pool, network) : networkText(pool, network, routers),
              )
              .slice(0, maxTold),
            ...routes
              .filter((route) => overlaps(prefix, route.prefix) && !isOld(route.prefix))
              // The blocks that other nodes export.
              .filter((route) => !route.isLearned || route.prefix.length !== pool.blockLength)
              .map(routeText)
              .slice(0, maxTold),
          ];
    return [...new Set(found)].map((text) => `pool ${pool.name} (${pool.prefix}) ${text}`);
  });
}

/** True for a route into one member's space that leads to its host, or is for exactly a prefix that it was granted. */
export function matchesOwnership(
  { prefix, way }: HostRoute,
  pools: readonly Pool[],
  { view, members }: { view: Pick<OwnershipView, 'lookup'>; members: HostsOfMembers },
): boolean {
  const pool = pools.find((each) => covers(prefixOf(each.prefix), prefix));
  if (pool === undefined) return false;
  const text = formatPrefix(prefix);
  if (text !== pool.prefix && view.lookup(pool.name, text)?.prefix === text) return true;
  const leadsToOwner = (part: Prefix): boolean => {
    const owner = view.lookup(pool.name, formatPrefix(part))?.owner;
    if (owner === undefined) return halves(part)?.every(leadsToOwner) ?? false;
    return members.get(owner)?.nodeAddresses.some((at) => way.startsWith(`via ${at} `)) ?? false;
  };
  return leadsToOwner(prefix);
}

/** False for Docker's default bridge, and for a bridge to the LAN, which has this host's router on it. */
function isContainerBridge(
  { device, isBridge, prefix }: HostNetwork,
  routers: readonly Address[],
): boolean {
  return (
    isBridge && !device.startsWith('docker') && !routers.some((router) => contains(prefix, router))
  );
}

function networkText(
  { name, range }: Pool,
  found: HostNetwork,
  routers: readonly Address[],
): string {
  const { device, prefix } = found;
  const network = `overlaps ${formatPrefix(prefix)}, the network of ${device} on this host`;
  const meaning =
    'containers could get addresses that are in use there, and this host installs no routes between nodes inside that network';
  if (device.startsWith('docker')) {
    return `${network}: ${meaning}. Choose another prefix for Docker ("bip" in /etc/docker/daemon.json) or for the pool`;
  }
  if (isContainerBridge(found, routers)) {
    return (
      `${network}: ${meaning}. To migrate its containers to Hedgerow, run: hedgerow migration begin ${name}. ` +
      `If no container uses the bridge, remove it: ip link delete ${shellWord(device)}. Otherwise move that network out of the pool`
    );
  }
  // Ranges already say which addresses containers may have.
  const exclude = range === undefined ? ' exclude=CIDR' : '';
  return (
    `${network}: ${meaning}. Choose another prefix for one of them; or, if containers are meant to be on ` +
    `that network itself (macvlan), run: hedgerow pool set ${name} routes=none gateway=ROUTER${exclude}`
  );
}

/** Excluding the bridge's address confirms that the bridge is meant to stay. */
function keptBridge(pool: Pool, { device, prefix, address }: HostNetwork): readonly string[] {
  if (pool.exclude?.some((each) => contains(prefixOf(each), address))) return [];
  return [
    `overlaps ${formatPrefix(prefix)}, the network of ${device} on this host, so this host cannot reach containers of other nodes inside that network. ` +
      `If an imported network uses the bridge, exclude its gateway: hedgerow pool set ${pool.name} exclude+=${formatAddress(address)}. ` +
      `If another allocator uses it, import that network. If it is unused, remove it: ip link delete ${shellWord(device)}`,
  ];
}

function routeText({ prefix, way }: HostRoute): string {
  return (
    `overlaps the route ${formatPrefix(prefix)} ${way} of this host: nodes and containers cannot reach hosts behind it that ` +
    'have addresses in the pool. Choose another prefix, or remove the route if it is unused'
  );
}

/** Agents keep back what they know; there may be others on that network whom no agent knows. */
function ownAddress(pool: Pool, { device, address }: HostNetwork): readonly string[] {
  if (!isGiven(pool, address)) return [];
  return [
    `contains ${formatAddress(address)}, the address of ${device} on this host. The host addresses of members are never ` +
      'allocated, but Hedgerow cannot detect every other machine, or DHCP ranges: for each of them run ' +
      `hedgerow pool set ${pool.name} exclude+=CIDR`,
  ];
}

/** The router that containers would have to know, where a pool names another. In words, or nothing. */
function routerProblem(pool: Pool, router: Address): readonly string[] {
  const why = whyKept(pool, router);
  if (why !== undefined && why !== 'perhaps-router' && why !== 'outside-range') return [];
  const text = formatAddress(router);
  return [
    `contains ${text}, a router of this host: that address is not allocated, but containers do not use it as their gateway: run hedgerow pool set ${pool.name} gateway=${text}`,
  ];
}
