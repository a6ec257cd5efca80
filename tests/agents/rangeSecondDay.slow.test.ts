// Peers of `openRanges` after the first day: a pool is full, or a host is reinstalled.
import { setTimeout as sleep } from 'node:timers/promises';
import { must, type Ranges } from '@hedgerow/node-agent';
import { expect, it } from 'vitest';
import { freePort } from '../support/freePort.ts';
import { own, patiently, pods, refused, stop, useRangePeers } from '../support/rangePeers.ts';

const { tryOpen, open, found, add } = useRangePeers();
const fourRanges = 'pods=10.244.0.0/22,block=24';

const guardiansOf = ({ agent, id }: Ranges) =>
  agent.members().find(({ member }) => member === id)?.guardians?.members ?? [id];

it.each([
  [2, 'no-space', {}],
  [3, 'no-space', {}],
  [3, 'outside', { ranges: ['10.9.0.0/24'] }],
])('%i peers survive an outage right after a newcomer got %s', async (count, code, options) => {
  const a = await found(fourRanges);
  const peers = [a];
  for (const name of ['b', 'c'].slice(0, count - 1)) peers.push(await add(name, a));
  for (let taken = count; taken < 4; taken += 1) must(await a.requestRange(patiently));
  const join = must(await a.invite());
  expect(await tryOpen('late', { join, ...options })).toMatchObject(refused(code));
  const guardians = peers.flatMap(guardiansOf);
  await stop(peers.at(-1) as Ranges, a);
  expect(peers.map(({ id }) => id)).toEqual(expect.arrayContaining(guardians));
  const [returned = ''] = own(a);
  must(await a.returnRange(returned));
  must(await a.requestRange(patiently));
  must(await a.returnRange(returned));
  expect(own(await open('late'))).toEqual([returned]);
});

it('a peer without ranges stays a guardian while it is off', async () => {
  const a = await found(pods);
  await add('b', a);
  const proxy = await add('proxy', a, { ranges: [] });
  must(await a.requestRange(patiently));
  await stop(proxy, a);
  must(await a.requestRange(patiently));
  expect(guardiansOf(a)).toContain(proxy.id);
});

it('peers(), pools() and the metrics show a proxy, a stopped peer, a removed one and a full pool', async () => {
  const pools = [`${fourRanges},static=10.244.3.0/24`, 'six=fd00::/48,block=64'];
  const http = `127.0.0.1:${await freePort()}`;
  const a = await open('a', { create: true, pools, http });
  const proxy = await add('proxy', a, { ranges: [], value: { key: 'k' } });
  const b = await add('b', a);
  const ofB = own(b).sort();
  must(await a.requestRange({ ...patiently, pools: ['pods'] }));
  await stop(b, a);
  const byName = Object.fromEntries(must(a.peers()).map((each) => [each.name, each]));
  expect(byName).toMatchObject({
    a: { isReachable: true },
    b: { ranges: ofB, isReachable: false },
    proxy: { id: proxy.id, value: { key: 'k' }, ranges: [], isReachable: true },
  });
  const use = [
    { name: 'pods', cidr: '10.244.0.0/22', used: 3, free: 0, removedPeers: [] },
    { name: 'six', cidr: 'fd00::/48', used: 2, free: 65_534, removedPeers: [] },
  ];
  expect(must(a.pools())).toEqual(use);
  const metrics = await (await fetch(`http://${http}/metrics`)).text();
  expect(metrics).toContain('hedgerow_pool_ranges{pool="pods",use="free"} 0\n');
  expect(metrics).toContain('hedgerow_pool_capacity_addresses{pool="pods"} 768\n');
  must(await a.remove(b.id));
  expect(must(a.peers()).map(({ name }) => name)).not.toContain('b');
  const removedPeers = ofB.map((cidr) => [{ id: b.id, name: 'b', ranges: [cidr] }]);
  expect(must(a.pools())).toEqual(
    use.map((pool, at) => ({ ...pool, removedPeers: removedPeers[at] })),
  );
  must(await a.remove(b.id, { now: true }));
  expect(must(a.pools())).toMatchObject([{ removedPeers: [] }, { removedPeers: [] }]);
});

it('a reinstalled host keeps its ranges twice, while another peer asks for them', async () => {
  const a = await found(fourRanges);
  const rival = await add('b', a);
  let host = await add('host', a);
  must(await host.requestRange(patiently));
  const [ranges, firstId] = [own(host).sort(), host.id];
  const join = must(await a.invite());
  const early = await tryOpen('host-0', { join, replaces: host.id });
  expect(early).toMatchObject(refused('cannot-remove'));
  expect(await tryOpen('host-0', { replaces: 'host' })).toMatchObject(refused('cannot-remove'));
  expect(await tryOpen('host-0', { replaces: 'ghost' })).toMatchObject(refused('bad-option'));
  const ended = new AbortController();
  const rivalry = (async () => {
    while (!ended.signal.aborted) {
      await rival.requestRange({ cidr: ranges[0], waitMs: 500 });
      await rival.requestRange({ waitMs: 500 });
      await sleep(50);
    }
  })();
  for (const name of ['host-0', 'host-1']) {
    await stop(host, a);
    host = await open(name, { join, replaces: host.id });
    expect(own(host).sort()).toEqual(ranges);
  }
  ended.abort();
  await rivalry;
  expect(own(rival)).toHaveLength(1);
  expect(await tryOpen('host-2', { join, replaces: firstId })).toMatchObject({
    error: { code: 'taken', message: expect.stringContaining(`replaces: '${host.id}'`) },
  });
  await host.close();
  host = await open('host-1', { replaces: firstId });
  must(await host.returnRange(ranges[0] as string));
  expect(must(await rival.requestRange(patiently))).toMatchObject([{ cidr: ranges[0] }]);
});
