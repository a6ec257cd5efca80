/** Chooses the subnet of the Docker network of `up` in a pool that gives each host a range. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { prefixOf } from '@hedgerow/core/address';
import type { Host } from '../../cli/system/host.ts';
import { bridgeName } from '../../containers/networks/bridges.ts';
import type { PoolReport } from '../../contract/pools.ts';
import { bridgeOfRange } from '../docker/hostRange.ts';

/** Waits for this host's ranges of the pool. Code: `install`. */
export async function awaitRanges(
  host: Host,
  { name }: PoolReport,
): Promise<Result<readonly string[]>> {
  const ranges = await host.node.waitForRanges(name);
  if (ranges.length > 0) return ok(ranges);
  return refuse(
    'install',
    `Docker's network needs a range of pool ${name}, and this host has none. Run "hedgerow status", which says why. Then repeat "hedgerow up".`,
  );
}

/** Returns the device that has this range, unless it is the bridge of `up`. */
function otherBridgeOf(host: Host, range: string): string | undefined {
  const device = bridgeOfRange((name) => host.read(`/proc/net/${name}`), prefixOf(range))?.device;
  return device === bridgeName ? undefined : device;
}

/** Returns the first of these subnets that has no bridge. If all have one, Docker or its driver refuses the first. */
export function chooseSubnet(host: Host, subnets: readonly string[]): string {
  return subnets.find((each) => otherBridgeOf(host, each) === undefined) ?? String(subnets[0]);
}

/**
 * Says why no range of this host is left for Docker's bridge, if so. `plannedBridges` are those of the pool's other
 * networks, which count before their first container has created them.
 */
export function whyRangeIsTaken(
  host: Host,
  pool: PoolReport,
  plannedBridges: readonly string[],
): string | undefined {
  const ranges = host.node.ranges(pool.name);
  const existing = ranges.flatMap((range) => otherBridgeOf(host, range) ?? []);
  const bridges = [...new Set([...existing, ...plannedBridges])];
  if (ranges.length === 0 || Math.max(existing.length, bridges.length) < ranges.length)
    return undefined;
  return `this host's range ${ranges[0]} belongs to the bridge ${bridges[0]}, and a range has only one bridge. For a Docker network, use another pool (docs/reference/docker.md#a-range-for-each-host)`;
}

/** Refuses a Docker network whose subnet is no range of this host, as after the host has joined again. Code: `install`. */
export function checkOwnRange(
  name: string,
  subnet: string,
  ranges: readonly string[],
): Result<void> {
  if (ranges.includes(subnet)) return ok(undefined);
  return refuse(
    'install',
    `The Docker network ${name} has the subnet ${subnet}, but this host's range is ${ranges[0]}. Stop its containers, run "docker network rm ${name}", and repeat "hedgerow up".`,
  );
}
