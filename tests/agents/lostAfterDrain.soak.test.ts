// A drained node is deleted. Before it is forgotten, two of the three others are lost, and a new node joins.

import { join } from 'node:path';
import { type AgentOptions, type DrainReport, type ForgetReport, must } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { fastTuning, joinAndStart, quickOptions } from '../support/embedded.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

/** Longer than the test, so the drained node stays a member, and a wait for heartbeats fails the test. */
const heartbeatMs = 300_000;

it('the surviving node force-forgets a stopped, drained node and a hung node with one command', {
  timeout: 240_000,
}, async () => {
  const home = createHome(cleanup);
  const optionsOf = (name: string): AgentOptions => ({
    ...quickOptions(home, name),
    tuning: { ...fastTuning, heartbeatMs, syncMs: 1_000 },
  });
  const heartbeat = `--heartbeat=${heartbeatMs / 1000}s`;
  const { cli, init, place, start } = await createNode(cleanup, home, 'survivor');
  const token = await init('default=10.62.0.0/20,block=26');
  const survivor = start(heartbeat);
  await survivor.untilReady();
  const drained = await joinAndStart(cleanup, optionsOf('drained'), token);
  const lost = await joinAndStart(cleanup, optionsOf('lost'), token);
  const cutOffNode = await createNode(cleanup, home, 'cut-off');
  await cutOffNode.join(token);
  const cutOff = cutOffNode.start(heartbeat);
  const { member: cutOffId } = await cutOff.untilReady();
  const about = (member: string) => survivor.ask<ForgetReport>(`/v1/forget?member=${member}`);
  const order = (draining: string[], deleted: string[]) =>
    survivor.ask<DrainReport>('/v1/drains', { draining, deleted });
  await until('cut-off owns space', async () => (await about(cutOffId)).owned.length > 0);

  await until('the drained node has no seat and no space', async () =>
    (await order([drained.member], [])).draining.some(({ guards, owned }) => guards + owned === 0),
  );
  await Promise.all([drained.stop(), lost.stop()]);
  await order([], [drained.member, lost.member]);
  expect(await cli('forget', 'lost', '--yes')).toMatchObject({ code: 0 });
  await until('each of the last two stores its own register', async () => {
    const { guardians } = await survivor.status();
    const { preview } = await about(cutOffId);
    return guardians.members.length === 1 && preview?.hasGuardians === false;
  });
  expect((await order([], [drained.member])).deleted).toMatchObject([{ guards: 0, owned: 0 }]);

  process.kill(cutOff.pid, 'SIGSTOP');
  const deleted = [drained.member, cutOffId];
  await order([], deleted);
  await until('the connection has timed out', async () => !(await about(cutOffId)).isConnected);
  const joining = await joinAndStart(cleanup, optionsOf('joining'), token);
  const key = join(place.stateDir, 'authority.key');
  const flags = ['--now', '--wait', '--yes', '--unsafe', '--authority-key', key];
  const { code, stderr } = await cli('forget', ...deleted, ...flags);
  expect(code, stderr).toBe(0);
  for (const member of deleted)
    expect(await about(member)).toMatchObject({ isGone: true, owned: [] });
  must(await joining.allocate({ pool: 'default', attachment: 'web', waitMs: 60_000 }));
});
