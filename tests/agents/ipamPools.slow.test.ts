// A program changes the pools of its replicas, and monitors them.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { refuse } from '@hedgerow/core';
import { type Ipam, type IpamOptions, must, openIpam } from '@hedgerow/node-agent';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import * as changing from '../../packages/node-agent/src/library/setPool.ts';
import { createCleanup } from '../support/cleanup.ts';
import { freePort } from '../support/freePort.ts';
import { requires } from '../support/requires.ts';
import { fillDisk, mountSmallDisk } from '../support/smallDisk.ts';
import { createHome } from '../support/testNode.ts';

const cleanup = createCleanup();
let home = '';
beforeEach(() => {
  home = createHome(cleanup);
});
afterEach(() => {
  return cleanup.run();
});

async function open(name: string, options: Partial<IpamOptions>): Promise<Ipam> {
  const listen = ['/ip4/127.0.0.1/tcp/0'];
  const ipam = must(await openIpam({ stateDir: join(home, name), name, listen, ...options }));
  cleanup.add(name, ipam.close);
  return ipam;
}

const found = (...pools: string[]) => open('a', { create: true, pools });
const refused = (code: string) => ({ ok: false, error: { code } });
const poolsOf = async (ipam: Ipam, name: string) =>
  must(await ipam.allocate(name)).map(({ pool }) => pool);

async function monitored(...pools: string[]) {
  const http = `127.0.0.1:${await freePort()}`;
  const ipam = await open('a', { create: true, pools, http });
  return { ipam, get: async (path: string) => (await fetch(`http://${http}${path}`)).text() };
}

it('setPool() grows and adds pools from any replica, also from two at once', async () => {
  const a = await found('vpn=10.218.0.0/30');
  const b = await open('b', { join: must(await a.invite()) });
  must(await b.allocate('first'));
  expect(await b.allocate('second')).toMatchObject(refused('no-space'));
  must(await b.setPool('vpn=10.218.0.0/24'));
  (await Promise.all([a, b].map((each) => each.setPool('six=fd00:8::/64')))).map(must);
  expect(await poolsOf(b, 'second')).toEqual(['vpn', 'six']);
  must(await a.setPool('vpn=10.218.0.0/30'));
  expect(a.agent.pools()[0]?.prefix).toBe('10.218.0.0/24');

  await a.close();
  const waiting = b.setPool('vpn=10.218.0.0/23');
  await b.close();
  expect(await waiting).toMatchObject(refused('unconfirmed'));
});

it('a rolling edit of `pools` applies only what has changed, and an unchanged option needs no other replica', async () => {
  const before = { pools: ['vpn=10.218.0.0/24,exclude=10.218.0.2,exclude=10.218.0.4'] };
  const after = {
    pools: ['vpn=10.218.0.0/23,exclude=10.218.0.3,exclude=10.218.0.4', 'six=fd00:8::/64'],
  };
  let a = await open('a', { ...before, create: true });
  let b = await open('b', { ...before, join: must(await a.invite()) });
  must(await a.setPool('vpn=10.218.0.0/24,exclude+=10.218.0.5'));
  await b.close();
  b = await open('b', { ...after, peers: a.agent.listening });
  await a.close();
  a = await open('a', { ...before, peers: b.agent.listening });
  const addressOf = async (name: string) => must(await a.allocate(name))[0].cidr;
  await expect.poll(() => a.agent.pools()).toHaveLength(2);
  expect([await addressOf('x'), await addressOf('y')]).toEqual(['10.218.0.2/23', '10.218.0.6/23']);
  await Promise.all([a.close(), b.close()]);
  for (const name of 'ab') await (await open(name, after)).close();
});

it('openIpam refuses an edit of `pools` that it cannot apply, and unsets a setting only on request', async () => {
  const [vpn, six] = ['vpn=10.218.0.0/24,exclude=10.218.0.2', 'six=fd00:8::/64'];
  await (await found(vpn, six)).close();
  for (const [pools, advice] of [
    [['vpn=10.218.0.0/24', six], 'exclude=default'],
    [['vpn=10.218.0.0/25,exclude=10.218.0.2', six], 'can only grow'],
    [['vpn=10.218.0.0/23,exclude=10.218.1.2', six], 'another name'],
    [[vpn], 'disabled=true'],
  ] as const)
    expect(await openIpam({ stateDir: join(home, 'a'), listen: [], pools })).toMatchObject({
      error: { code: 'bad-pool', message: expect.stringContaining(advice) },
    });
  const a = await open('a', {
    pools: ['vpn=10.218.0.0/24,exclude=default', `${six},disabled=true`],
  });
  const requested = ['10.218.0.2'];
  expect(must(await a.allocate('laptop', { requested }))).toMatchObject([{ pool: 'vpn' }]);
});

