/**
 * Warns before a new pool cuts this host off from a network behind its default route. Hosts drop their traffic to the
 * addresses of a routed pool that no container has.
 */

import { readFileSync } from 'node:fs';
import { type Address, contains, formatAddress, prefixOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import { findRemoteMachines } from '../../containers/lan/index.ts';
import { hasOwnRoutes } from '../../containers/networks/networks.ts';
import { validAddresses } from '../../support/addresses.ts';
import { formatList } from '../../support/text.ts';

const maxListedMachines = 3;

/** The second file names the real servers if the first names only systemd-resolved. */
const resolverFiles = ['/etc/resolv.conf', '/run/systemd/resolve/resolv.conf'];

/**
 * Names the machines that this host reaches in the pool, if any. It sends probes only if Hedgerow writes this host's
 * routes. `isForUp` selects the advice for a cluster that `up` has just created.
 */
export async function cutOffWarnings(pool: Pool, isForUp: boolean): Promise<readonly string[]> {
  if (pool.routes === 'none') return [];
  const prefix = prefixOf(pool.prefix);
  const [gateway] = validAddresses([pool.gateway ?? '']);
  const mayProbe = await hasOwnRoutes();
  const machines = [
    ...nameServers()
      .filter((address) => contains(prefix, address))
      .map((address) => `the name server ${formatAddress(address)}`),
    ...(mayProbe ? await findRemoteMachines(prefix, gateway) : []),
  ];
  if (machines.length === 0) return [];
  const firstStep = isForUp ? 'Run "hedgerow down", and give --pool' : 'Choose';
  return [
    `pool ${pool.name}: this host reaches ${formatList([...new Set(machines)], maxListedMachines)} in ${pool.prefix}, and the pool would cut every host off from that network. ` +
      `${firstStep} another prefix; or, if containers are meant to be on that network itself (macvlan), give the pool routes=none and range=FIRST-LAST`,
  ];
}

function nameServers(): readonly Address[] {
  return resolverFiles.flatMap((path) => {
    try {
      return validAddresses(readFileSync(path, 'utf8').match(/(?<=^nameserver\s+)\S+/gm) ?? []);
    } catch {
      return [];
    }
  });
}
