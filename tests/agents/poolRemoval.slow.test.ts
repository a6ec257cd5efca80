// An unused pool is removed on all members, and its name and addresses then serve again.
import { join } from 'node:path';
import { must, type Ranges } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { shortTimerFlags } from '../support/hostCluster.ts';
import { own, pods, useRangePeers } from '../support/rangePeers.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());
const { found, add } = useRangePeers();

const refusal = (text: string) => ({
  code: expect.toBeOneOf([1, 2]),
  stderr: expect.stringContaining(text),
});

it('the only pool of two hosts is removed once it is unused, and returns with other blocks', async () => {
  const home = createHome(cleanup);
  const [alder, birch] = [
    await createNode(cleanup, home, 'alder'),
    await createNode(cleanup, home, 'birch'),
  ];
  const token = await alder.init('default=10.77.0.0/22,block=28,cooldown=0s');
  const key = ['--authority-key', join(alder.place.stateDir, 'authority.key')];
  const pool = (...words: string[]) => alder.cli('pool', ...words, ...key);
  const remove = () => pool('rm', 'default', '--yes');
  await alder.start(...shortTimerFlags).untilReady();
  await birch.join(token);
  let agent = birch.start(...shortTimerFlags);
  await agent.untilReady();
  addressOf(await birch.cni('ADD', 'web'));

  expect(await remove()).toMatchObject(refusal('hedgerow pool disable default'));
  expect(await pool('disable', 'default')).toMatchObject({ code: 0 });
  await agent.kill();
  expect(await remove()).toMatchObject(refusal('birch owns part of it, and does not answer'));
  agent = birch.start(...shortTimerFlags);
  await until('the refusal names the container', async () =>
    (await remove()).stderr.includes('birch still uses 1 address'),
  );
  await birch.cni('DEL', 'web');
  await until('the pool is removed', async () => (await remove()).code === 0);
  await until('birch has no pool', async () => (await agent.status()).pools.length === 0);
  expect(await remove()).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('removed already'),
  });
  for (const command of [['status'], ['pool', 'ls']])
    expect((await alder.cli(...command)).stderr).toBe('');

  await agent.kill();
  expect(await pool('add', 'default=10.77.0.0/23', '--yes')).toMatchObject(refusal('another name'));
  expect(await pool('add', 'default=10.77.0.0/22,block=24,subnet=block', '--yes')).toMatchObject({
    code: 0,
  });
  birch.start(...shortTimerFlags);
  const subnets = new Set<string>();
  for (const node of [alder, birch]) {
    const address = await until('the new pool allocates', async () =>
      addressOf(await node.cni('ADD', 'next')),
    );
    subnets.add(address.split('.', 3).join('.'));
  }
  expect(subnets.size).toBe(2);

  // A cooldown delays the removal, which is shown until it is cancelled.
  await pool('add', 'slow=10.78.0.0/24,cooldown=1h', '--yes');
  await until('the pool allocates', async () =>
    addressOf(await alder.cni('ADD', 'brief', { pool: 'slow' })),
  );
  await alder.cni('DEL', 'brief', { pool: 'slow' });
  await pool('disable', 'slow');
  expect(await pool('rm', 'slow', '--yes', '--timeout', '1s')).toMatchObject(refusal('cooldown'));
  expect((await alder.cli('pool', 'ls')).stdout).toContain('being removed');
  expect(await pool('enable', 'slow')).toMatchObject({ code: 0 });
  expect((await alder.cli('pool', 'ls')).stdout).not.toContain('being removed');
});

const poolNames = ({ agent }: Ranges) => agent.pools().map(({ name }) => name);

it('peers remove their founding pool, and an outdated `pools` does not bring it back', async () => {
  const a = await found(pods);
  const b = await add('b', a);
  must(await a.setPool('next=10.246.0.0/22,block=24'));
  must(await a.setPool(`${pods},disabled=true`));
  for (const cidr of own(a)) must(await a.returnRange(cidr));
  expect(await a.removePool('pods')).toMatchObject({
    error: {
      code: 'cannot-remove',
      message: expect.stringContaining(`b has the range ${own(b)[0]}`),
    },
  });
  for (const cidr of own(b)) must(await b.returnRange(cidr));
  must(await b.removePool('pods'));
  must(await b.removePool('pods'));

  // A second removal, with another definition, must not hide the first.
  must(await a.setPool(pods.replace('block=24', 'block=25')));
  must(await a.setPool(`${pods.replace('block=24', 'block=25')},disabled=true`));
  must(await a.removePool('pods'));

  const late = await add('late', a, { pools: [pods] });
  expect(poolNames(late)).toEqual(['next']);
  expect(own(late)).toEqual([expect.stringMatching(/^10\.246\./)]);
  must(await late.setPool('other=10.244.0.0/17,block=25'));
  const [range] = must(await late.requestRange({ pools: ['other'] }));
  expect(range?.cidr).toMatch(/^10\.244\..*\/25$/);
});
