// Tests values and updates of names, with real replicas on loopback.
import { join } from 'node:path';
import { type Ipam, type IpamOptions, isIpamError, must, openIpam } from '@hedgerow/node-agent';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { fastTuning } from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';

const cleanup = createCleanup();
const logged: unknown[] = [];
let home: string;
let a: Ipam;
let b: Ipam;

async function open(name: string, more: Partial<IpamOptions> = {}): Promise<Ipam> {
  const write = (...parts: unknown[]) => void logged.push(parts);
  const ipam = must(
    await openIpam({
      stateDir: join(home, name),
      name,
      pools: ['vpn=10.217.0.0/24', 'six=fd00:217::/112'],
      listen: ['/ip4/127.0.0.1/tcp/0'],
      tuning: { ...fastTuning, heartbeatMs: 1_000 },
      log: { debug: write, info: write, warn: write, error: write },
      ...more,
    }),
  );
  cleanup.add(name, ipam.close);
  return ipam;
}

beforeAll(async () => {
  home = createHome(cleanup);
  a = await open('a', { create: true });
  b = await open('b', { join: must(await a.invite()) });
}, 120_000);
afterAll(() => cleanup.run());

const refused = (code: string) => ({ ok: false, error: { code } });

it('allocate() stores a value with a new name, and never overwrites it', async () => {
  const value = { owner: 'not-for-the-log', tags: [1] };
  const first = must(await b.allocate('laptop', { value }));
  expect(first).toMatchObject([{ value }, { value, revision: first[0].revision }]);
  expect(await a.allocate('laptop', { value: 'other' })).toMatchObject(refused('held'));
  expect(must(await a.allocate('laptop', { value: { tags: [1], owner: value.owner } }))).toEqual(
    first,
  );
  expect(must(await a.allocate('laptop'))).toEqual(first);
  expect(must(await a.lookup('laptop'))).toEqual(first);
  expect(must(await a.list()).allocations).toEqual(expect.arrayContaining([...first]));
  expect(must(await a.release('laptop'))).toEqual(first);
  expect(must(await a.allocate('laptop'))[0]).not.toHaveProperty('value');
  expect(JSON.stringify(logged)).toContain('laptop');
  expect(JSON.stringify(logged)).not.toContain(value.owner);
});

it('release() with ifRevision releases a name only at that revision', async () => {
  const [{ revision: old, address }] = must(await a.allocate('lease', { value: 1 }));
  const renewed = must(await b.update('lease', { value: 2 }));
  const { revision } = renewed[0];
  for (const ifRevision of [0, old])
    expect(await a.release('lease', { ifRevision })).toMatchObject(refused('wrong-revision'));
  for (const ifRevision of [-1, 1.5, null, '1'] as number[])
    expect(await a.release('lease', { ifRevision })).toMatchObject(refused('bad-option'));
  expect(await b.agent.releaseDurable({ address, ifRevision: old })).toMatchObject(
    refused('wrong-revision'),
  );
  expect(must(await b.release('lease', { ifRevision: revision }))).toEqual(renewed);
  expect(must(await b.release('lease', { ifRevision: revision }))).toEqual([]);

  const [again] = must(await a.allocate('lease'));
  expect(await b.release('lease', { ifRevision: revision })).toMatchObject(
    refused('wrong-revision'),
  );
  must(await b.release('lease', { ifRevision: again.revision, pools: ['six'] }));
  expect(must(await a.release('lease'))).toMatchObject([{ pool: 'vpn' }]);
});

it('must() throws the details of a refusal, and isIpamError() recognizes its code', async () => {
  const error = await a
    .import('name,address\nfar,192.0.2.1\n')
    .then(must)
    .catch((thrown: unknown) => thrown);
  expect(isIpamError(error, 'bad-file', 'conflict') && error.conflicts).toMatchObject([
    { name: 'far' },
  ]);
  expect(isIpamError(error)).toBe(true);
  expect(isIpamError(error, 'taken')).toBe(false);
  expect(isIpamError(Object.assign(new Error(), { code: 'conflict' }))).toBe(false);
});

it('the library treats an undefined option as absent', async () => {
  const own = await open('unset', {
    create: true,
    zone: undefined,
    peers: undefined,
    http: undefined,
    log: undefined,
    tuning: { heartbeatMs: undefined },
  });
  const unset = {
    requested: undefined,
    fallbackPools: undefined,
    adopt: undefined,
    waitMs: undefined,
  };
  expect(must(await own.allocate('laptop', unset))).toHaveLength(2);
  expect(must(await own.release('laptop', { ifRevision: undefined }))).toHaveLength(2);
  must(await own.invite({ ttlMs: undefined }));
  await own.close();
});

it('lookup() returns every kind of JSON value as it was stored', async () => {
  must(await a.allocate('kinds'));
  for (const value of [null, 0, false, '', [], '\ud800\0', 'é'.repeat(511)]) {
    must(await a.update('kinds', { value }));
    expect(must(await b.lookup('kinds'))[0]?.value).toEqual(value);
  }
});

