/** Finds the Docker networks in which Docker's own allocator uses addresses of a pool. */
import { covers, formatPrefix, type Prefix, prefixOf } from '@hedgerow/core/address';
import { connectedSubnets, routeTableNames } from '@hedgerow/core/internal/claims';
import type { FencedPool } from '@hedgerow/core/internal/fence';
import { hasHostRanges } from '@hedgerow/core/internal/pool';
import type { DriverlessNetwork, Facts } from '../../cli/doctor/facts.ts';
import type { Finding } from '../../cli/doctor/findings.ts';
import type { Host } from '../../cli/system/host.ts';
import { parseRanges } from '../../cli/system/ranges.ts';
import { servesContainersIn } from '../../containers/status/overlapOutage.ts';
import type { StatusNotice } from '../../contract/status.ts';
import { bridgeOf, type DockerNetwork } from '../setup/docker.ts';
import { runtimeFault } from './messages.ts';
import { recreationRemedy } from './recreateNetwork.ts';

/** Asks Docker only if `up` has found it, or if the agent has seen one of its bridges in a pool. */
export async function gatherDriverlessNetworks(
  { runtimes = [], overlaps, pools, tunnelMtu }: Facts,
  host: Host,
): Promise<readonly DriverlessNetwork[]> {
  const hasDocker =
    runtimes.some(({ id }) => id === 'docker') ||
    overlaps.some(({ cause }) => cause === 'docker-network' || cause === 'docker-in-range');
  if (!hasDocker) return [];
  const listed = await host.callDocker<readonly DockerNetwork[]>('/networks');
  if (!listed.ok) return [];
  // The old allocator is expected in a pool under migration.
  const activePools = pools.filter((pool: FencedPool) => !pool.disabled && !pool.fenced);
  const subnetsInUse = listed.value
    .filter(({ IPAM }) => IPAM.Driver === 'hedgerow')
    .flatMap(({ IPAM }) => (IPAM.Config ?? []).flatMap(({ Subnet }) => prefixesIn(Subnet)));
  const found: DriverlessNetwork[] = [];
  for (const network of listed.value.filter(usesOwnAllocator)) {
    const conflict = findConflict(network, activePools);
    if (conflict === undefined) continue;
    const { pool, subnet } = conflict;
    const ranges = hasHostRanges(pool) ? host.node.ranges(pool.name) : [];
    // Docker allows one bridge for a subnet, and the driver needs the whole pool or range as that subnet.
    const freeRanges = ranges.filter((range) => !hasOtherBridge(host, range, network));
    const driverSubnet = (pool.subnet === 'block' ? freeRanges : [pool.prefix]).find(
      (each) => !subnetsInUse.some((used) => covers(prefixOf(each), used)),
    );
    const isInPool = covers(prefixOf(pool.prefix), subnet);
    const mtu = pool.routes === 'none' ? undefined : tunnelMtu;
    found.push({
      name: network.Name,
      device: bridgeOf(network),
      pool: pool.name,
      subnet: formatPrefix(subnet),
      isInOwnRange: ranges.some((range) => covers(prefixOf(range), subnet)),
      remedy: await recreationRemedy(host, network, isInPool ? driverSubnet : undefined, mtu),
    });
  }
  return found;
}

/** True if the range would still have a bridge after the removal of this network. The driver then refuses it. */
function hasOtherBridge(host: Host, range: string, network: DockerNetwork): boolean {
  const { family } = prefixOf(range);
  return connectedSubnets(host.read(`/proc/net/${routeTableNames[family]}`), family).some(
    ({ device, prefix }) => formatPrefix(prefix) === range && device !== bridgeOf(network),
  );
}

/** The overlap of Docker's default bridge has another remedy, because that network cannot be removed. */
function usesOwnAllocator({ Name, IPAM }: DockerNetwork): boolean {
  return IPAM.Driver === 'default' && Name !== 'bridge';
}

function prefixesIn(text = ''): readonly Prefix[] {
  return parseRanges(text, '').map(({ prefix }) => prefix);
}

function findConflict(
  { IPAM }: DockerNetwork,
  pools: Facts['pools'],
): { readonly pool: Facts['pools'][number]; readonly subnet: Prefix } | undefined {
  for (const { Subnet, IPRange } of IPAM.Config ?? []) {
    const [subnet] = prefixesIn(Subnet);
    const [allocated] = prefixesIn(IPRange || Subnet);
    const pool = allocated && pools.find((each) => servesContainersIn(each, allocated));
    if (pool && subnet) return { pool, subnet };
  }
  return undefined;
}

/** Reports each such network. It is a problem outside the host's range, where other hosts allocate the same addresses. */
export function checkDriverlessNetworks({ driverless = [] }: Facts): readonly Finding[] {
  return driverless.map(({ device: _, isInOwnRange, ...args }) =>
    runtimeFault('runtime', isInOwnRange ? 'no-driver-in-range' : 'no-driver', args),
  );
}

/** True for the agent's warning about the bridge of a network that `checkDriverlessNetworks` reports. */
export function isDriverlessOverlap({ driverless = [] }: Facts, warning: StatusNotice): boolean {
  return (
    warning.code === 'overlap' && driverless.some(({ device }) => device === warning.args['device'])
  );
}
