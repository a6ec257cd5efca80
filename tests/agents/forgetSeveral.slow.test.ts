// `hedgerow forget` for several hosts that are lost together.

import { join } from 'node:path';
import { type DrainReport, type ForgetReport, must } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { joinAndStart, quickOptions } from '../support/embedded.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

// Two drained nodes each keep a container, as of a DaemonSet, and are deleted. One command forgets both.
it('forget takes several members, and changes nothing unless it accepts all', async () => {
  const home = createHome(cleanup);
  const { cli, init, start } = await createNode(cleanup, home, 'alder');
  const token = await init('default=10.62.0.0/20,block=26');
  const alder = start('--heartbeat=1s');
  await alder.untilReady();
  const birch = await joinAndStart(cleanup, quickOptions(home, 'birch'), token);
  const cedar = await joinAndStart(cleanup, quickOptions(home, 'cedar'), token);
  for (const agent of [birch, cedar])
    must(await agent.allocate({ pool: 'default', attachment: 'daemon', waitMs: 60_000 }));
  const members = [birch.member, cedar.member];
  const order = (draining: readonly string[], deleted: readonly string[]) =>
    alder.ask<DrainReport>('/v1/drains', { draining, deleted });
  await until('each has one block and no seat', async () =>
    (await order(members, [])).draining.every(({ guards, owned }) => guards === 0 && owned === 64),
  );
  expect((await cli('status')).stdout).toMatch(/\ndrains\n.* draining +still owns 64 addresses\n/);

  const flags = ['--now', '--wait', '--yes', '--json'];
  await birch.stop();
  expect(await cli('forget', 'birch', 'nobody', ...flags)).toMatchObject({ code: 2 });
  await cedar.stop();
  expect((await order([], members)).deleted).toMatchObject([{ owned: 64 }, { owned: 64 }]);
  const { code, stdout, stderr } = await cli('forget', 'birch', 'cedar', ...flags);
  expect(code, stderr).toBe(0);
  expect((JSON.parse(stdout) as ForgetReport[]).map(({ member }) => member)).toEqual(members);
  await until('neither is a member', async () => (await order([], members)).deleted.length === 0);
});

it('forget --now names the other host of a force-forget, and the hold-down ends with the command that it prints', async () => {
  const home = createHome(cleanup);
  const { cli, json, init, start, place } = await createNode(cleanup, home, 'alder');
  const token = await init('default=10.62.0.0/20,block=26');
  await start('--heartbeat=1s').untilReady();
  const birch = await joinAndStart(cleanup, quickOptions(home, 'birch'), token);
  const cedar = await joinAndStart(cleanup, quickOptions(home, 'cedar'), token);
  for (const agent of [birch, cedar])
    must(await agent.allocate({ pool: 'default', attachment: 'web', waitMs: 60_000 }));
  await Promise.all([birch.stop(), cedar.stop()]);
  const key = ['--authority-key', join(place.stateDir, 'authority.key')];
  await json('forget', 'birch', 'cedar', '--unsafe', '--wait', '--yes', ...key);
  const status = async () => (await cli('status')).stdout;

  expect((await cli('forget', 'birch', '--now', '--yes')).stdout).toMatch(
    /only its pinned blocks .* together with cedar.*\n.*: hedgerow forget cedar --now\n/,
  );
  await expect.poll(status).toContain('reuse them now with: hedgerow forget cedar --now\n');
  expect((await cli('forget', 'cedar', '--now', '--yes')).stdout).toContain(
    'its addresses can be reused',
  );
  await expect.poll(status).not.toContain('reuse them now');
});
