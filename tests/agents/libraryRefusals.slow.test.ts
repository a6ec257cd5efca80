// The library refuses bad options before it joins, and a request that cannot succeed with its cause.
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { createAgent, must, openIpam, type RangesOptions } from '@hedgerow/node-agent';
import { expect, it, onTestFinished } from 'vitest';
import { checkRequestedBlock } from '../../packages/core/src/cluster/exchange/specificBlock.ts';
import {
  backUp,
  listed,
  own,
  pods,
  refused,
  useRangePeers,
  withInternals,
} from '../support/rangePeers.ts';
import { until } from '../support/until.ts';

const { add, dirOf, found, open, tryOpen } = useRangePeers();

async function openReplica(more: Partial<RangesOptions> = {}) {
  const pools = [{ name: 'vpn', prefix: '10.8.0.0/24', exclude: ['10.8.0.2', '10.8.0.4'] }];
  const options = { stateDir: dirOf('replica'), create: true, listen: ['localhost:0'], pools };
  const ipam = must(await openIpam({ ...options, ...more }));
  onTestFinished(ipam.close);
  return ipam;
}

it('refuses every bad option before the peer joins', async () => {
  const a = await found(pods);
  const join = must(await a.invite());
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const busy = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const many = (count: number, item: (at: number) => string) =>
    Array.from({ length: count }, (_, at) => item(at + 1));
  const cases: [object, string, string][] = [
    [{ zone: 'EU West' }, 'bad-option', '`zone` must be at most 63'],
    [{ nodeAddresses: many(65, (at) => `192.0.2.${at}`) }, 'bad-option', '64 entries, not 65'],
    [{ advertise: many(65, (at) => `192.0.2.${at}:4710`) }, 'bad-option', '64 entries, not 65'],
    [{ tuning: { heartbeatMs: '1s' } }, 'bad-option', '`tuning.heartbeatMs` must be a number'],
    [{ listen: ['127.0.0.1'] }, 'bad-option', 'HOST:PORT'],
    [{ listen: ['localhost:99999'] }, 'bad-option', '"localhost:99999"'],
    [{ peers: ['127.0.0.1:99999'] }, 'bad-option', '"127.0.0.1:99999"'],
    [{ replaces: '' }, 'bad-option', 'peers()'],
    [{ listen: [busy] }, 'cannot-start', 'EADDRINUSE'],
    [{ http: busy }, 'cannot-start', 'EADDRINUSE'],
    [{ api: true, runDir: '/dev/null/run' }, 'cannot-start', '`runDir`'],
    [{ ranges: many(129, (at) => `10.244.${at}.0/24`) }, 'limit', 'at most 128'],
    [{ pools: [pods, 'more=10.244.1.0/24,block=26'] }, 'bad-pool', 'overlap'],
    [{ pools: [{ name: 'pods', cidr: '10.244.0.0/16' }] }, 'bad-pool', 'no option "cidr"'],
  ];
  for (const [options, code, text] of cases)
    expect(await tryOpen('b', { join, ...options })).toMatchObject({
      error: { code, message: expect.stringContaining(text) },
    });
  expect(a.agent.members()).toHaveLength(1);
  const zoned = { stateDir: dirOf('c'), zone: 'EU West' };
  expect(await openIpam({ ...zoned, join })).toMatchObject(refused('bad-option'));
  expect(await createAgent(zoned)).toMatchObject(refused('bad-option'));
});

it('frees a part of an excluded area, and refuses a part that frees no range', async () => {
  const pool = 'pods=10.244.0.0/21,block=24';
  const a = await found(`${pool},exclude=10.244.5.0/25`);
  expect(await a.setPool(`${pool},exclude-=10.244.5.0/26`)).toMatchObject({
    error: { code: 'bad-pool', message: expect.stringContaining('exclude-=10.244.5.0/24') },
  });
  expect(a.agent.pools()).toMatchObject([{ exclude: ['10.244.5.0/25'] }]);
  must(await a.setPool(`${pool},exclude+=10.244.4.0/23`));
  must(await a.setPool(`${pool},exclude-=10.244.5.0/24`));
  must(await a.requestRange({ cidr: '10.244.5.0/24' }));
});

