// What each method of `openRanges` promises, on a peer that is alone in its cluster.
import { existsSync } from 'node:fs';
import { must } from '@hedgerow/node-agent';
import { expect, it, vi } from 'vitest';
import {
  listed,
  own,
  patiently,
  pods,
  pods6,
  refused,
  useRangePeers,
  withInternals,
} from '../support/rangePeers.ts';

const { dirOf, tryOpen, open, found } = useRangePeers();

it.each([
  [{ create: false }, 'state-missing'],
  [{ blocks: 24 }, 'bad-option'],
  [{ nodeAddresses: ['host'] }, 'bad-option'],
  [{ pools: ['pods=10.244.0.0/16,block=15'] }, 'bad-pool'],
  [{ pools: ['pods=10.244.0.0/16,block=20,subnet=pool'] }, 'bad-pool'],
  [{ ranges: '10.244.1.0/24' }, 'bad-option'],
  [{ ranges: ['10.244.1.7/24'] }, 'bad-option'],
  [{ ranges: ['10.245.1.0/24'] }, 'outside'],
  [{ value: 'x'.repeat(1_023) }, 'bad-value'],
  [{ value: new Map() }, 'bad-value'],
  [{ pools: ['pods=10.244.0.0/16,durable=only'] }, 'bad-pool'],
  [{ pools: [`${pods},isolated=true`] }, 'bad-pool'],
  [{ join: 'nonsense' }, 'cannot-join'],
])('openRanges refuses %j with %s, and creates nothing', async (options: object, code) => {
  expect(await tryOpen('a', { create: true, pools: [pods], ...options })).toMatchObject(
    refused(code),
  );
  expect(existsSync(dirOf('a'))).toBe(false);
});

it('a peer skips blocks with excluded addresses, does not reuse a released address at once, and may return every range', async () => {
  const a = await found(`${pods},exclude=10.244.0.128/28`);
  expect(must(a.own())).toMatchObject([{ cidr: '10.244.1.0/24', gateway: '10.244.1.1' }]);
  for (const cidr of ['10.244.1.2/24', '10.244.1.3/24']) {
    expect(must(await a.allocate('web'))).toMatchObject([{ cidr }]);
    must(await a.release('web'));
  }
  must(await a.returnRange('10.244.1.0/24'));
  await a.close();
  expect(own(await open('a'))).toEqual([]);
});

it('allocate records a chosen address, and refuses one that the name cannot have', async () => {
  const a = await found(pods);
  const db = must(await a.allocate('db', { address: '10.244.0.2' }));
  expect(must(await a.allocate('db', { address: '10.244.0.2' }))).toEqual(db);
  must(await a.allocate('far', { address: '10.244.0.200' }));
  expect(must(await a.allocate('web'))[0]?.address).toBe('10.244.0.3');
  for (const [name, address, code] of [
    ['other', '10.244.0.2', 'taken'],
    ['db', '10.244.0.9', 'held'],
    ['other', '10.244.0.1', 'reserved'],
    ['other', '10.244.0.255', 'reserved'],
    ['other', '10.244.1.9', 'outside'],
    ['other', '10.244.0.9/24', 'bad-request'],
  ] as const)
    expect(await a.allocate(name, { address })).toMatchObject(refused(code));
  expect(must(a.allocations())).toHaveLength(3);
});

it('allocations, releases and the order of addresses survive a restart', async () => {
  const a = await found('pods=10.244.0.0/24,block=29', 'pods6=fd00:244::/48,block=64');
  const web = must(await a.allocate('web'));
  expect(web).toEqual([
    {
      name: 'web',
      address: '10.244.0.2',
      cidr: '10.244.0.2/29',
      gateway: '10.244.0.1',
      pool: 'pods',
      range: '10.244.0.0/29',
    },
    {
      name: 'web',
      address: 'fd00:244::2',
      cidr: 'fd00:244::2/64',
      gateway: 'fd00:244::1',
      pool: 'pods6',
      range: 'fd00:244::/64',
    },
  ]);
  expect(must(await a.allocate('web'))).toEqual(web);
  const db = must(await a.allocate('db', { pools: ['pods'] }));
  expect(must(await a.release('db'))).toEqual(db);
  expect(must(await a.release('db'))).toEqual([]);
  await a.close();
  expect(a.allocations()).toMatchObject(refused('stopped'));
  expect(await a.requestRange()).toMatchObject(refused('stopped'));

  const again = await open('a');
  expect(must(again.allocations())).toEqual(web);
  const addresses: string[] = [];
  for (const name of ['1', '2', '3', '4'])
    addresses.push(must(await again.allocate(name))[0]?.address ?? '');
  expect(addresses).toEqual(['10.244.0.4', '10.244.0.5', '10.244.0.6', '10.244.0.3']);
  expect(await again.allocate('more')).toMatchObject(refused('no-space'));
  expect(must(again.allocations())).toHaveLength(10);
});

