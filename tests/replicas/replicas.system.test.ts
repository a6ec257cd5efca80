// Three replicas of the installed library answer as one allocator would. CHAOS_SEED selects another seed.

import { cpSync, globSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Random } from '@hedgerow/core/internal/testing/chance';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { isSoak } from '../support/sample.ts';
import { createHome } from '../support/testNode.ts';
import { findViolation } from './checker.ts';
import { type Cluster, createCluster } from './cluster.ts';
import { kill, partition, pause } from './faults.ts';
import { addLeasePool, restoreLeases, sweepDuring } from './leaseSteps.ts';
import { createProject, removeQuorumRead, skipSyncWait } from './project.ts';
import {
  killAll,
  readFromIsolatedLeader,
  repeatAbandonedChanges,
  replaceAll,
  restartAll,
  startThree,
} from './schedule.ts';
import { allocate, namesAfterPowerCut, perform, startWithoutCallers } from './singleCalls.ts';

const seed = Number(process.env['CHAOS_SEED'] ?? 1);
const hangMs = 5000;
const needs = { root: true, netns: true, binaries: ['cc', 'nft', 'npm', 'mkfs.ext4'] };

function keepEvidence({ home, recording }: Cluster): void {
  const folder = mkdtempSync(join(tmpdir(), 'hedgerow-replicas-'));
  for (const log of globSync('*.log', { cwd: home })) cpSync(join(home, log), join(folder, log));
  writeFileSync(join(folder, 'history.json'), JSON.stringify(recording));
  process.stderr.write(`The history and the replicas' logs are in ${folder}.\n`);
}

describe.skipIf(requires(needs))(`three replicas under faults, with CHAOS_SEED=${seed}`, () => {
  const [installation, cleanup] = [createCleanup(), createCleanup()];
  let project: string;
  let cluster: Cluster;

  beforeAll(async () => {
    project = await createProject(createHome(installation));
  });
  afterAll(() => installation.run());
  afterEach(async ({ task }) => {
    try {
      await killAll(cluster);
      const { completed, unconfirmed, problems } = cluster.recording;
      cluster.note(
        `${completed.length} calls were answered, and ${unconfirmed.length} are unconfirmed`,
      );
      process.stderr.write(`${[...cluster.timeline, ...new Set(problems)].join('\n')}\n`);
      if (task.result?.state === 'fail') keepEvidence(cluster);
    } finally {
      await cleanup.run();
    }
  });

  it('are linearizable while all three are replaced', async () => {
    cluster = await createCluster(cleanup, project, seed);
    await startThree(cluster);
    await repeatAbandonedChanges(cluster);
    await replaceAll(cluster, new Random(seed));
    await readFromIsolatedLeader(cluster);
    await restartAll(cluster);
    for (const replica of cluster.replicas)
      await expect.poll(() => replica.remote().call('voters')).toHaveLength(3);
    await killAll(cluster);
    expect(findViolation(cluster.recording)).toBeUndefined();
    expect(cluster.recording.problems).toEqual([]);
  });

  it('fail the linearizability check if a mutant removes the quorum read', async () => {
    removeQuorumRead(cleanup, project);
    cluster = await createCluster(cleanup, project, seed);
    await startThree(cluster);
    await readFromIsolatedLeader(cluster);
    await killAll(cluster);
    const { completed, unconfirmed } = cluster.recording;
    expect(findViolation({ completed, unconfirmed })).toBeDefined();
    // The changes alone still pass, so the reads cause the violation.
    const changes = completed.filter(({ method }) => method !== 'lookup' && method !== 'list');
    expect(findViolation({ completed: changes, unconfirmed })).toBeUndefined();
  });

  it('lose no renewed lease, and are restored with their gateway and exclusions', async () => {
    cluster = await createCluster(cleanup, project, seed);
    await addLeasePool(await startWithoutCallers(cluster, 3));
    for (const [now, fault] of [kill, pause, partition].entries())
      await sweepDuring(cluster, fault, now);
    await restoreLeases(cluster);
  });

  if (isSoak())
    it('do their disk syncs off the main thread, also when SQLite merges its write-ahead log', async () => {
      cluster = await createCluster(cleanup, project, seed);
      const leader = await startWithoutCallers(cluster, 1);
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

  it('confirm a name once two of three have synced it to disk, and no earlier', async () => {
    cluster = await createCluster(cleanup, project, seed);
    const leader = await startWithoutCallers(cluster, 3);
    leader.slowDisk.setDelay(hangMs);
    await allocate(leader, 'slow-leader');
    for (const { slowDisk } of cluster.replicas) slowDisk.setDelay(hangMs);
    const unsynced = await perform(leader, 'allocate', 'all-slow', 3000);
    const confirmed = ['first', 'slow-leader', ...(unsynced.ok ? ['all-slow'] : [])];
    expect(await namesAfterPowerCut(cluster)).toEqual(expect.arrayContaining(confirmed));
  });

  it('lose a confirmed name in a power cut if a mutant makes them vote before their disk sync', async () => {
    skipSyncWait(cleanup, project);
    cluster = await createCluster(cleanup, project, seed);
    const leader = await startWithoutCallers(cluster, 1);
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