it('a rollback of `pools` keeps the added space, and restores the earlier settings', async () => {
  const before = ['vpn=10.218.0.0/24,exclude=10.218.0.2'];
  const after = ['vpn=10.218.0.0/23,exclude=10.218.0.3', 'six=fd00:8::/64'];
  await (await found(...before)).close();
  await (await open('a', { pools: after })).close();
  const a = await open('a', { pools: before });
  const laptop = must(await a.allocate('laptop'));
  expect(laptop).toMatchObject([{ cidr: '10.218.0.3/23' }, { pool: 'six' }]);
});

it('a refused edit of `pools` applies none of its parts', async () => {
  const [vpn, six] = ['vpn=10.218.0.0/24', 'six=fd00:8::/112'];
  const first = await found(vpn);
  must(await first.allocate('laptop'));
  const before = first.agent.pools();
  await first.close();
  for (const [pools, cause] of [
    [[vpn, six, 'bad=10.218.0.0/25'], 'overlap'],
    [[vpn, six, 'bad=fd00:8::/120'], 'overlap'],
    [[six, 'vpn=10.218.0.0/23', 'more=10.218.1.0/24'], 'overlap'],
    [[six, `${vpn},gateway=10.218.0.2`], '"laptop" holds it'],
  ] as const)
    expect(await openIpam({ stateDir: join(home, 'a'), listen: [], pools })).toMatchObject({
      error: { message: expect.stringContaining(cause) },
    });
  expect((await open('a', { pools: [vpn] })).agent.pools()).toEqual(before);
});

it('an edit of `pools` that fails halfway names the part that stays in effect', async () => {
  const [vpn, six] = ['vpn=10.218.0.0/24', 'six=fd00:8::/112'];
  await (await found(vpn)).close();
  const { setPool } = changing;
  const spy = vi
    .spyOn(changing, 'setPool')
    .mockImplementationOnce(setPool)
    .mockResolvedValueOnce(refuse('aborted', 'The call was aborted. Nothing was changed.'));
  const pools = [vpn, six, 'more=10.219.0.0/24'];
  const opened = await openIpam({ stateDir: join(home, 'a'), listen: [], pools });
  spy.mockRestore();
  const message = opened.ok ? '' : opened.error.message;
  expect(message).toContain(`has applied "${six}"`);
  expect(message).not.toContain('Nothing was changed');
  expect((await open('a', { pools })).agent.pools()).toHaveLength(3);
});

it('setPool() refuses an invalid or inapplicable definition, and changes nothing', async () => {
  const a = await found('vpn=10.218.0.0/24');
  const before = a.agent.pools();
  for (const spec of [
    'vpn',
    undefined as never,
    'vpn=10.218.0.0/25',
    'vpn=fd00::/64',
    'more=10.218.0.0/23',
    'vpn=10.218.0.0/24,gatway=none',
    'vpn=10.218.0.0/23,exclude=10.218.1.7',
  ])
    expect(await a.setPool(spec), spec).toMatchObject(refused('bad-pool'));
  expect(a.agent.pools()).toEqual(before);
});

it('setPool() refuses a gateway address that a name holds, on any replica', async () => {
  const a = await found('vpn=10.218.0.0/24,gateway=10.218.0.9');
  const b = await open('b', { join: must(await a.invite()) });
  must(await a.allocate('laptop', { requested: ['10.218.0.1'] }));
  const move = (gateway: string) =>
    b.setPool(`vpn=10.218.0.0/24,gateway=${gateway},exclude+=10.218.0.9`);
  for (const gateway of ['10.218.0.1', 'default'])
    expect(await move(gateway)).toMatchObject(refused('taken'));
  expect(b.agent.pools()[0]?.gateway).toBe('10.218.0.9');
  must(await a.release('laptop'));
  must(await move('10.218.0.1'));
  expect(b.agent.pools()[0]?.gateway).toBe('10.218.0.1');
});

