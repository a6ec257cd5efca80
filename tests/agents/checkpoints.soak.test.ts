// Checkpoints among real agents: retired members, the operator's confirmation, and crashes.

import { copyFileSync, cpSync, existsSync, mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { must } from '@hedgerow/core';
import { joinCluster } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { CheckpointCluster } from '../support/checkpointCluster.ts';
import { createCleanup } from '../support/cleanup.ts';
import { bundleCrashProgram, startCrashProcess } from '../support/crash/crashProcess.ts';
import { createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

const patience = { timeout: 900_000 };
const flags = ['--heartbeat=1s', '--checkpoint-entries=1', '--checkpoint-interval=1s'];

/** One value from a copy of a database, which leaves the log of a killed agent as it is. */
function read(cluster: CheckpointCluster, stateDir: string, sql: string): unknown {
  const copy = mkdtempSync(join(cluster.home, 'copy-'));
  for (const name of ['hedgerow.db', 'hedgerow.db-wal'])
    if (existsSync(join(stateDir, name))) copyFileSync(join(stateDir, name), join(copy, name));
  const database = new DatabaseSync(join(copy, 'hedgerow.db'));
  const [value] = Object.values(database.prepare(sql).get() ?? {});
  database.close();
  return value;
}

it('a retired node learns that it was forgotten, and joins with a new key', patience, async () => {
  const cluster = await new CheckpointCluster(cleanup).form('birch', 'cedar', 'elm');
  const alder = cluster.agent('alder');
  const { member } = cluster.agent('elm');
  await cluster.stop('elm');
  await cluster.forget(member);
  const joined = () => must(alder.tokens()).flatMap((token) => token.joined);
  expect(joined()).toHaveLength(3);
  await cluster.advance(6);
  expect(alder.members().map(({ name }) => name)).not.toContain('elm');
  expect(joined()).toHaveLength(2);
  expect(must(alder.aboutForget(member))).toMatchObject({ isGone: true, owned: [] });

  expect(alder.createToken({ member })).toMatchObject({
    error: { message: expect.stringContaining('can never join again') },
  });
  const { stateDir } = await cluster.optionsOf('elm');
  const sameKey = join(cluster.home, 'same-key');
  mkdirSync(sameKey, { mode: 0o700 });
  cpSync(join(stateDir, 'key'), join(sameKey, 'prepared-key'));
  const token = must(alder.createToken());
  expect(await joinCluster({ stateDir: sameKey, token })).toMatchObject({
    error: { message: expect.stringMatching(/cannot be admitted again.*move its state/) },
  });

  const returned = await cluster.start('elm');
  await until('it knows', () => returned.status().alarms.some(({ code }) => code === 'forgotten'));
  const wish = { pool: 'default', attachment: 'late', waitMs: 0 };
  expect((await returned.allocate(wish)).ok).toBe(false);
  await cluster.stop('elm');
  const elm = await createNode(cleanup, cluster.home, 'elm');
  await elm.json('rejoin', token);
  expect((await elm.start(...flags).untilReady()).member).not.toBe(member);
});

it("a checkpoint from unknown members needs the operator's confirmation", patience, async () => {
  const cluster = await new CheckpointCluster(cleanup).form('birch', 'cedar');
  const birch = cluster.agent('birch');
  await cluster.stop('cedar');
  for (const name of ['elm', 'fir']) await cluster.join(name);
  await cluster.untilGuarded();
  // If birch stopped during a vote, that base would need cedar for its quorum: a stated limit.
  await cluster.advance(1);
  await until('no checkpoint is due', () => {
    const { entries = 0, dueAt = 0 } = birch.status().checkpoint ?? {};
    return entries < dueAt;
  });
  await cluster.stop('birch');
  await cluster.forget(birch.member);
  await cluster.advance(2);
  await cluster.stop('alder');
  await cluster.untilAgreed();

  const elm = cluster.agent('elm');
  const cedar = await createNode(cleanup, cluster.home, 'cedar');
  const agent = cedar.start(...flags, `--peer=${elm.listening[0]}`);
  await until('it asks', async () =>
    (await agent.status()).alarms.some(({ cause }) => cause === 'unconfirmed'),
  );
  const wrong = await cedar.cli('checkpoint', 'take', '0'.repeat(64));
  expect(wrong).toMatchObject({ code: 1, stderr: expect.stringContaining('Nothing was changed') });
  // The step of docs/runbooks/checkpoint.md.
  const { id = '', generation } = elm.status().checkpoint ?? {};
  for (const _time of ['first', 'again'])
    expect(await cedar.json('checkpoint', 'take', id)).toMatchObject({ id, generation });
  expect((await cedar.cli('status')).stdout).toMatch(/checkpoint {2}generation \d+, id \w{64}/);
  await until('it is connected to the members that are new to it', async () => {
    const { peers } = await agent.status();
    return peers.filter(({ connected }) => connected).length === 2;
  });
  expect((await agent.status()).alarms.filter(({ cause }) => cause !== 'overdue')).toEqual([]);
});

it('a node survives a kill after each write while it installs checkpoints', patience, async () => {
  const cluster = await new CheckpointCluster(cleanup).form('birch', 'cedar', 'elm');
  await bundleCrashProgram(cluster.home);
  const options = await cluster.optionsOf('elm');
  const wish = { pool: 'default', attachment: 'lasting', waitMs: 60_000 };
  const { address } = must(await cluster.agent('elm').allocate(wish));
  const isCompacted = () => read(cluster, options.stateDir, 'SELECT compacted FROM checkpoint');
  let between = 0;
  // The order of writes varies, so go on until a kill has also fallen between the checkpoint and the compaction.
  for (let write = 0; write < 20 || between === 0; write++) {
    await cluster.stop('elm');
    await cluster.advance(1);
    const killAt = `after ${1 + (write % 20)}`;
    const life = startCrashProcess(
      cluster.home,
      { role: 'donor', options, token: '' },
      killAt,
      cleanup,
    );
    while (life.child.signalCode === null && life.child.exitCode === null) await cluster.advance(1);
    await life.ended;
    if (isCompacted() === 0) between += 1;
    const elm = await cluster.start('elm');
    expect(isCompacted(), killAt).not.toBe(0);
    await cluster.untilAgreed();
    must(await elm.untilReady());
    expect(must(await elm.allocate(wish)).address, killAt).toBe(address);
    const alarms = elm.status().alarms.filter(({ cause }) => cause !== 'overdue');
    expect(alarms, killAt).toEqual([]);
  }
});
