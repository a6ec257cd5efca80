// Tests the sizes of ranges, the choice of ranges and addresses, values, and changes of pools, with real peers.
import { createAgent, joinCluster, must } from '@hedgerow/node-agent';
import { expect, it } from 'vitest';
import {
  listed,
  listen,
  own,
  patiently,
  pods,
  refused,
  stop,
  useRangePeers,
  withInternals,
} from '../support/rangePeers.ts';
import { until } from '../support/until.ts';
import { warningsIn } from '../support/warnings.ts';

const { dirOf, tryOpen, open, found, add } = useRangePeers();
const large6 = 'pods6=fd00:244::/48,block=64';

it('peers get a /22 and a /64 each, allocate in them, report on them, and learn that such a pool is full', async () => {
  const a = await found('pods=10.244.0.0/16,block=22', 'pods6=fd00:244::/62,block=64');
  const [b, c] = [await add('b', a), await add('c', a)];
  expect(own(a)).toEqual(['10.244.0.0/22', 'fd00:244::/64']);
  expect(must(b.own()).map((range) => range.toIpNum().getSize())).toEqual([1024n, 2n ** 64n]);
  must(await c.requestRange(patiently));
  expect(await b.requestRange(patiently)).toMatchObject(refused('no-space'));
  await expect.poll(() => listed(a)).toEqual([a, b, c].flatMap(own).sort());

  const address = 'fd00:244::ffff:ffff:ffff:fffe';
  expect(must(await a.allocate('last', { address }))).toMatchObject([
    { cidr: '10.244.0.2/22' },
    { cidr: `${address}/64`, gateway: 'fd00:244::1' },
  ]);
  expect(must(await a.allocate('web'))[1]?.address).toBe('fd00:244::2');
  await expect.poll(() => a.agent.askNode(c.id)).toBeDefined();
  expect(warningsIn(a.agent.status())).not.toContainEqual(expect.stringContaining('256'));
  must(await c.leave());
  expect(must(await b.requestRange(patiently))).toHaveLength(2);
});

it('hosts keep the subnets that they use, and a new peer gets none of the static ones', async () => {
  const used = ['10.244.1.0/24', '10.244.0.0/24', '10.244.2.0/24'] as const;
  const pools = [`${pods},static=10.244.0.0/22,exclude=10.244.9.7`];
  const a = await open('a', { create: true, pools, ranges: [used[0]] });
  const b = await add('b', a, { ranges: [] });
  const [c, fresh] = [await add('c', a, { ranges: [used[2]] }), await add('fresh', a)];
  expect([a, b, c].map(own)).toEqual([[used[0]], [], [used[2]]]);
  expect(own(fresh)[0]).not.toMatch(/^10\.244\.[0-3]\./);

  for (const _ of ['first', 'repeated'])
    expect(await b.requestRange({ ...patiently, cidr: used[1] })).toMatchObject({
      value: [{ cidr: used[1] }],
    });
  expect(own(b)).toEqual([used[1]]);
  await expect.poll(() => listed(b)).toContain(used[2]);
  await stop(c, a);
  expect(await b.requestRange({ cidr: used[2] })).toMatchObject({
    error: { code: 'taken', message: expect.stringContaining('peer c (') },
  });
  const join = must(await a.invite());
  expect(await tryOpen('d', { join, ranges: [used[0]] })).toMatchObject(refused('taken'));
  for (const [cidr, code] of [
    ['10.244.8.0/23', 'outside'],
    ['10.245.0.0/24', 'outside'],
    ['10.244.9.0/24', 'reserved'],
    ['10.244.9', 'bad-request'],
  ] as const)
    expect(await b.requestRange({ cidr })).toMatchObject(refused(code));

  expect(must(await a.allocate('web'))).toMatchObject([{ cidr: '10.244.1.2/24' }]);
  await a.close();
  expect(await tryOpen('a', { ranges: [used[1]] })).toMatchObject(refused('taken'));
  expect(own(await open('a', { ranges: [] }))).toEqual([used[0]]);
});

it('of two peers that request one range at once, one gets it and the other learns who did', async () => {
  const a = await found(pods);
  const peers = [await add('b', a), await add('c', a)];
  const request = { ...patiently, cidr: '10.244.5.0/24' };
  const results = await Promise.all(peers.map((peer) => peer.requestRange(request)));
  expect(results.map((each) => (each.ok ? 'ok' : each.error.code)).sort()).toEqual(['ok', 'taken']);
});

