// Addresses that are live on a host without a claim, and hosts that cannot be inspected. Agents have only the rights that they ship with.

import { globSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { contains, prefixOf } from '@hedgerow/core/address';
import { afterEach, describe, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { copyState } from '../support/hostCluster.ts';
import { requires } from '../support/requires.ts';
import { hedgerow, hedgerowIpam } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { createShippedHosts, type ShippedHost } from './shippedHosts.ts';
import { sandboxPrograms } from './shippedSandbox.ts';

const blocked = requires({
  root: true,
  netns: true,
  binaries: ['ip', 'nsenter', ...sandboxPrograms, hedgerowIpam],
});
const pool = 'default=10.93.0.0/26,block=29,cooldown=0s,low-free=1';
type Two = readonly [ShippedHost, ShippedHost];

/** An agent may reuse a reading of the kernel that is this old. */
const untilReadingExpires = (): Promise<void> => sleep(1_000);

/** A namespace in a directory that root cannot enter without CAP_DAC_OVERRIDE. */
function blind({ host: { scratch } }: ShippedHost): string {
  return `install -d -m 700 -o 1000 ${scratch}/closed; cd ${scratch}/closed; touch ns; unshare --net=ns true`;
}

function remove({ node }: ShippedHost, pattern: string): void {
  const paths = globSync(`${node.place.runDir}/${pattern}`);
  expect(paths).not.toEqual([]);
  for (const path of paths) rmSync(path, { recursive: true });
}

async function useOf({ agent }: ShippedHost, address: string): Promise<string | undefined> {
  const holdings = (await agent.status()).pools.flatMap((each) => each.holdings);
  return holdings.find(({ prefix }) => contains(prefixOf(prefix), prefixOf(`${address}/32`)))?.use;
}

const scan = ({ agent }: ShippedHost): Promise<unknown> => agent.ask('/v1/gc', {});

describe.skipIf(blocked)('an agent with the privileges that it ships with', () => {
  let cleanup = createCleanup();
  afterEach(async () => {
    await cleanup.run();
    cleanup = createCleanup();
  });
  const hosts = async (...args: [readonly ('unit' | 'pod')[], ...string[]]): Promise<Two> =>
    (await createShippedHosts(cleanup, ...args)) as Two;

  test.each(['unit', 'pod'] as const)(
    'in its %s sandbox, holds live addresses that it finds when a block opens, until they are gone',
    async (sandbox) => {
      const [a] = await hosts([sandbox], pool, 'six=fd00:93::/122,block=125,low-free=1');
      await a.container('web', '10.93.0.50', 'fd00:93::32');
      // Both sandboxes hide this directory.
      const hidden = `${a.host.scratch}/ns`;
      await a.container('elsewhere', '10.93.0.58');
      await a.sh(
        `touch ${hidden}; mount --bind /run/netns/elsewhere ${hidden}; ip netns del elsewhere`,
      );
      await untilReadingExpires();
      const given = [...(await a.fill()), ...(await a.fill('six'))];
      expect(given).toEqual(expect.arrayContaining(['10.93.0.51', '10.93.0.59', 'fd00:93::33']));
      expect(given.filter((each) => /\.5[08]$|:32$/.test(each))).toEqual([]);
      expect(await a.waits('held')).toContain(
        '10.93.0.50 (in the network namespace /run/netns/web)',
      );
      expect(await a.waits('blind')).toBe('');
      await a.sh(`ip netns del web; umount ${hidden}`);
      await until('the addresses are released', async () => (await a.waits('held')) === '');
      expect((await a.fill()).toSorted()).toEqual(['10.93.0.50', '10.93.0.58']);
    },
  );

  test('holds live addresses whose claims were deleted, and keeps holding them while it is blind', async () => {
    const [a] = await hosts(['unit'], pool);
    for (const address of ['10.93.0.3', '10.93.0.4'])
      expect((await a.request(address)).ok).toBe(true);
    await a.container('web', '10.93.0.3', '10.93.0.4');
    await scan(a);
    expect(await a.waits('held')).toBe('');
    remove(a, '**/blocks/*/10.93.0.3');
    remove(a, '*/attachments/pods');
    await scan(a);
    expect(await a.waits('held')).toMatch(/10\.93\.0\.3 .*10\.93\.0\.4 /);
    await a.agent.kill();
    await a.sh(`${blind(a)}; mount --bind /run/netns/web ns; ip netns del web`);
    await a.start();
    expect(await a.waits('blind')).toContain('/closed/ns');
    expect((await a.fill()).filter((each) => /\.[34]$/.test(each))).toEqual([]);
    await expect(a.agent.ask('/v1/address/release', { address: '10.93.0.3' })).rejects.toThrow(
      /force/,
    );
    await a.agent.ask('/v1/address/release', { address: '10.93.0.3', force: true });
    expect(await a.fill()).toEqual(['10.93.0.3']);
  });

  test("holds its containers' addresses after a rollback with a wipe, and as a new member", async () => {
    const [a] = await hosts(['unit'], pool);
    const { stateDir } = a.node.place;
    await a.agent.kill();
    await copyState(stateDir, `${stateDir}.old`);
    await a.start();
    expect((await a.request('10.93.0.50')).ok).toBe(true);
    await a.container('web', '10.93.0.50');
    await a.agent.kill();
    remove(a, '*');
    rmSync(stateDir, { recursive: true });
    await copyState(`${stateDir}.old`, stateDir);
    await a.start('--alone');
    expect((await a.request('10.93.0.51')).ok).toBe(true);
    expect((await a.request('10.93.0.50')).answer).toMatchObject({ code: 103 });

    await a.container('db', '10.93.0.42');
    await a.agent.kill();
    rmSync(stateDir, { recursive: true });
    await a.node.init(pool);
    await a.start();
    await scan(a);
    await until(
      'no guardian could reclaim it',
      async () => (await useOf(a, '10.93.0.42')) === 'committed',
    );
    expect((await a.request('10.93.0.42', 0)).ok).toBe(false);
  });

  test('transfers no block with a held address, neither by a grant nor when it leaves', async () => {
    const [a, b] = await hosts(['unit', 'pod'], pool);
    await until('both own space', async () => (await b.agent.status()).pools[0]?.free.committed);
    const all = Array.from({ length: 8 }, (_, at) => `10.93.0.${8 * at + 3}`);
    const uses = await Promise.all(all.map((address) => useOf(a, address)));
    const [stray = '', lost = ''] = all.filter((_, at) => uses[at] === 'reserve');
    expect((await a.request(lost)).ok).toBe(true);
    await a.container('stray', stray);
    await a.container('lost', lost);
    await untilReadingExpires();
    expect((await b.request(stray, 1_000)).ok).toBe(false);
    await until('it is held', async () => (await a.waits('held')).includes(stray));
    await a.sh('ip netns del stray');
    await until('it is released', async () => (await a.waits('held')) === '');

    await a.agent.ask('/v1/leave', {});
    await until(
      'one block is left',
      async () =>
        (await a.agent.status()).pools[0]?.holdings.filter(({ use }) => use === 'committed')
          .length === 1,
    );
    await untilReadingExpires();
    remove(a, `**/draining/*/${lost}`);
    await until('the rest is handed on', () => useOf(b, stray));
    expect(await a.waits('held')).toContain(lost);
    expect(await useOf(b, lost)).toBeUndefined();
    await a.sh('ip netns del lost');
    expect(await a.agent.ended).toBe(0);
  });

  test('keeps the addresses of its containers from a pool that was added while it was stopped', async () => {
    const [a, b] = await hosts(['unit', 'pod'], pool);
    await b.agent.stop();
    await b.container('old', '10.95.0.5', '10.95.0.6');
    await a.node.json('pool', 'add', 'lan=10.95.0.0/28,block=28,cooldown=0s', '--yes');
    await b.start();
    const isWithheld = async (address: string): Promise<boolean> =>
      (await a.node.cli('addr', 'show', address)).stdout.includes('has no allocation');
    await until('the owner withholds them', () => isWithheld('10.95.0.6'));
    const given = await a.fill('lan');
    expect(given).toContain('10.95.0.7');
    expect(given.filter((each) => /\.[56]$/.test(each))).toEqual([]);

    await b.agent.ask('/v1/address/release', { address: '10.95.0.5', force: true });
    await until('the operator has released one', async () => !(await isWithheld('10.95.0.5')));
    expect(await isWithheld('10.95.0.6')).toBe(true);
    await b.sh('ip netns del old');
    await until('the other is released', async () => !(await isWithheld('10.95.0.6')));
  });

  test('creates, adds and grows no pool over the address of a container on any host', async () => {
    const [a, b] = await hosts(['unit', 'pod'], pool, 'small=10.94.0.0/24');
    await until('they are connected', async () => (await a.agent.status()).peers[0]?.connected);
    await b.container('old', '10.94.1.5', '10.95.0.5', '10.96.0.5', '10.97.1.5', 'fd00:95::5');
    const run = (line: string) => a.node.cli('pool', ...line.split(' '), '--yes');
    const refusal = (text: string) => ({ code: 1, stderr: expect.stringContaining(text) });

    const refused = await run('add lan=10.95.0.0/24');
    expect(refused).toMatchObject(refusal('10.95.0.5 (/run/netns/old on n2)'));
    const [, exclusion] = /Append "(.+?)"/.exec(refused.stderr) ?? [];
    expect(await run(`add lan=10.95.0.0/24${exclusion}`)).toMatchObject({ code: 0 });
    expect(await run('add six=fd00:95::/112')).toMatchObject(refusal('fd00:95::5'));
    expect(await run('add old=10.96.0.0/24 --migrating')).toMatchObject({ code: 0 });

    expect(await run('grow small 10.94.0.0/23')).toMatchObject(refusal('pool disable small'));
    await a.node.json('pool', 'disable', 'small');
    expect(await run('grow small 10.94.0.0/23')).toMatchObject({ code: 0 });
    expect(await run('add names=10.97.0.0/24,durable=only')).toMatchObject({ code: 0 });
    expect(await run('grow names 10.97.0.0/23')).toMatchObject({ code: 0 });

    const init = (name: string, words: string) => {
      const directories = `--state ${b.host.scratch}/${name} --run ${b.host.scratch}/run-${name}`;
      return b.sh(`${hedgerow} init ${directories} --pool ${words}`);
    };
    await expect(init('one', 'new=10.95.0.0/24')).rejects.toThrow('10.95.0.5 (/run/netns/old)');
    await init('one', `new=10.95.0.0/24${exclusion}`);
    await init('two', 'new=10.95.0.0/24 --migrating');
  });

  test('refuses to end a migration while a member is blind, is unreachable or has a container that was not imported', async () => {
    const [a, b] = await hosts(['unit', 'pod'], pool, '--migrating');
    const step = { pool: 'default', step: 'imported' };
    const end = (): Promise<unknown> => a.agent.ask('/v1/migrations', { ...step, step: 'end' });
    const untilEndSays = (text: RegExp): Promise<unknown> =>
      until(`the end is refused with ${text}`, () =>
        end().then(
          () => 'ended',
          (error) => text.test(error.message),
        ),
      ).then((outcome) => expect(outcome).toBe(true));
    await until('n2 knows of the migration', () => b.agent.ask('/v1/migrations', step));
    await a.agent.ask('/v1/migrations', step);
    await b.sh(blind(b));
    await untilEndSays(/"blind".* on n2 \(.*\/closed\/ns/);
    expect((await b.node.cli('doctor')).stdout).toContain('cannot inspect all its containers');

    await b.container('late', '10.93.0.5');
    await expect(end()).rejects.toThrow(/may still run on n2/);
    await until('n2 imports again', () => b.agent.ask('/v1/migrations', step));
    await untilEndSays(/"blind"/);
    await b.agent.stop();
    await expect(end()).rejects.toThrow(/n2 \(it does not answer/);
    expect(await a.node.cli('migration', 'end', '--force')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('--ignore-blind'),
    });
    expect(await a.node.json('migration', 'end', '--ignore-blind')).toMatchObject({
      state: 'ended',
      fenced: ['10.93.0.5/32'],
    });
  });
});