it('allocate() refuses a value that is too large or is not JSON', async () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  for (const value of ['é'.repeat(512), 1n, [Number.NaN], new Map(), { call() {} }, cycle])
    expect(await a.allocate('bad', { value })).toMatchObject(refused('bad-value'));
  expect(must(await a.lookup('bad'))).toEqual([]);
});

it('a name has the same value and revision when it gets an address in a second pool', async () => {
  const [{ revision }] = must(await a.allocate('grown', { pools: ['vpn'], value: 1 }));
  expect(await a.update('grown', { requested: ['fd00:217::99'] })).toMatchObject(
    refused('outside'),
  );
  expect(must(await a.allocate('grown', { pools: ['six'] }))).toMatchObject([
    { value: 1, revision },
  ]);
});

it('update() changes name, address and value at once, and returns the same result when repeated', async () => {
  const [four, six] = must(await a.allocate('old', { pools: ['vpn', 'six'] }));
  const change = { name: 'new', value: 2, requested: ['10.217.0.200'], ifRevision: four.revision };
  const updated = must(await a.update('old', change));
  expect(updated.map(({ address }) => address).sort()).toEqual(['10.217.0.200', six?.address]);
  expect(updated).toMatchObject(Array(2).fill({ name: 'new', value: 2 }));
  expect(must(await b.update('old', change))).toEqual(updated);
  expect(must(await b.update('new', { value: 2, requested: change.requested }))).toEqual(updated);
  expect(must(await b.lookup('new'))).toEqual(updated);
  expect(must(await b.lookup('old'))).toEqual([]);
  expect(await b.update('never', change)).toMatchObject(refused('unknown-name'));
  must(await b.allocate('heir', { requested: [four.address] }));
});

it.each([
  [{ name: 'rival' }, 'name-taken'],
  [{ requested: ['10.217.0.210', 'fd00:217::aa'] }, 'taken'],
  [{ requested: ['10.217.0.1'] }, 'reserved'],
  [{ requested: ['10.1.0.9'] }, 'outside'],
  [{ requested: ['10.217.0.210', '10.217.0.211'] }, 'bad-request'],
  [{ ifRevision: 0 }, 'wrong-revision'],
  [{ ifRevision: 1.5 }, 'bad-option'],
  [{ revision: 1 }, 'bad-option'],
  [{ value: undefined }, 'bad-option'],
  [{ name: '' }, 'bad-name'],
])('update() refuses %j with %s, and changes nothing', async (change: object, code) => {
  must(await a.allocate('rival', { pools: ['six'], requested: ['fd00:217::aa'] }));
  const before = must(await a.allocate('kept', { value: 1 }));
  expect(await b.update('kept', { value: 2, ...change })).toMatchObject(refused(code));
  expect(must(await a.lookup('kept'))).toEqual(before);
});

it('only one of several updates at a revision succeeds, and a reallocated name does not reuse that revision', async () => {
  const [{ revision: ifRevision }] = must(await a.allocate('counter', { value: 0 }));
  const change = { value: 0, ifRevision };
  const results = await Promise.all([a, a, b, b].map((each) => each.update('counter', change)));
  expect(results.filter(({ ok }) => ok)).toHaveLength(1);
  must(await a.release('counter'));
  must(await a.allocate('counter'));
  expect(await a.update('counter', change)).toMatchObject(refused('wrong-revision'));
});

it('watch() reports updates as `allocated` and `released` changes', async () => {
  const changes = must(b.watch({ pools: ['vpn'] }));
  must(await a.allocate('w1', { value: 1, requested: ['10.217.0.220'] }));
  must(await a.update('w1', { value: 2 }));
  must(await a.update('w1', { name: 'w2' }));
  const [last] = must(await a.update('w2', { requested: ['10.217.0.221'] }));
  const seen: string[] = [];
  for await (const { type, name, address, value, revision } of changes) {
    if (name.startsWith('w')) seen.push(`${type} ${name} ${address} ${value}`);
    if (revision === last.revision) break;
  }
  expect(seen).toEqual([
    'allocated w1 10.217.0.220 1',
    'allocated w1 10.217.0.220 2',
    'released w1 10.217.0.220 2',
    'allocated w2 10.217.0.220 2',
    'released w2 10.217.0.220 2',
    'allocated w2 10.217.0.221 2',
  ]);
});

it('values and revisions survive a restart', async () => {
  const first = await open('single', { create: true });
  const before = must(await first.allocate('kept', { value: 1 }));
  await first.close();
  const second = await open('single');
  expect(must(await second.lookup('kept'))).toEqual(before);
  expect(must(await second.update('kept', { value: 2 }))[0].revision).toBeGreaterThan(
    before[0].revision,
  );
});
