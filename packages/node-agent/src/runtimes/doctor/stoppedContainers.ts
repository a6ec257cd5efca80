/** Gathers what keeps Docker from starting its stopped containers after a prune. */

import type { RemovedNetwork, RuntimeFacts } from '../../cli/doctor/facts.ts';
import type { Host } from '../../cli/system/host.ts';
import type { PoolReport } from '../../contract/pools.ts';
import { familyOf } from '../../support/addresses.ts';
import { isDisconnected, type StoppedContainer, scanContainers } from '../setup/dockerStopped.ts';
import { networkPools, servesHost } from '../setup/networkPools.ts';
import { networkName, type StoredNetwork } from '../setup/runtime.ts';

/** `networks` are Docker's networks that use the driver. Returns no facts if Docker does not answer. */
export async function gatherStoppedContainers(
  host: Host,
  networks: readonly StoredNetwork[],
): Promise<Pick<RuntimeFacts, 'disconnected' | 'removedNetworks'>> {
  const found = await scanContainers(host);
  if (!found.ok) return {};
  const { stopped } = found.value;
  return {
    disconnected: stopped.filter(isDisconnected).map(({ name }) => name),
    removedNetworks: await removedNetworks(host, stopped, networks),
  };
}

/** Docker forgets the driver of a removed network. It may have been Hedgerow's if a pool now has no network here. */
async function removedNetworks(
  host: Host,
  stopped: readonly StoppedContainer[],
  networks: readonly StoredNetwork[],
): Promise<readonly RemovedNetwork[]> {
  const names = new Set(stopped.flatMap(({ removed }) => removed));
  // The network of `up` has a finding of its own.
  names.delete(networkName);
  const unused = names.size > 0 ? await unusedPools(host, networks) : [];
  if (unused.length === 0) return [];
  const soleCandidate = unused.length === 1 ? unused[0] : undefined;
  const subnetOf = (pool: PoolReport | undefined): string | undefined =>
    pool?.subnet === 'block' ? host.node.ranges(pool.name)[0] : pool?.prefix;
  return [...names].map((network) => ({
    network,
    containers: stopped.filter(({ removed }) => removed.includes(network)).map(({ name }) => name),
    subnet: subnetOf(unused.find(({ name }) => name === network) ?? soleCandidate) ?? 'CIDR',
  }));
}

/** Lists the IPv4 pools that serve this host, and that neither `up` nor one of these networks uses. */
async function unusedPools(
  host: Host,
  networks: readonly StoredNetwork[],
): Promise<readonly PoolReport[]> {
  const all = await host.node.pools();
  if (!all.ok) return [];
  const upPools = networkPools(all.value);
  return all.value
    .filter((pool) => servesHost(pool) && familyOf(pool.prefix) === 4)
    .filter((pool) => !(upPools.ok && upPools.value.includes(pool)))
    .filter((pool) => !networks.some(({ uses }) => uses(pool)));
}
