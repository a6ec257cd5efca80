/** Recognizes the bridge of a CNI network whose pool has `subnet=block`. */

import { join } from 'node:path';
import { contains, covers, type Prefix, prefixOf } from '@hedgerow/core/address';
import { bookPool, gatewayOf } from '@hedgerow/core/internal/book';
import type { Pool } from '@hedgerow/core/internal/pool';
import { validAddresses } from '../../support/addresses.ts';
import { listDirectory } from '../../support/files.ts';
import { mayBePodBridge } from './containerBridges.ts';
import type { HostNetwork } from './networks.ts';

/**
 * True for a bridge with the gateway of a block that is open on this host. A bridge of host-local, which flannel uses
 * too, can have the same address, so a lease in `leaseDir` marks the bridge as foreign. Leases do not count
 * once the pool `isMigrated`, because an import leaves them behind.
 */
export function isBridgeOfOpenBlock(
  network: HostNetwork,
  pool: Pool,
  isOpen: (pool: string, block: Prefix) => boolean,
  isMigrated = false,
  leaseDir = '/var/lib/cni/networks',
): boolean {
  const { address, prefix } = network;
  if (pool.subnet !== 'block' || !mayBePodBridge(network)) return false;
  if (!covers(prefixOf(pool.prefix), prefix) || !isOpen(pool.name, prefix)) return false;
  if (gatewayOf(bookPool(pool), prefix)?.value !== address.value) return false;
  if (isMigrated) return true;
  const leases = listDirectory(leaseDir).flatMap((name) => listDirectory(join(leaseDir, name)));
  return !validAddresses(leases).some((lease) => contains(prefix, lease));
}
