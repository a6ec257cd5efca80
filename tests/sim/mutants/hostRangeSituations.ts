// Situations among hosts that keep ranges. Each says what is wrong, or nothing.
import type { Cluster, Parcel, SimNode } from '@hedgerow/core/testing';
import {
  ClaimsRunDir,
  claimsRunDir,
} from '../../../packages/node-agent/src/testing/claimsRunDir.ts';
import { minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';

const pool = { name: 'default', prefix: '10.32.0.0/25', blockLength: 29, subnet: 'block' as const };

/** A host names the range of another host, and so is refused for as long as both run. */
function namedRangeRefused(sim: Simulator): string | undefined {
  let requests = 0;
  const counts = (parcel: Parcel): void => {
    if ('message' in parcel && ['request', 'handOut'].includes(parcel.message.type)) requests += 1;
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

/** A fourth host joins while the pool is disabled, and so has no range. */
function rangeInDisabledPool(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 3, { pools: [pool] });
  const change = cluster.replicas.change('default', { disabled: true });
  nodeAt(cluster, 0).take({ type: 'membership', entries: [change] });
  wait(cluster, minute);
  const host = cluster.addNode(nodeAt(cluster, 0));
  host.start();
  wait(cluster, minute);
  if (host.state?.booted !== true) return 'the situation does not come about: the host is starting';
  return host.state.freeRangeSearches.size > 0 ? 'the host searches for a range' : undefined;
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

/** Plays a fault on a host with one container. The host must then start another in the same range, and have no other. */
function afterRangeFault(
  sim: Simulator,
  fault: (cluster: Cluster, host: SimNode) => void,
): string | undefined {
  const cluster = startCluster(sim, 1, 3, { pools: [pool], runDir: claimsRunDir });
  const host = nodeAt(cluster, 1);
  const ranges = (): string => [...(host.state?.blocks.keys() ?? [])].join();
  const before = ranges();
  host.containers.add();
  wait(cluster, minute);
  fault(cluster, host);
  wait(cluster, minute);
  const running = host.containers.running.length;
  host.containers.add();
  wait(cluster, minute);
  if (cluster.violation !== undefined) return cluster.violation.message;
  if (host.containers.running.length <= running) return `${host.name} starts no container`;
  return ranges() === before ? undefined : `${host.name} had ${before}, and has ${ranges()}`;
}

/** After a restart, the run directory's reports that the range is open take five minutes. */
function rangeCannotOpen(sim: Simulator): string | undefined {
  return afterRangeFault(sim, (cluster, host) => {
    const deliver = host.take.bind(host);
    host.take = (input) => {
      if (input.type === 'published') cluster.after(5 * minute, () => deliver(input));
      else deliver(input);
    };
    host.crash('kill', false);
    host.start();
    wait(cluster, 10 * minute);
  });
}

/** The run directory is deleted. The operator stops the container, and accepts the loss. */
function rangeWiped(sim: Simulator): string | undefined {
  return afterRangeFault(sim, (cluster, host) => {
    const { run, containers } = host;
    cluster.tried.add('wipeRun');
    run.wipe();
    containers.isWiped = true;
    host.pollSoon(1_000);
    wait(cluster, 2 * minute);
    containers.del(0);
    if (run instanceof ClaimsRunDir) run.acceptLoss();
    host.pollSoon(1_000);
  });
}

/** The machine id changes while the container runs, and the operator confirms the disk. */
function rangeAfterNewMachineId(sim: Simulator): string | undefined {
  return afterRangeFault(sim, (cluster, host) => {
    cluster.tried.add('suspect');
    host.crash('suspect', false);
    host.disk.hasOtherMachine = true;
    host.start();
    wait(cluster, minute);
    host.crash('advice', false);
    host.start({ isAdopted: true });
    wait(cluster, 2 * minute);
  });
}

export const hostRangeSituations = {
  namedRangeRefused,
  rangeInDisabledPool,
  namedStaticRanges,
  namedRangeWithheld,
  rangeCannotOpen,
  rangeWiped,
  rangeAfterNewMachineId,
};
