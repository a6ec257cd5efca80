// One of two hosts is dead. Every screen gives the same command, and the agent accepts it.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { createHome, createNode } from '../support/testNode.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

it('after a lost quorum, status, doctor and the plugin advise the same command, and it makes the node ready', {
  timeout: 300_000,
}, async () => {
  const home = createHome(cleanup);
  const alder = await createNode(cleanup, home, 'alder');
  const birch = await createNode(cleanup, home, 'birch');
  await alder.init('default=10.84.0.0/24,block=28');
  const first = alder.start();
  await first.untilReady();
  await birch.join((await alder.cli('token', 'create')).stdout.trim());
  const second = birch.start();
  await second.untilReady();
  await second.stop();
  await first.stop();
  const survivor = alder.start();

  const command = 'hedgerow forget birch --unsafe';
  const commandsIn = (text: string) => [
    ...new Set(text.match(/hedgerow (forget birch|confirm-disk)( --[\w-]+)*/g)),
  ];
  const screens = {
    json: async () => JSON.stringify(await survivor.status()),
    plugin: async () => readFileSync(join(alder.place.runDir, 'agent.json'), 'utf8'),
    status: async () => (await alder.cli('status')).stdout,
    doctor: async () => (await alder.cli('doctor')).stdout,
  };
  for (const [name, read] of Object.entries(screens))
    await expect.poll(async () => commandsIn(await read()), { message: name }).toEqual([command]);
  await alder.json(...command.split(' ').slice(1), '--yes');
  await survivor.untilReady();
});

it('a non-operator whose free space is in hold-down advises `forget --now --authority-key`, which frees it', {
  timeout: 300_000,
}, async () => {
  const home = createHome(cleanup);
  const alder = await createNode(cleanup, home, 'alder');
  const birch = await createNode(cleanup, home, 'birch');
  await alder.init('default=10.84.0.0/27,block=29');
  const founder = alder.start('--heartbeat=1s');
  await founder.untilReady();
  await birch.join((await alder.cli('token', 'create')).stdout.trim());
  const survivor = birch.start('--heartbeat=1s');
  await survivor.untilReady();
  expect(await birch.cni('ADD', 'first')).toMatchObject({ ok: true });
  await founder.stop();
  const key = ['--authority-key', join(alder.place.stateDir, 'authority.key'), '--yes'];
  await birch.json('forget', 'alder', '--unsafe', '--wait', ...key);

  let started = 0;
  const add = async () =>
    JSON.stringify((await birch.cni('ADD', `c${started++}`, { waitMs: 500 })).answer);
  const advice = '`hedgerow forget alder --now --authority-key FILE`';
  await expect.poll(add).toContain(advice);
  const { stdout } = await birch.cli('status');
  expect(stdout).toContain(advice);
  expect(stdout).toContain('Containers cannot start in pool default');

  await birch.json('forget', 'alder', '--now', ...key);
  await expect.poll(add).toContain('"ips"');
});
