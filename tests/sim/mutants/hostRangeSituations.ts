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

export const hostRangeSituations = { namedRangeRefused };
