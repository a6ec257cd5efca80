// Containers start and stop in bursts on every machine that is on, whether or not its agent runs.

import { setTimeout as sleep } from 'node:timers/promises';
import { Random } from '@hedgerow/core/internal/testing/chance';
import type { Cluster } from './cluster.ts';
import type { Machine } from './machine.ts';
import { busyPools, type Pool } from './pools.ts';

/** So few that a name often returns on another machine. */
const podNameCount = 12;

/** Keeps the present machines busy during `work`. The pauses grow, so that a slow host does not get ever more to do. */
export async function underLoad(
  cluster: Cluster,
  seed: number,
  work: () => Promise<void>,
): Promise<void> {
  const end = new AbortController();
  const { signal } = end;
  const workers = [...cluster.machines].map(async (machine, at) => {
    const random = new Random(seed, at);
    for (let pauseMs = 2_000; !signal.aborted; pauseMs *= 1.25) {
      const calls = machine.isOn ? burst(cluster, machine, random) : [];
      machine.busy = Promise.all(
        calls.map((call) => call.catch((error) => cluster.failure.abort(error))),
      );
      await machine.busy;
      await sleep(random.below(pauseMs), undefined, { signal }).catch(() => undefined);
    }
  });
  try {
    await work();
  } finally {
    end.abort();
    await Promise.all(workers);
  }
  cluster.failure.signal.throwIfAborted();
}

function burst(
  { ledger }: Cluster,
  { name, runtime }: Machine,
  random: Random,
): Promise<unknown>[] {
  const pool = (busyPools[random.below(busyPools.length)] as Pool).name;
  if (random.chance(0.35)) {
    const toStop = ledger.on(name).filter((each) => each.pool === pool && random.chance(0.85));
    return toStop.map((container) => runtime.stop(container));
  }
  const count = 1 + random.below(pool === 'default' ? 6 : 2);
  return Array.from({ length: count }, () =>
    runtime.start(pool, `pod${random.below(podNameCount)}`),
  );
}