it('a range is returned only while it has no allocations, and allocate uses only the ranges that it is given', async () => {
  const a = await open('a', {
    create: true,
    pools: [pods, pods6],
    ranges: ['10.244.7.0/24', '10.244.3.0/24'],
  });
  const [first = '', second = ''] = own(a);
  expect([first, second]).toEqual(['10.244.7.0/24', '10.244.3.0/24']);
  expect(must(a.list()).map(({ cidr }) => cidr)).toEqual([second, first]);
  expect(must(await a.allocate('low'))).toMatchObject([{ range: second }]);
  expect(must(await a.allocate('web', { ranges: [first] }))).toMatchObject([{ range: first }]);
  must(await a.release('low'));
  for (const [options, code] of [
    [{ ranges: [second] }, 'held'],
    [{ ranges: [] }, 'bad-option'],
    [{ ranges: ['10.244.9.0/24'] }, 'outside'],
    [{ ranges: ['nonsense'] }, 'bad-request'],
    [{ pools: [] }, 'bad-option'],
    [{ pools: ['other'] }, 'unknown-pool'],
    [{ pools: ['pods6'] }, 'no-space'],
    [{ value: 1 }, 'bad-option'],
  ] as const)
    expect(await a.allocate('web', options as object)).toMatchObject(refused(code));
  for (const method of [a.allocate, a.release])
    expect(await method('')).toMatchObject(refused('bad-name'));
  expect(await a.returnRange(first)).toMatchObject(refused('held'));
  expect(await a.returnRange(7 as never)).toMatchObject(refused('bad-option'));
  must(await a.returnRange(second));
  expect(await a.returnRange(second)).toMatchObject(refused('outside'));
  expect(listed(a)).toEqual([first]);
  must(await a.release('web'));
  must(await a.returnRange(first));
  expect(await a.allocate('web')).toMatchObject(refused('no-space'));
});

it('requestRange gives a static or chosen range only on request, and refuses a prefix that is no range', async () => {
  const spec = `${pods},range=10.244.4.0/22,static=10.244.0.0/23,static=10.244.4.0/30,exclude=10.244.6.7`;
  const a = await found(spec, 'old=10.9.0.0/24,block=24,static=10.9.0.0/24');
  expect(own(a)).toEqual(['10.244.5.0/24']);
  for (const cidr of ['10.244.1.0/24', '10.244.1.0/24', '10.244.4.0/24'])
    expect(await a.requestRange({ ...patiently, cidr })).toMatchObject({ value: [{ cidr }] });
  expect(own(a)).toEqual(['10.244.5.0/24', '10.244.1.0/24', '10.244.4.0/24']);
  expect(must(await a.allocate('old'))[0]?.address).toBe('10.244.1.2');
  expect(must(await a.allocate('new', { ranges: ['10.244.4.0/24'] }))[0]?.address).toBe(
    '10.244.4.4',
  );
  for (const [options, code] of [
    [{ cidr: '10.244.6.0/23' }, 'outside'],
    [{ cidr: '10.245.0.0/24' }, 'outside'],
    [{ cidr: '10.244.0.0/24', pools: ['old'] }, 'outside'],
    [{ cidr: '10.244.6.0/24' }, 'reserved'],
    [{ cidr: '10.244.9.0/24' }, 'reserved'],
    [{ cidr: '10.244.9' }, 'bad-request'],
    [{ pools: ['old'] }, 'no-space'],
    [{ pools: ['other'] }, 'unknown-pool'],
    [{ waitMs: -1 }, 'bad-option'],
    [{ signal: AbortSignal.abort() }, 'aborted'],
  ] as const)
    expect(await a.requestRange(options)).toMatchObject(refused(code));
});

