// Hosts that join with `--ephemeral`, through the commands and real agents.
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

const flags = ['--heartbeat=1s', '--reclaim-delay=3s', '--leak-collection=off'];

it('a host keeps its mark, and its death costs one line of status', async () => {
  const home = createHome(cleanup);
  const create = (name: string) => createNode(cleanup, home, name);
  const [a, b, c] = [await create('a'), await create('b'), await create('c')];
  const worker = await create('worker');
  const token = await a.init('default=10.87.0.0/22');
  const founder = a.start(...flags);
  await founder.untilReady();
  await Promise.all([b.join(token), c.join(token)]);
  const otherMark = { code: 1, stderr: expect.stringContaining('Omit --ephemeral') };
  expect(await b.cli('join', '--if-needed', '--ephemeral', token)).toMatchObject(otherMark);
  await Promise.all([b, c].map((node) => node.start(...flags).untilReady()));
  expect(await b.cli('join', '--if-needed', '--ephemeral', token)).toMatchObject(otherMark);

  expect(await worker.cli('join', '--ephemeral', token)).toMatchObject({ code: 0 });
  expect(await worker.cli('join', '--if-needed', '--ephemeral', token)).toMatchObject({ code: 0 });
  const agent = worker.start(...flags);
  await agent.untilReady();
  expect(await worker.cli('join', '--if-needed', token)).toMatchObject({ code: 0 });
  expect((await a.cli('member', 'ls')).stdout).toMatch(/worker +member, ephemeral +connected/);

  await agent.kill();
  await until('the worker is overdue', async () =>
    (await founder.status()).peers.some(
      ({ connected, lastHeardMs }) => !connected && Number(lastHeardMs) > 4_000,
    ),
  );
  for (const command of ['status', 'doctor']) {
    const { stdout } = await a.cli(command);
    const lines = stdout.split('\n').filter((line) => !/^ +skipped /.test(line));
    expect(lines.filter((line) => /\bworker\b/.test(line))).toEqual([
      expect.stringContaining('1 ephemeral host is unreachable (worker)'),
    ]);
  }
});

it('forget removes a host that never started, with a key from outside the state directory', async () => {
  const home = createHome(cleanup);
  const [a, worker] = [await createNode(cleanup, home, 'a'), await createNode(cleanup, home, 'w')];
  const token = await a.init('default=10.87.0.0/22');
  await a.start(...flags).untilReady();
  expect(await worker.cli('join', '--ephemeral', token)).toMatchObject({ code: 0 });
  const id = (await worker.cli('key')).stdout.trim();
  const keyFile = join(home, 'moved.key');
  renameSync(join(home, 'a/state/authority.key'), keyFile);

  const advice = expect.stringContaining(`hedgerow forget ${id} --authority-key FILE`);
  expect(await a.cli('forget', id, '--yes')).toMatchObject({ code: 1, stderr: advice });
  const forget = () => a.cli('forget', id, '--yes', '--authority-key', keyFile);
  const { code, stderr } = await forget();
  expect({ code, stderr }).toEqual({ code: 0, stderr: expect.stringContaining('never started') });
  expect(stderr).not.toMatch(/hold-down|24/);
  expect(JSON.parse((await a.cli('member', 'ls', '--json')).stdout)).toHaveLength(1);
  expect(await forget()).toMatchObject({ code: 0 });
});