it("a later start announces the cluster's first value before it returns", async () => {
  const a = await found(pods);
  await stop(await add('b', a), a);
  const beganMs = performance.now();
  const [b, { node }] = await withInternals(() => open('b', { value: 'first' }));
  const isAnnounced = node.env.replica.members.get(b.id)?.value === '"first"';
  // On a busy machine, the start returns without it after 5 s.
  expect(isAnnounced || performance.now() - beganMs >= 5_000).toBe(true);
});

it('a value does not wait for a peer that is off, and changes with each start', async () => {
  const a = await found(pods);
  const [b, c] = [await add('b', a), await add('c', a)];
  const valueOfB = () => must(a.list()).find(({ peer }) => peer.name === 'b')?.peer.value;
  await Promise.all([stop(b, a), stop(c, a)]);
  const first = await open('b', { value: { key: 'one' } });
  expect(must(first.own())[0]?.peer.value).toEqual({ key: 'one' });
  await expect.poll(valueOfB).toEqual({ key: 'one' });

  const changes = must(a.watch());
  const next = async () => (await changes.next()).value;
  for (const _ of must(a.list())) await next();
  await first.close();
  const second = await open('b', { value: null });
  expect(await next()).toMatchObject({
    type: 'changed',
    range: { peer: { name: 'b', value: null } },
  });
  await add('d', a, { value: 'é'.repeat(511) });
  expect(await next()).toMatchObject({
    type: 'added',
    range: { peer: { value: 'é'.repeat(511) } },
  });
  await second.close();
  await open('b');
  await expect.poll(valueOfB).toBe(undefined);
});

it('setPool ends the lack of space, and a first start skips a full pool only if its family has another', async () => {
  const a = await found('pods=10.244.0.0/24,block=24', 'pods6=fd00:244::/119,block=120');
  const join = must(await a.invite());
  expect(await tryOpen('b', { join })).toMatchObject(refused('no-space'));
  must(await a.setPool('more=10.246.0.0/23,block=24'));
  const b = await open('b');
  expect(
    must(b.own())
      .map(({ pool }) => pool)
      .sort(),
  ).toEqual(['more', 'pods6']);
  expect(await b.requestRange({ ...patiently, pools: ['pods', 'more'] })).toMatchObject(
    refused('no-space'),
  );
  expect(await b.requestRange(patiently)).toMatchObject(refused('no-space'));

  for (const _ of ['first', 'repeated']) must(await b.setPool('large=fd00:245::/48,block=64'));
  must(await b.setPool('pods=10.244.0.0/23'));
  const added = must(await b.requestRange(patiently)).map(({ cidr }) => cidr);
  expect(added).toEqual(expect.arrayContaining(['10.244.1.0/24', expect.stringMatching(/\/64$/)]));
  for (const [spec, code] of [
    ['pods=10.244.0.0/23,block=25', 'bad-pool'],
    ['other=10.244.0.0/16', 'bad-pool'],
    ['other=10.9.0.0/16,sticky=1d', 'bad-pool'],
    ['pods=10.244.0.0/23,exclude+=10.244.1.9', 'taken'],
  ] as const)
    expect(await b.setPool(spec)).toMatchObject(refused(code));
  const before = own(b);
  must(await b.setPool('pods=10.244.0.0/23,disabled=true'));
  await b.close();
  expect(own(await open('b'))).toEqual(before);
});

it('a host in a cluster of peers allocates in a pool of large ranges that is added later', async () => {
  const a = await found(pods);
  must(await joinCluster({ stateDir: dirOf('host'), token: must(a.agent.createToken()) }));
  const place = { stateDir: dirOf('host'), runDir: dirOf('host-run'), listen };
  await using host = must(await createAgent(place));
  must(await host.untilReady());
  must(await a.setPool(large6));
  const address = await until('the host allocates', async () =>
    must(await host.allocate({ attachment: 'web', pool: 'pods6' })),
  );
  expect(JSON.stringify(address)).toMatch(/fd00:244:[\da-f:]*:2\b/);
  const range = host
    .status()
    .pools.find(({ name }) => name === 'pods6')
    ?.holdings.find(({ use }) => use === 'committed');
  const states = must(host.showBlock(range?.prefix ?? '')).addresses.map(({ state }) => state);
  expect(states).toEqual(['reserved', 'reserved', 'used', 'reserved']);
});