it('a request gives both families or neither, skips a full pool only beside another, and setPool makes room', async () => {
  const a = await found('pods=10.244.0.0/24,block=24', pods6, 'far=10.7.0.0/16,zone=far');
  const poolsOf = async (options?: object) =>
    must(await a.requestRange({ ...patiently, ...options })).map(({ pool }) => pool);
  expect(await a.requestRange(patiently)).toMatchObject(refused('no-space'));
  expect(await a.requestRange({ pools: ['far', 'pods6'] })).toMatchObject(refused('outside'));
  expect(await a.requestRange({ cidr: '10.7.0.0/26' })).toMatchObject(refused('outside'));
  expect(own(a)).toHaveLength(2);
  must(await a.setPool('more=10.246.0.0/16,block=22'));
  expect((await poolsOf()).sort()).toEqual(['more', 'pods6']);
  expect(await a.requestRange({ ...patiently, pools: ['pods', 'more'] })).toMatchObject(
    refused('no-space'),
  );
  must(await a.setPool('pods=10.244.0.0/23'));
  expect(await poolsOf({ pools: ['pods'] })).toEqual(['pods']);
  expect(await a.setPool('pods=10.244.0.0/23,exclude+=10.244.1.9')).toMatchObject(refused('taken'));
  expect(await a.setPool('other=10.8.0.0/16,sticky=1d')).toMatchObject(refused('bad-pool'));
  must(await a.setPool('more=10.246.0.0/16,exclude+=10.246.200.9,disabled=true'));
  await expect.poll(() => a.agent.pools().find(({ name }) => name === 'more')?.disabled).toBe(true);
  expect(await a.requestRange({ pools: ['more'] })).toMatchObject(refused('no-space'));
});

it('an added pool gives ranges and addresses only once the first of its family is full', async () => {
  const a = await found('pods=10.244.0.0/29,block=30');
  const poolsOf = async (name: string) => must(await a.allocate(name)).map(({ pool }) => pool);
  must(await a.setPool('more=10.246.0.0/24,block=28'));
  for (const [name, pool] of [
    ['first', 'pods'],
    ['second', 'pods'],
    ['third', 'more'],
  ] as const) {
    if (!(await a.allocate(name)).ok)
      expect(must(await a.requestRange(patiently))).toMatchObject([{ pool }]);
    expect(await poolsOf(name)).toEqual([pool]);
  }
  expect(await poolsOf('first')).toEqual(['pods']);
  must(await a.allocate('first', { pools: ['more'] }));
  expect(await poolsOf('first')).toEqual(['pods', 'more']);
  must(await a.release('second'));
  expect(await poolsOf('third')).toEqual(['more']);
});

it('requests that run at once get different ranges, up to the limit of 128', async () => {
  const cidrs = Array.from({ length: 126 }, (_, at) => `10.244.${at}.0/24`);
  const a = await open('a', { create: true, pools: [pods], ranges: cidrs });
  const results = await Promise.all([1, 2, 3].map(() => a.requestRange(patiently)));
  expect(results.map((each) => (each.ok ? 'ok' : each.error.code)).sort()).toEqual([
    'limit',
    'ok',
    'ok',
  ]);
  expect(new Set(own(a)).size).toBe(128);
  expect(await a.requestRange({ cidr: '10.244.200.0/24' })).toMatchObject(refused('limit'));
  must(await a.requestRange({ cidr: '10.244.0.0/24' }));
});

it('a watcher gets each change once, and ends with its signal or its peer', async () => {
  const a = await open('a', { create: true, pools: [pods], value: { port: 1 } });
  const stop = new AbortController();
  const [changes, other] = [must(a.watch({ signal: stop.signal })), must(a.watch())];
  const next = async () => (await changes.next()).value;
  const peer = { id: a.id, name: 'a', value: { port: 1 } };
  expect(await next()).toMatchObject({ type: 'added', range: { cidr: '10.244.0.0/24', peer } });
  const [second] = must(await a.requestRange(patiently));
  expect(second?.toIpNum().toCidrString()).toBe(second?.cidr);
  expect(await next()).toEqual({ type: 'added', range: second });
  must(await a.returnRange('10.244.0.0/24'));
  expect(await next()).toMatchObject({ type: 'removed', range: { cidr: '10.244.0.0/24' } });
  must(await a.setPool(`${pods},gateway=none`));
  expect(await next()).toMatchObject({ type: 'changed', range: { gateway: undefined } });
  const last = changes.next();
  stop.abort();
  expect(await last).toMatchObject({ done: true });
  await other.next();
  const closed = other.next();
  await a.close();
  expect(await closed).toMatchObject({ done: true });
});

