// Replicas of the installed library whose syncs hang, and power cuts that lose what was not synced.

import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { type Cluster, createCluster, type Replica } from './cluster.ts';
import { createProject, skipSyncWait } from './project.ts';
import { findLeader, killAll } from './schedule.ts';

const needs = { root: true, netns: true, binaries: ['cc', 'npm', 'mkfs.ext4'] };
const hangMs = 5000;

const perform = ({ remote }: Replica, method: 'allocate' | 'list', name = '', timeoutMs = 60_000) =>
  remote().call('perform', { method, name, timeoutMs });
const allocate = (replica: Replica, name: string) =>
  until(`${name} is allocated`, async () => (await perform(replica, 'allocate', name)).ok);

/** Cuts the power of all replicas, and returns the names that they have afterwards. */
async function namesAfterPowerCut(cluster: Cluster): Promise<readonly unknown[]> {
  const replicas = [...cluster.replicas];
  await killAll(cluster);
  for (const { slowDisk } of replicas) slowDisk.setDelay(0);
  await Promise.all(replicas.map((replica) => replica.start()));
  return until('the names are listed', async () => {
    const listed = await perform(replicas[0] as Replica, 'list');
    return listed.ok && listed.value.map(({ name }) => name);
  });
}

describe.skipIf(requires(needs))('replicas whose syncs hang', () => {
  const [installation, cleanup] = [createCleanup(), createCleanup()];
  let project: string;

  beforeAll(async () => {
    project = await createProject(createHome(installation));
  });
  afterAll(() => installation.run());
  afterEach(() => cleanup.run());

  async function start(size: number): Promise<{ cluster: Cluster; leader: Replica }> {
    const cluster = await createCluster(cleanup, project, 1);
    cluster.recording.isPaused = true;
    const founder = await cluster.add();
    while (cluster.replicas.size < size) await cluster.add(founder);
    await allocate(founder, 'first');
    return { cluster, leader: await until('a replica leads', () => findLeader(cluster)) };
  }

  it('sync on another thread, also when they merge the write-ahead log', async () => {
    const { leader } = await start(1);
    // The agent's other writes still block, so wait for a series of calls without one.
    const blockingSyncs = async () => {
      const before = leader.slowDisk.syncs();
      for (let call = 0; call < 250; call++) await perform(leader, 'list');
      const after = leader.slowDisk.syncs();
      expect(after.all - before.all).toBeGreaterThan(250);
      return after.blocking - before.blocking;
    };
    await expect.poll(blockingSyncs, { timeout: 180_000 }).toBe(0);
  });

  it('answer once two of three have synced, and no earlier', async () => {
    const { cluster, leader } = await start(3);
    leader.slowDisk.setDelay(hangMs);
    await allocate(leader, 'slow-leader');
    for (const { slowDisk } of cluster.replicas) slowDisk.setDelay(hangMs);
    const unsynced = await perform(leader, 'allocate', 'all-slow', 3000);
    const confirmed = ['first', 'slow-leader', ...(unsynced.ok ? ['all-slow'] : [])];
    expect(await namesAfterPowerCut(cluster)).toEqual(expect.arrayContaining(confirmed));
  });

  it('lose a confirmed name if they vote before their sync', async () => {
    skipSyncWait(cleanup, project);
    const { cluster, leader } = await start(1);
    let isLost = false;
    // Another write of the agent, or the kernel, may happen to store the name.
    for (let attempt = 0; attempt < 8 && !isLost; attempt++) {
      const name = `unsynced-${attempt}`;
      leader.slowDisk.setDelay(hangMs);
      await allocate(leader, name);
      isLost = !(await namesAfterPowerCut(cluster)).includes(name);
    }
    expect(isLost).toBe(true);
  });
});
