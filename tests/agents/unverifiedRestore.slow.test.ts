// A restore that no other member can vouch for chooses no address or range until its user confirms it.
import { type Ipam, type IpamOptions, must, openIpam } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { createNodes, formCluster, startReady } from '../support/processCluster.ts';
import { backUp, own, patiently, pods, refused, useRangePeers } from '../support/rangePeers.ts';
import { until } from '../support/until.ts';

const { dirOf, open, tryOpen, found, add } = useRangePeers();
const cleanup = createCleanup();
afterEach(() => cleanup.run());

async function openReplica(name: string, more: Partial<IpamOptions> = {}): Promise<Ipam> {
  const pools = ['vpn=10.8.0.0/24'];
  const ipam = must(await openIpam({ stateDir: dirOf(name), pools, listen: [], ...more }));
  cleanup.add(name, ipam.close);
  return ipam;
}

const unverified = (advice: string) => ({
  error: { code: 'unverified', message: expect.stringContaining(advice) },
});

it.each(['files', 'export'])(
  'a lone replica that is restored from its %s chooses no address until an import is complete',
  async (source) => {
    const lost = await openReplica('a', { create: true });
    const [{ address: old }] = must(await lost.allocate('old'));
    const [restoreFiles, file] = [backUp.copy(dirOf('a')), must(await lost.export())];
    const [{ address: used }] = must(await lost.allocate('laptop'));
    await lost.close();
    const name = source === 'files' ? 'a' : 'new';
    restoreFiles();
    const first = await openReplica(name, { create: true });
    if (source === 'export') must(await first.import(file));
    expect(await first.allocate('phone')).toMatchObject(
      unverified('complete: true }). `data` is JSON or CSV text'),
    );
    await first.close();

    const second = await openReplica(name);
    expect(must(await second.import(file))).toMatchObject({ unverified: true });
    expect(await second.allocate('phone')).toMatchObject(refused('unverified'));
    expect(must(await second.allocate('old'))).toMatchObject([{ address: old }]);
    must(await second.allocate('laptop', { requested: [used] }));
    must(await second.import('[]', { complete: true }));
    await second.close();
    const [phone] = must(await (await openReplica(name)).allocate('phone'));
    expect([old, used]).not.toContain(phone.address);
  },
);

it('a replica keeps allocating after the import of its own export, or of a list of devices', async () => {
  const ipam = await openReplica('a', { create: true });
  must(await ipam.import('name,address\nprinter,10.8.0.200\n'));
  const file = must(await ipam.export());
  must(await ipam.release('printer'));
  expect(must(await ipam.import(file))).toEqual({ added: 1, unchanged: 0 });
  must(await ipam.allocate('laptop'));
});

it('a restored peer gets ranges once another vouches for it, but addresses only after confirmRestore()', async () => {
  const b = await add('b', await found(pods, 'six=fd00::/56,block=64'));
  const old = must(await b.allocate('old'));
  const restore = backUp.copy(dirOf('b'));
  const [{ address = '' } = {}] = must(await b.allocate('laptop'));
  await b.close();
  restore();
  const first = await open('b');
  must(await first.requestRange(patiently));
  await first.close();

  const second = await open('b');
  expect(await second.allocate('phone')).toMatchObject(unverified('confirmRestore()'));
  expect(must(await second.allocate('old'))).toEqual(old);
  expect(must(await second.allocate('laptop', { address }))).toMatchObject([{ address }]);
  must(await second.confirmRestore());
  await second.close();
  expect(must(await (await open('b')).allocate('phone'))[0]?.address).not.toBe(address);
});

it('a restored peer that knows no other keeps its ranges, but chooses none and admits no peer until confirmRestore()', async () => {
  const a = await found(pods);
  const ranges = own(a);
  const restore = backUp.copy(dirOf('a'));
  const [{ cidr = '' } = {}] = must(await a.requestRange(patiently));
  await a.close();
  restore();
  await (await open('a')).close();

  const restored = await open('a');
  expect(own(restored)).toEqual(ranges);
  expect(await restored.requestRange(patiently)).toMatchObject(unverified('confirmRestore()'));
  expect(await tryOpen('b', { join: must(await restored.invite()) })).toMatchObject({
    error: { message: expect.stringContaining('confirmRestore()') },
  });
  must(await restored.requestRange({ ...patiently, cidr }));
  must(await restored.confirmRestore());
  await restored.close();
  const confirmed = await open('a');
  must(await confirmed.requestRange(patiently));
  must(await confirmed.allocate('web'));
});

it('a restored host that knows no other waits for confirm-disk', async () => {
  const [a] = await createNodes(cleanup, ['a']);
  const [first] = (await formCluster([a], ['default=10.84.0.0/20'], startReady)).started;
  await first.kill();
  backUp.copy(a.place.stateDir)();
  const agent = a.start();
  const waiting = await until('the host waits', async () =>
    (await agent.status()).waiting.find(({ cause }) => cause === 'restored'),
  );
  expect(waiting.message).toContain('hedgerow confirm-disk');
  expect(await a.json('confirm-disk', '--yes')).toEqual({ confirmed: true });
  await agent.untilReady();
  expect(addressOf(await a.cni('ADD', 'web'))).toMatch(/^10\.84\./);
});
