// What must be possible after faults, tried with real containers. The ledger checks for duplicates throughout.

import { awaitAll, type Cluster, untilNoProblems } from './cluster.ts';
import type { Container } from './ledger.ts';
import type { Machine } from './machine.ts';
import { pools, probePool } from './pools.ts';

/** Every machine starts a container, which reaches that of the next machine. */
export async function checkService(cluster: Cluster): Promise<void> {
  const probes = await Promise.all(
    [...cluster.machines].map(async (machine) => ({
      ...machine,
      probe: await startProbe(cluster, machine),
    })),
  );
  for (const [at, { runtime, probe }] of probes.entries()) {
    const next = probes[(at + 1) % probes.length]?.probe as Container;
    await untilNoProblems(cluster, 'containers do not reach each other', async () =>
      (await runtime.pings(probe, next)) ? [] : [`${probe.id} to ${next.id} at ${next.address}`],
    );
  }
  await Promise.all(probes.map(({ runtime, probe }) => runtime.stop(probe)));
}

async function startProbe(cluster: Cluster, { name, runtime }: Machine): Promise<Container> {
  let probe: Container | undefined;
  await untilNoProblems(cluster, `${name} starts no container`, async () => {
    probe = await runtime.start(probePool.name);
    return probe === undefined ? [runtime.refusal] : [];
  });
  return probe as Container;
}

/**
 * Starts containers until every machine is refused, and expects exactly the addresses of the pools to be live then. The containers
 * that survived the faults keep running, so an address of theirs that any node takes for free shows as a duplicate.
 */
export async function checkEveryAddress(cluster: Cluster): Promise<void> {
  const expected = new Set(pools.flatMap(({ addresses }) => addresses));
  const { live } = cluster.ledger;
  const fill = async (machine: Machine, pool: string): Promise<void> => {
    if ((await machine.runtime.start(pool)) !== undefined) await fill(machine, pool);
  };
  await untilNoProblems(cluster, 'no container can get these addresses', async () => {
    const fills = [...cluster.machines].flatMap((machine) =>
      pools.map(({ name }) => fill(machine, name)),
    );
    await awaitAll(cluster, fills);
    return [...expected].filter((address) => !live.has(address));
  });
  const reserved = [...live.keys()].filter((address) => !expected.has(address));
  if (reserved.length > 0) throw new Error(`containers got reserved addresses: ${reserved}`);
}