it('setPool() accepts the form FIRST-LAST/LENGTH as a range', async () => {
  const a = await found('vpn=10.218.0.0/24');
  must(await a.setPool('vpn=10.218.0.100-10.218.0.200/24'));
  expect(must(await a.allocate('laptop'))[0].address).toBe('10.218.0.100');
});

it("allocate() skips disabled pools by default, but still returns a name's addresses in them", async () => {
  const a = await found('old=10.218.0.0/24');
  must(await a.allocate('early'));
  must(await a.setPool('old=10.218.0.0/24,disabled=true'));
  expect(await a.allocate('late')).toMatchObject(refused('no-space'));
  must(await a.setPool('new=10.219.0.0/24'));
  must(await a.setPool('spare=10.220.0.0/24,disabled=true'));
  expect(await poolsOf(a, 'late')).toEqual(['new']);
  expect(await poolsOf(a, 'early')).toEqual(['old']);
  for (const options of [{ pools: ['old', 'new'] }, { requested: ['10.218.0.9'] }])
    expect(await a.allocate('other', options)).toMatchObject(refused('no-space'));
  expect(must(await a.release('early'))).toHaveLength(1);
  must(await a.setPool('old=10.218.0.0/24,disabled=false'));
  expect(await poolsOf(a, 'late')).toEqual(['new']);
});

it('allocate() uses an added pool only as a fallback for its family, and returns every address of a name', async () => {
  const a = await found('vpn=10.218.0.0/30', 'admin=10.217.0.0/24');
  must(await a.setPool('more=10.219.0.0/24'));
  for (const _ of ['first', 'repeated']) {
    expect(await poolsOf(a, 'laptop')).toEqual(['vpn', 'admin']);
    expect(await poolsOf(a, 'phone')).toEqual(['more', 'admin']);
  }
  must(await a.allocate('laptop', { pools: ['more'] }));
  expect(await poolsOf(a, 'laptop')).toEqual(['vpn', 'admin', 'more']);
  const requested = must(await a.release('laptop')).map(({ address }) => address);
  expect(must(await a.allocate('laptop', { requested, adopt: true }))).toHaveLength(3);

  const backup = must(await a.export());
  const restored = await open('b', { create: true, pools: JSON.parse(backup)[0].poolDefinitions });
  must(await restored.import(backup, { adopt: true, complete: true }));
  expect(await poolsOf(restored, 'tablet')).toEqual(['more', 'admin']);
});

it("the totals and metrics report a huge pool's capacity as 65,536, the maximum number of names", async () => {
  const { ipam, get } = await monitored('six=fd00:8::/64');
  must(await ipam.allocate('laptop'));
  expect(must(await ipam.agent.poolTotals())).toMatchObject([{ inUse: '1', free: '65535' }]);
  const metrics = await get('/metrics');
  expect(metrics).toContain('hedgerow_pool_capacity_addresses{pool="six"} 65536\n');
  expect(metrics).toContain('hedgerow_pool_addresses{pool="six",use="free"} 65535\n');
});

it('/readyz reports a replica without a quorum as not ready', async () => {
  const { ipam, get } = await monitored('vpn=10.218.0.0/24');
  const b = await open('b', { join: must(await ipam.invite()) });
  await expect.poll(() => get('/readyz')).toBe('ready\n');
  await b.close();
  await expect.poll(() => get('/readyz')).toBe('names: no-quorum\n');
});

it.skipIf(requires({ root: true }))('a full disk fails allocate() with `storage`', async () => {
  await mountSmallDisk(cleanup, home, '8m');
  const { ipam, get } = await monitored('vpn=10.218.0.0/24');
  const early = must(await ipam.allocate('early'));
  const ballast = fillDisk(home);
  await expect.poll(() => ipam.allocate('late', { waitMs: 500 })).toMatchObject(refused('storage'));
  expect(await get('/readyz')).toBe('names: storage\n');
  expect(must(await ipam.list({ allowStale: true })).allocations[0]).toMatchObject(early[0]);
  rmSync(ballast);
  must(await ipam.allocate('late'));
  expect(await get('/readyz')).toBe('ready\n');
});
