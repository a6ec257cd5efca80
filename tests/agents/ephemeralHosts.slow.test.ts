// Hosts that join with `--ephemeral`, through the commands and real agents.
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