it('a later start applies what was added to `pools` and `ranges`, and neither returns nor regains a range', async () => {
  const [first, second] = ['10.244.3.0/24', 'fd00:244::300/120'];
  await (await open('a', { create: true, pools: [pods], ranges: [first] })).close();
  const edited = { pools: [pods, pods6], ranges: [second] };
  const a = await open('a', edited);
  expect(own(a)).toEqual([first, second]);
  must(await a.returnRange(second));
  await a.close();
  const pools = [`${pods},exclude=10.244.3.9`, pods6];
  expect(await tryOpen('a', { pools })).toMatchObject(refused('taken'));
  expect(own(await open('a', edited))).toEqual([first]);
});

it('a program is rolled back after an edit of `pools`, and forward again, while the pools keep their space', async () => {
  const narrow = 'pods=10.244.0.0/17,block=24';
  await (await found(narrow)).close();
  const tuning = { listenMs: 1 };
  for (const pools of [[pods, pods6], [narrow], [pods, pods6], [narrow]]) {
    const a = await open('a', { pools, tuning });
    expect(must(a.pools()).map(({ cidr }) => cidr)).toEqual(['10.244.0.0/16', 'fd00:244::/112']);
    await a.close();
  }
  const neverHad = ['pods=10.244.0.0/18,block=24'];
  expect(await tryOpen('a', { pools: neverHad, tuning })).toMatchObject(refused('bad-pool'));
});

it('a chosen address lies in one range of one pool, and the name gets its other addresses as usual', async () => {
  const ranges = ['10.244.0.0/24', '10.244.1.0/24', 'fd00:244::/120'];
  const a = await open('a', { create: true, pools: [pods, pods6], ranges });
  const web = must(await a.allocate('web', { address: '10.244.1.9' }));
  expect(web.map(({ address }) => address)).toEqual(['10.244.1.9', 'fd00:244::2']);
  expect(must(a.own()).map((range) => range.toIpNum().getSize())).toEqual([256n, 256n, 256n]);
  must(await a.release('web'));
  must(await a.returnRange('fd00:244::/120'));
  expect(await a.allocate('web', { pools: ['pods', 'pods6'] })).toMatchObject(refused('no-space'));
});

it('on a full disk, every change fails with `storage` and changes nothing, while names keep their answers', async () => {
  const [a, ranges] = await withInternals(() => found(pods));
  must(await a.requestRange(patiently));
  const [before, web] = [own(a), must(await a.allocate('web'))];
  const { store } = ranges.node.state;
  const { putNotes } = store;
  const error = { code: 'storage-full', message: 'The disk is full.' } as const;
  const writes = vi
    .spyOn(store, 'putNotes')
    .mockImplementation((notes) =>
      'offline blocks' in notes ? putNotes(notes) : { ok: false, error },
    );
  expect(await a.allocate('db')).toMatchObject(refused('storage'));
  expect(await a.release('web')).toMatchObject(refused('storage'));
  expect(await a.returnRange(before[1] ?? '')).toMatchObject(refused('storage'));
  expect(await a.requestRange(patiently)).toMatchObject(refused('storage'));
  expect(must(await a.allocate('web'))).toEqual(web);
  expect(must(await a.release('db'))).toEqual([]);
  expect([own(a), must(a.allocations())]).toEqual([before, web]);
  await expect.poll(() => ranges.node.env.replica.pins.of(a.id)?.blocks).toHaveLength(2);
  writes.mockRestore();
  must(store.putNotes({ 'range address 10.244.0.9': '{' }));
  await a.close();
  expect(await tryOpen('a')).toMatchObject({ error: { cause: 'state-damaged' } });
});

it('a first start refuses if no pool serves its zone', async () => {
  expect(await tryOpen('a', { create: true, pools: [`${pods},zone=far`] })).toMatchObject(
    refused('outside'),
  );
});

it('the refusal of an unknown option lists `ranges` and `value` too', async () => {
  expect(await tryOpen('a', { range: [] } as object)).toMatchObject({
    error: { message: expect.stringMatching(/Available options: .*\branges, value, replaces\./) },
  });
});

it('the last peer cannot leave or remove itself', async () => {
  const a = await found(pods);
  expect(await a.leave()).toMatchObject(refused('cannot-remove'));
  expect(await a.remove('a')).toMatchObject(refused('cannot-remove'));
  expect(await a.remove([])).toMatchObject(refused('bad-option'));
  expect(await a.remove('other')).toMatchObject(refused('unknown-member'));
  expect(own(a)).toHaveLength(1);
});
