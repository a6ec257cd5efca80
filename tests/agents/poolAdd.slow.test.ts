// An authority adds pools while agents run. They also reach nodes that join later, and can be added after the founder is gone.
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { shortTimerFlags } from '../support/hostCluster.ts';
import { createHome, createNode, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

let cleanup: Cleanup;
afterEach(() => cleanup.run());

type Running = readonly [TestNode, AgentProcess];

/** Allocates an address of this pool on each node, as soon as that node knows the pool. */
async function addOnEach(nodes: readonly Running[], pool: string): Promise<readonly string[]> {
  const given = nodes.map(async ([node, agent]) => {
    await until(`${node.place.name} has heard of ${pool}`, async () => {
      return (await agent.status()).pools.some(({ name }) => name === pool);
    });
    return addressOf(await node.cni('ADD', `in-${pool}`, { pool }));
  });
  return Promise.all(given);
}

it('containers get addresses of an added pool on every node, also after the founder is forgotten', async () => {
  cleanup = createCleanup();
  const home = createHome(cleanup);
  const [alder, birch, cedar] = (await Promise.all(
    ['alder', 'birch', 'cedar'].map((name) => createNode(cleanup, home, name)),
  )) as [TestNode, TestNode, TestNode];
  const token = await alder.init('default=10.77.0.0/24,block=28');
  const key = ['--authority-key', join(alder.place.stateDir, 'authority.key')];
  const first = alder.start(...shortTimerFlags);
  await first.untilReady();
  const joined = async (node: TestNode): Promise<AgentProcess> => {
    await node.join(token);
    const agent = node.start(...shortTimerFlags);
    await agent.untilReady();
    return agent;
  };
  const second = await joined(birch);

  const words = ['pool', 'add', 'more=10.79.0.0/22,block=28,low-free=4', '--yes', ...key];
  expect(await birch.cli(...words)).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/more {2}10\.79\.0\.0\/22 .*\n.*low-free=4/),
  });
  expect(await birch.cli(...words)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('Pool more (10.79.0.0/22) already exists'),
  });
  const others: readonly Running[] = [
    [birch, second],
    [cedar, await joined(cedar)],
  ];
  const given = await addOnEach([[alder, first], ...others], 'more');
  expect(new Set(given).size).toBe(3);
  expect(given.every((address) => address.startsWith('10.79.'))).toBe(true);
  expect(await cedar.cli('pool', 'add', 'wide=10.79.0.0/16', '--yes', ...key)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('pools more (10.79.0.0/22) and wide (10.79.0.0/16) overlap'),
  });

  // A warning about a new pool needs confirmation.
  expect(await cedar.cli('pool', 'add', 'small=10.82.0.0/26,block=26', ...key)).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/single block.*\n.*--yes/),
  });

  await until('all three keep each register', async () => {
    return (await first.status()).guardians.members.length === 3;
  });
  await first.kill();
  expect(
    await cedar.cli('pool', 'add', 'next=10.80.0.0/22', '--yes', '--timeout', '1s', ...key),
  ).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/waits for alder, .* unreachable: .* "hedgerow forget alder"/),
  });
  await until('it is forgotten', async () => {
    const done = await birch.cli('forget', 'alder', '--yes', '--now', '--timeout', '5s', ...key);
    if (done.code !== 0) throw new Error(done.stderr);
    return true;
  });
  // The pending addition now completes without another command.
  expect(new Set(await addOnEach(others, 'next')).size).toBe(2);
  expect(await cedar.cli('pool', 'add', 'last=10.81.0.0/22', '--yes', ...key)).toMatchObject({
    code: 0,
  });
  expect((await second.status()).pools.map(({ name }) => name)).toEqual([
    'default',
    'more',
    'next',
    'last',
  ]);
}, 300_000);
