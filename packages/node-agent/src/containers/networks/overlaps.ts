/** Finds overlaps between the pools and this host's networks, routes and addresses. */

import {
  type Address,
  contains,
  covers,
  enclosingPrefix,
  formatAddress,
  formatPrefix,
  halves,
  overlaps,
  type Prefix,
  prefixOf,
} from '@hedgerow/core/address';
import type { Condition } from '@hedgerow/core/internal/diagnostics';
import type { OwnershipView } from '@hedgerow/core/internal/ownership';
import { hasHostRanges, type Pool } from '@hedgerow/core/internal/pool';
import { sharedGateway } from '../../member/addresses/poolStep.ts';
import {
  type HostsOfMembers,
  isAllocatable,
  whyNotAllocatable,
} from '../../member/machine/poolAddresses.ts';
import { shellQuote } from '../../support/text.ts';
import { isBridgeOfOpenBlock } from './blockBridge.ts';
import { isPodBridge, mayBePodBridge } from './containerBridges.ts';
import type { LocalNetwork } from './localNetwork.ts';
import { overlapWarning } from './messages.ts';
import type { HostNetwork, HostRoute } from './networks.ts';

/** The most networks, and the most routes, to report for one pool. */
const maxWarnings = 3;

/**
 * Returns the networks that are no bridges of Hedgerow's, and any second bridge in a range. The pool's gateway alone does not make a
 * bridge ours: flannel's `cni0` has it on the first node, with a narrower prefix than the pool ever had.
 */
export function foreignNetworks(
  networks: readonly HostNetwork[],
  pools: readonly Pool[],
  isOpen: (pool: string, block: Prefix) => boolean,
  migrated: readonly string[] = [],
): readonly HostNetwork[] {
  const isOwnBridge = (network: HostNetwork, pool: Pool): boolean => {
    const firstPrefix = prefixOf(pool.grownFrom?.[0] ?? pool.prefix);
    const isWideEnough =
      network.usesDriver || pool.routes === 'none' || network.prefix.length <= firstPrefix.length;
    return (
      (isWideEnough && isPodBridge(network, pool)) ||
      isBridgeOfOpenBlock(network, pool, isOpen, migrated.includes(pool.name))
    );
  };
  const isInRange = ({ prefix, address }: HostNetwork, pool: Pool): boolean =>
    hasHostRanges(pool) &&
    covers(prefixOf(pool.prefix), prefix) &&
    prefix.length >= pool.blockLength &&
    isOpen(pool.name, enclosingPrefix(address, pool.blockLength));
  const own = networks.filter((network) => pools.some((pool) => isOwnBridge(network, pool)));
  return networks.flatMap((network): readonly HostNetwork[] => {
    const isInOwnRange = pools.some((pool) => isInRange(network, pool));
    if (!own.includes(network)) return [isInOwnRange ? { ...network, isInOwnRange } : network];
    const first = own.find(({ prefix }) => overlaps(prefix, network.prefix)) ?? network;
    const isSecond = isInOwnRange && first.device !== network.device;
    return isSecond ? [{ ...network, firstBridge: first.device }] : [];
  });
}

/**
 * Marks the routes that Calico's BIRD leaves behind as not learned: the blackholes of this host's blocks, and the routes into its
 * tunnel. Only for an agent that writes the routes itself, because an exported block can have the same form.
 */
export function withCalicoRoutes(routes: readonly HostRoute[]): readonly HostRoute[] {
  return routes.map((route) =>
    route.isBlackhole || route.device === 'tunl0' ? { ...route, isLearned: false } : route,
  );
}

/**
 * One warning for each network, route or address of this host that overlaps a pool.
 * `migrating` names the pools that are being migrated: the old allocator's bridges and routes are expected inside them.
 * `migrated` names those whose migration has ended: an imported network may keep its bridge.
 */
