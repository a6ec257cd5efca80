// A black-box run of five real agents under faults. The seed fixes the order, victims and lengths of the faults. It does not fix
// how the processes interleave, so a failure may need several runs to repeat.

import { setTimeout as sleep } from 'node:timers/promises';
import { Random } from '@hedgerow/core/internal/testing/chance';
import { untilGuardedByAllOthers } from '../support/hostCluster.ts';
import type { Needs } from '../support/requires.ts';
import { shuffled } from '../support/shuffled.ts';
import { checkEveryAddress, checkService } from './checks.ts';
import { addMachines, awaitAll, type Cluster } from './cluster.ts';
import type { Fault } from './faults.ts';
import type { Machine } from './machine.ts';
import { recover } from './operator.ts';
import { underLoad } from './workload.ts';

export const needs: Needs = {
  root: true,
  netns: true,
  binaries: ['ip', 'mkfs.ext4', 'nft', 'nsenter', 'ping', 'ps', 'ptp', 'setpriv', 'sysctl'],
};

interface Plan {
  readonly seed: number;
  readonly faults: readonly Fault[];
  readonly passes?: number;
  readonly longestOutageMs?: number;
}

/** Three heartbeats, after which a guardian counts as lost. */
const minOutageMs = 3_000;

/** Strikes with each fault once per pass, two at a time. Rejects when a check fails. */
export async function runChaos(
  cluster: Cluster,
  { seed, faults, passes = 1, longestOutageMs = 12_000 }: Plan,
): Promise<void> {
  const random = new Random(seed);
  await replenishCluster(cluster);
  for (let pass = 0; pass < passes; pass++) {
    const remaining = shuffled(faults, random);
    while (remaining.length > 0)
      await runRound(cluster, remaining.splice(0, 2), random, longestOutageMs);
  }
  await checkEveryAddress(cluster);
  await recover(cluster);
  cluster.note('every address is in use');
}

/** Brings the cluster to five machines that guard each other. */
async function replenishCluster(cluster: Cluster): Promise<void> {
  await addMachines(cluster);
  await untilGuardedByAllOthers([...cluster.machines]);
}

async function runRound(
  cluster: Cluster,
  faults: readonly Fault[],
  random: Random,
  longestOutageMs: number,
): Promise<void> {
  const victims = shuffled([...cluster.machines], random);
  const steps: (() => Promise<void>)[] = [];
  const injectFault = async (fault: Fault): Promise<void> => {
    const [victim, second] = victims.splice(0, 2) as [Machine, Machine];
    const faultRandom = new Random(random.bits());
    await sleep(faultRandom.below(3_000));
    cluster.note(`${fault.name} strikes ${victim.name}`);
    await fault({
      cluster,
      random: faultRandom,
      victim,
      second,
      outage: () => sleep(minOutageMs + faultRandom.below(longestOutageMs - minOutageMs)),
      afterwards: (step) => steps.push(step),
    });
    cluster.note(`${fault.name} is over`);
  };
  await underLoad(cluster, random.bits(), async () => {
    await awaitAll(cluster, faults.map(injectFault));
    await recover(cluster);
    for (const step of steps) await step();
    await replenishCluster(cluster);
    await checkService(cluster);
    cluster.note(`in service; containers: ${JSON.stringify(cluster.ledger.counts)}`);
  });
}
