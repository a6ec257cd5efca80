// Steps for tests that make single calls instead of random ones.

import { until } from '../support/until.ts';
import type { Cluster, Replica } from './cluster.ts';
import { findLeader, killAll } from './schedule.ts';

export const perform = (
  { remote }: Replica,
  method: 'allocate' | 'list',
  name = '',
  timeoutMs = 60_000,
) => remote().call('perform', { method, name, timeoutMs });

export const allocate = (replica: Replica, name: string) =>
  until(`${name} is allocated`, async () => (await perform(replica, 'allocate', name)).ok);

/** Cuts the power of all replicas, and returns the names that they have afterwards. */
export async function namesAfterPowerCut(cluster: Cluster): Promise<readonly unknown[]> {
  const replicas = [...cluster.replicas];
  await killAll(cluster);
  for (const { slowDisk } of replicas) slowDisk.setDelay(0);
  await Promise.all(replicas.map((replica) => replica.start()));
  return until('the names are listed', async () => {
    const listed = await perform(replicas[0] as Replica, 'list');
    return listed.ok && listed.value.map(({ name }) => name);
  });
}

/** Starts replicas without random callers, allocates the name `first`, and returns the leader. */
export async function startWithoutCallers(cluster: Cluster, size: number): Promise<Replica> {
  cluster.recording.isPaused = true;
  const founder = await cluster.add();
  while (cluster.replicas.size < size) await cluster.add(founder);
  await allocate(founder, 'first');
  return until('a replica leads', () => findLeader(cluster));
}