export function overlapWarnings(
  pools: readonly Pool[],
  { networks, routers }: Pick<LocalNetwork, 'networks' | 'routers'>,
  routes: readonly HostRoute[],
  migrating: readonly string[] = [],
  migrated: readonly string[] = [],
): readonly Condition[] {
  return pools.flatMap((pool) => {
    const prefix = prefixOf(pool.prefix);
    const overlapping = networks.filter((network) => overlaps(prefix, network.prefix));
    const isUnderMigration = (inner: Prefix): boolean =>
      migrating.includes(pool.name) && covers(prefix, inner);
    const isImportedBridge = (network: HostNetwork): boolean =>
      migrated.includes(pool.name) &&
      isContainerBridge(network, routers) &&
      covers(prefix, network.prefix);
    const poolWarnings =
      pool.routes === 'none'
        ? [
            ...overlapping.flatMap((network) => hostAddressWarnings(pool, network)),
            ...routers.flatMap((router) => routerProblem(pool, router)),
          ]
        : [
            ...overlapping
              .filter(
                (network) =>
                  !(isContainerBridge(network, routers) && isUnderMigration(network.prefix)),
              )
              .flatMap((network) =>
                isImportedBridge(network)
                  ? leftoverBridgeWarnings(pool, network)
                  : networkOverlapWarning(pool, network, routers),
              )
              .slice(0, maxWarnings),
            ...routes
              .filter((route) => overlaps(prefix, route.prefix) && !isUnderMigration(route.prefix))
              // Ignore block-sized routes that a routing daemon has learned: they are the blocks that other nodes
              // export.
              .filter((route) => !route.isLearned || route.prefix.length !== pool.blockLength)
              .map((route) => routeOverlapWarning(pool, route))
              .slice(0, maxWarnings),
          ];
    // Remove duplicate warnings, which arise when an interface has several addresses in one network.
    return [...new Map(poolWarnings.map((each) => [JSON.stringify(each.args), each])).values()];
  });
}

/**
 * True if a route agrees with the ownership view. Either its next hop is the host of the member that owns its
 * addresses, or its prefix is exactly one piece of a divided pool.
 */
export function matchesOwnership(
  { prefix, gateway }: HostRoute,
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
    return members.get(owner)?.nodeAddresses.some((at) => at === gateway) ?? false;
  };
  return leadsToOwner(prefix);
}

/**
 * True for a bridge of a container network, other than Docker's default bridge. A bridge that has this host's router on
 * it leads to the LAN, and gives false.
 */
export function isContainerBridge(
  { device, isBridge, prefix }: HostNetwork,
  routers: readonly Address[],
): boolean {
  return (
    isBridge && !device.startsWith('docker') && !routers.some((router) => contains(prefix, router))
  );
}

function poolArgs({ name, prefix }: Pool): { pool: string; prefix: string } {
  return { pool: name, prefix };
}

function removalCommand(bridge: string): string {
  return `ip link delete ${shellQuote(bridge)}`;
}

function networkOverlapWarning(
  pool: Pool,
  found: HostNetwork,
  routers: readonly Address[],
): Condition {
  const { device, prefix } = found;
  const args = { ...poolArgs(pool), network: formatPrefix(prefix), device };
  if (found.firstBridge)
    return overlapWarning('second-bridge', { ...args, first: found.firstBridge });
  if (found.isInOwnRange && found.isBridge && !mayBePodBridge(found))
    return overlapWarning('docker-in-range', args);
  if (device.startsWith('docker')) return overlapWarning('docker', args);
  if (isContainerBridge(found, routers) && /^br-[0-9a-f]{12}$/.test(device))
    return overlapWarning('docker-network', args);
  if (isContainerBridge(found, routers))
    return overlapWarning('bridge', { ...args, removal: removalCommand(device) });
  return overlapWarning('network', { ...args, hasRanges: pool.range !== undefined });
}

/**
 * Warns of a bridge that remains in the pool after a migration. If the pool excludes the bridge's address, the bridge
 * is meant to stay, and there is no warning.
 */
function leftoverBridgeWarnings(
  pool: Pool,
  { device, prefix, address }: HostNetwork,
): readonly Condition[] {
  if (pool.exclude?.some((each) => contains(prefixOf(each), address))) return [];
  const bridge = { network: formatPrefix(prefix), device, address: formatAddress(address) };
  return [
    overlapWarning('kept-bridge', {
      ...poolArgs(pool),
      ...bridge,
      removal: removalCommand(device),
    }),
  ];
}

function routeOverlapWarning(pool: Pool, { prefix, gateway, device }: HostRoute): Condition {
  const network = formatPrefix(prefix);
  return overlapWarning('route', { ...poolArgs(pool), network, gateway, device });
}

/**
 * Warns of a host address in the allocatable part of a pool, which suggests that other machines have some there too.
 */
function hostAddressWarnings(pool: Pool, { device, address }: HostNetwork): readonly Condition[] {
  if (!isAllocatable(pool, address)) return [];
  return [
    overlapWarning('host-address', {
      ...poolArgs(pool),
      address: formatAddress(address),
      device,
    }),
  ];
}

/** Warns of a router of this host that lies in the pool, but is not its gateway. */
function routerProblem(pool: Pool, router: Address): readonly Condition[] {
  const why = whyNotAllocatable(pool, router);
  if (why !== undefined && why !== 'perhaps-router' && why !== 'outside-range') return [];
  const gateway = sharedGateway(pool);
  const args = { ...poolArgs(pool), address: formatAddress(router) };
  return [
    overlapWarning('router', { ...args, ...(gateway && { gateway: formatAddress(gateway) }) }),
  ];
}
