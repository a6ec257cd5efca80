// Situations among hosts that keep ranges. Each says what is wrong, or nothing.
import type { Parcel } from '@hedgerow/core/testing';
import { minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

const pool = { name: 'default', prefix: '10.32.0.0/25', blockLength: 29, subnet: 'block' as const };

/** A host names the range of another host, and so is refused for as long as both run. */
function namedRangeRefused(sim: Simulator): string | undefined {
  let requests = 0;
  const counts = (parcel: Parcel): void => {
    if ('message' in parcel && parcel.message.type === 'request') requests += 1;
  };
  const cluster = startCluster(sim, 1, 3, { pools: [pool], counts });
  const [range] = nodeAt(cluster, 0).state?.blocks.values() ?? [];
  if (range === undefined) return 'the situation does not come about: the first host has no range';
  const host = nodeAt(cluster, 1);
  host.namedRanges = [range.prefix];
  host.crash('kill', false);
  host.start();
  wait(cluster, 5 * minute);
  requests = 0;
  wait(cluster, 10 * minute);
  if (requests === 0) return 'the situation does not come about: the host requests nothing';
  return requests > 30 ? `the host requests the range ${requests} times in 10 minutes` : undefined;
}

/** One host names a wholly static block, and allocates from it. Another names a block whose lower half stays static. */
function namedStaticRanges(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 3, { pools: [pool] });
  const change = cluster.replicas.change('default', { static: ['10.32.0.104-10.32.0.115'] });
  nodeAt(cluster, 0).take({ type: 'membership', entries: [change] });
  for (const [at, range] of ['10.32.0.104/29', '10.32.0.112/29'].entries()) {
    const host = nodeAt(cluster, at + 1);
    host.namedRanges = [range];
    host.crash('kill', false);
    host.start();
    wait(cluster, 5 * minute);
    host.containers.add();
    wait(cluster, minute);
    if (cluster.violation !== undefined) return cluster.violation.message;
    const [address] = host.containers.running[0]?.addresses ?? [];
    if (address === undefined || cluster.space.prefixOf(address >> 8) !== range)
      return `${host.name} starts no container in ${range}`;
  }
  return undefined;
}

/** Other machines use all of a host's named range. The host keeps it, but it cannot be an offline block. */
function namedRangeWithheld(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 3, { pools: [pool], offlineBlocks: 1 });
  const host = nodeAt(cluster, 1);
  const [range] = host.disk.offline?.blocks ?? [];
  if (range === undefined) return 'the situation does not come about: the host has no range';
  host.namedRanges = [range.prefix];
  host.crash('kill', false);
  host.start();
  wait(cluster, minute);
  host.take({ type: 'withheld', pool: pool.name, prefixes: [range.prefix] });
  wait(cluster, 5 * minute);
  return sim
    .allCheckers()
    .filter(({ invariant }) => invariant === 'L7')
    .map((checker) => checker.settled?.(cluster))
    .find((problem) => problem !== undefined);
}

export const hostRangeSituations = { namedRangeRefused, namedStaticRanges, namedRangeWithheld };
