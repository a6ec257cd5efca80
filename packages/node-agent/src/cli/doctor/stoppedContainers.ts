/** Gathers what keeps Docker from starting its stopped containers after a prune. */
import type { PoolReport } from '../../contract/pools.ts';
import { familyOf } from '../../support/addresses.ts';
import { isDisconnected, type Stopped, surveyContainers } from '../system/dockerStopped.ts';
import type { Host } from '../system/host.ts';
import { networkPools, serves } from '../system/networkPools.ts';
import { networkName, type StoredNetwork } from '../system/runtime.ts';
import type { RemovedNetwork, RuntimeFacts } from './facts.ts';

/** `networks` are Docker's networks that use the driver. Returns no facts if Docker does not answer. */
export async function gatherStopped(
  host: Host,
  networks: readonly StoredNetwork[],
): Promise<Pick<RuntimeFacts, 'disconnected' | 'removedNetworks'>> {
  const found = await surveyContainers(host);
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
  stopped: readonly Stopped[],
  networks: readonly StoredNetwork[],
): Promise<readonly RemovedNetwork[]> {
  const names = new Set(stopped.flatMap(({ removed }) => removed));
  // The network of `up` has a finding of its own.
  names.delete(networkName);
  const vacant = names.size > 0 ? await vacantPools(host, networks) : [];
  if (vacant.length === 0) return [];
  const only = vacant.length === 1 ? vacant[0] : undefined;
  return [...names].map((network) => ({
    network,
    containers: stopped.filter(({ removed }) => removed.includes(network)).map(({ name }) => name),
    subnet: (vacant.find(({ name }) => name === network) ?? only)?.prefix ?? 'CIDR',
  }));
}

/** Lists the IPv4 pools that serve this host, and that neither `up` nor one of these networks uses. */
async function vacantPools(
  host: Host,
  networks: readonly StoredNetwork[],
): Promise<readonly PoolReport[]> {
  const all = await host.node.pools();
  if (!all.ok) return [];
  const ofUp = networkPools(all.value);
  return all.value
    .filter((pool) => serves(pool) && familyOf(pool.prefix) === 4)
    .filter((pool) => !(ofUp.ok && ofUp.value.includes(pool)))
    .filter((pool) => !networks.some(({ uses }) => uses(pool)));
}