it('takes a pool as an object, and an item off its lists any number of times', async () => {
  const pool = { name: 'pods', prefix: '10.244.0.0/16', blockLength: 24 };
  const lists = { static: ['10.244.4.0/24', '10.244.8.0/24'], exclude: ['10.244.9.0/24'] };
  const options = { create: true, listen: ['127.0.0.1:0'], pools: [{ ...pool, ...lists }] };
  const a = await open('a', options);
  expect(await a.setPool(`${pods},exclude-=10.244.9.0/24`)).toMatchObject(refused('bad-pool'));
  must(await a.setPool(`${pods},exclude+=10.244.11.0/24`));
  for (const _ of [1, 2])
    must(await a.setPool(`${pods},static-=10.244.4.0/24,exclude-=10.244.11.0/24`));
  expect(a.agent.pools()).toMatchObject([{ ...pool, ...lists, static: ['10.244.8.0/24'] }]);
  expect(await a.setPool({ name: 'pods', cidr: pool.prefix } as never)).toMatchObject({
    error: { code: 'bad-pool', message: expect.stringMatching(/no option "cidr".* prefix/) },
  });
  must(await a.setPool({ ...pool, static: [], quota: 50 }));
  expect(a.agent.pools()[0]).toMatchObject({ quota: 50 });
  expect(a.agent.pools()[0]?.static ?? []).toEqual([]);

  const ipam = await openReplica();
  must(await ipam.setPool('vpn=10.8.0.0/24,exclude-=10.8.0.2'));
  must(await ipam.setPool({ name: 'more', prefix: '10.9.0.0/24' }));
  expect(
    ipam.agent
      .pools()
      .map(({ exclude }) => exclude)
      .sort(),
  ).toEqual([[], ['10.8.0.4/32']]);
});

it('ends an idle watch on return()', async () => {
  const peer = await open('a', { create: true, pools: [pods], ranges: [] });
  for (const changes of [must(peer.watch()), must((await openReplica()).watch())]) {
    const next = changes.next();
    await changes.return?.();
    expect(await next).toMatchObject({ done: true });
  }
});

it("writes a restored peer's warning to the program's logger", async () => {
  const a = await found(pods);
  await a.close();
  backUp.copy(dirOf('a'))();
  const warnings: object[] = [];
  const log = { debug() {}, info() {}, error() {}, warn: (each: object) => warnings.push(each) };
  await open('a', { log, adopt: true });
  expect(warnings).toContainEqual({ code: 'HEDGEROW_RESTORED' });
});

it('gives a returned range to the next request, and refuses one that is in use', async () => {
  const a = await found('pods=10.244.0.0/23,block=24');
  const b = await add('b', a);
  const [cidr = ''] = own(b);
  await until('a lists the range', () => listed(a).includes(cidr));
  expect(await a.requestRange({ cidr })).toMatchObject(refused('taken'));
  expect(await a.requestRange({ cidr, waitMs: 0 })).toMatchObject(refused('taken'));
  must(await b.returnRange(cidr));
  expect(await a.requestRange({ cidr })).toMatchObject({ value: [{ cidr }] });
  await until('b lists the range', () => listed(b).includes(cidr));
  must(await a.returnRange(cidr));
  expect(await b.requestRange()).toMatchObject({ value: [{ cidr }] });
});

it('answers that a range is on its way while its pin outlasts its return', async () => {
  const [a, ranges] = await withInternals(() => found(pods));
  const [cidr = ''] = own(a);
  const { state, env } = ranges.ports;
  const ask = (chosen: typeof ranges.stored) => {
    const turn = { state: { ...state, offline: { ...state.offline, chosen } }, env };
    return checkRequestedBlock(turn as never, state.pools.get('pods') as never, cidr).refusal
      ?.cause;
  };
  expect([ask(ranges.stored), ask([])]).toEqual(['offline', 'moving']);
});

it('refuses a peer that has reached its quota', async () => {
  const a = await found('pods=10.244.0.0/21,block=24,quota=25');
  const b = await add('b', a);
  must(await b.requestRange());
  const free = [0, 1, 2, 3, 4, 5, 6, 7].map((third) => `10.244.${third}.0/24`);
  const cidr = free.find((each) => ![...own(a), ...own(b)].includes(each));
  for (const request of [{}, { cidr }])
    expect(await b.requestRange(request)).toMatchObject({
      error: { code: 'limit', message: expect.stringContaining('quota') },
    });
});

it('refuses a range that would scatter the space too much', async () => {
  const a = await open('a', { create: true, pools: ['wide=fd00::/8,block=120'], ranges: [] });
  for (let at = 1; ; at++) {
    const added = await a.requestRange({
      cidr: `fd${(at * 4).toString(16).padStart(2, '0')}::100/120`,
    });
    if (added.ok) continue;
    expect(added.error).toMatchObject({ code: 'limit', message: expect.stringMatching(/scatter/) });
    break;
  }
});
