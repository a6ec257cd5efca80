/** Tells the bridges of a pool's containers from the other networks of this host. */
import { covers, prefixOf } from '@hedgerow/core/address';
import { bookPool, gatewayOf } from '@hedgerow/core/internal/book';
import { hasHostRanges, type Pool } from '@hedgerow/core/internal/pool';
import type { HostNetwork } from './networks.ts';

/**
 * True for the bridge of a network that uses this pool, as Docker, Podman or the `bridge` plugin makes it. It has the
 * prefix of the whole pool, though only the containers of this host are on it.
 */
export function isPodBridge(network: HostNetwork, pool: Pool): boolean {
  const { usesDriver, address, prefix } = network;
  // In a pool without routes, the driver's subnet may be that of a macvlan network, and the bridge may lead to the LAN.
  if (usesDriver && pool.routes !== 'none') return covers(prefixOf(pool.prefix), prefix);
  if (!mayBePodBridge(network)) return false;
  const gateway = gatewayOf(bookPool(pool));
  return gateway?.family === address.family && gateway.value === address.value;
}

/** True for a bridge that has the gateway of one block of a pool with `subnet=block`. */
function isRangeBridge(network: HostNetwork, pool: Pool): boolean {
  const { address, prefix } = network;
  if (!hasHostRanges(pool) || !mayBePodBridge(network) || prefix.length !== pool.blockLength)
    return false;
  return (
    covers(prefixOf(pool.prefix), prefix) &&
    gatewayOf(bookPool(pool), prefix)?.value === address.value
  );
}

/** True for a bridge with containers of the pool, whose subnet is therefore no LAN. */
export function isContainerBridge(network: HostNetwork, pool: Pool): boolean {
  return isPodBridge(network, pool) || isRangeBridge(network, pool);
}

/** True for a bridge, unless Docker has named it. */
export function mayBePodBridge({ device, isBridge }: HostNetwork): boolean {
  return isBridge && !/^(docker\d|br-[0-9a-f]{12}$)/.test(device);
}
