// Tests how peers of `openRanges` join, leave and are removed, with real peers on loopback.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { must, openIpam, openRanges, type Ranges, type RangesOptions } from '@hedgerow/node-agent';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { freePort } from '../support/freePort.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
let home = '';
let warnings: string[] = [];
beforeEach(() => {
  home = createHome(cleanup);
  warnings = [];
  vi.spyOn(process, 'emitWarning').mockImplementation((message, options) => {
    warnings.push(`${(options as { code?: string }).code} ${message}`);
  });
});
afterEach(async () => {
  await cleanup.run();
  vi.restoreAllMocks();
});

const pools = ['pods=10.244.0.0/16,block=24'];
const at = (port: number) => [`/ip4/127.0.0.1/tcp/${port}`];
/** A removal waits for three heartbeats. All other timers are the defaults. */
const quickRemoval = { tuning: { heartbeatMs: 1_000 } };

async function tryOpen(name: string, more: Partial<RangesOptions> = {}) {
  const opened = await openRanges({ stateDir: join(home, name), name, listen: at(0), ...more });
  if (opened.ok) cleanup.add(name, opened.value.close);
  return opened;
}

const open = async (name: string, more?: Partial<RangesOptions>) => must(await tryOpen(name, more));
const add = async (name: string, sponsor: Ranges, more?: Partial<RangesOptions>) =>
  open(name, { join: must(await sponsor.invite()), ...more });
const own = (peer: Ranges) => must(peer.own()).map(({ cidr }) => cidr);
const listedNames = (peer: Ranges) =>
  must(peer.list())
    .map((range) => range.peer.name)
    .sort();
const refused = (code: string, pattern = '') => ({
  error: { code, message: expect.stringMatching(pattern) },
});

async function stop(peer: Ranges, ...witnesses: Ranges[]) {
  await peer.close();
  await until('the peer is disconnected', () =>
    witnesses.every(({ agent }) => !must(agent.aboutForget(peer.id)).isConnected),
  );
}

/** A donor cannot finish leaving while a grant is unacknowledged, and on a busy machine close() may not wait long enough. */
async function stopOnceAcknowledged(peer: Ranges, ...donors: Ranges[]) {
  await until('all grants are acknowledged', () =>
    [peer, ...donors].every(({ agent }) =>
      agent.status().waiting.every(({ code }) => code !== 'acknowledgement' && code !== 'space'),
    ),
  );
  await stop(peer, ...donors);
}

it('a repeated remove() spares the replacement, and a peer that closed after its first start needs no force', async () => {
  const a = await open('a', { create: true, pools, ...quickRemoval });
  const b = await add('b', a, quickRemoval);
  await add('other', a, quickRemoval);
  const old = await add('c', a, quickRemoval);
  await stop(old, a);
  const replacement = await add('new', b, { name: 'c', ...quickRemoval });
  await until('a lists it', () => listedNames(a).length === 5);
  await until('a is connected to it', () => must(a.agent.aboutForget(replacement.id)).isConnected);
  must(await a.remove('c'));
  const ranges = own(replacement);
  await stop(replacement, a);

  const refusal = refused('ambiguous', `${old.id}.*${replacement.id}`);
  expect(await a.remove('c')).toMatchObject(refusal);
  expect(await a.remove(['c'], { force: true })).toMatchObject(refusal);
  expect(a.agent.forget('c')).toMatchObject(refusal);
  expect(a.agent.planRevocation('c')).toMatchObject(refusal);
  expect(await a.agent.orderLeave('c')).toMatchObject(refusal);
  // The plan advises force for a departed peer while the reclaim of its space is slow.
  const steps = [{ action: 'force-forget', members: [old.id], names: ['c'] }];
  const slowPlan = vi.spyOn(a.agent, 'planRemoval');
  slowPlan.mockReturnValueOnce({ ok: true, value: { steps } } as never);
  must(await a.remove(old.id));
  expect(slowPlan).toHaveBeenCalled();
  expect(own(await open('new', { name: 'c' }))).toEqual(ranges);
});

it('openIpam refuses the name of a removed replica, also on its replacement, and a first start with a name that would change', async () => {
  async function openReplica(folder: string, more: object) {
    const ipam = must(await openIpam({ stateDir: join(home, folder), listen: at(0), ...more }));
    cleanup.add(folder, ipam.close);
    return ipam;
  }
  const founding = { create: true, pools: ['vpn=10.8.0.0/24'] };
  expect(await openIpam({ stateDir: join(home, 'a'), name: 'my host', ...founding })).toMatchObject(
    refused('bad-option', '"my-host"'),
  );
  const a = await openReplica('a', { name: 'a', ...founding });
  const options = { name: 'c', join: must(await a.invite()) };
  const old = await openReplica('old', options);
  must(await a.remove('c'));
  await old.close();
  const replacement = await openReplica('new', options);
  for (const each of [a, replacement])
    expect(await each.remove('c')).toMatchObject(
      refused('ambiguous', `${old.id}.*${replacement.id}`),
    );
  must(await replacement.allocate('laptop'));
});

it('only a later start accepts a name that changes, and remove() gives the ids of the peers that it may mean', async () => {
  const a = await open('a', { create: true, pools });
  expect(await tryOpen('東京', { join: must(await a.invite()) })).toMatchObject(
    refused('bad-option', '"--"'),
  );
  await stop(await add('東京', a, { name: 'tokyo' }), a);
  const tokyo = await open('東京');
  await until('a knows its name', () => must(a.agent.aboutForget(tokyo.id)).name === '--');
  expect(warnings).toEqual([expect.stringMatching(/^HEDGEROW_NAME openRanges.*"--".*"東京"/)]);
  await stop(tokyo, a);
  expect(await a.remove('大阪', { force: true })).toMatchObject(
    refused('unknown-member', tokyo.id),
  );
});

it('with default timers, one of five peers leaves while another is off, but a second one may not', async () => {
  const a = await open('a', { create: true, pools });
  const [b, c, d, off] = [
    await add('b', a),
    await add('c', a),
    await add('d', a),
    await add('off', a),
  ];
  const ofOff = own(off);
  await stopOnceAcknowledged(off, a, b, c, d);
  must(await a.leave({ signal: AbortSignal.timeout(50_000) }));
  await stop(a, b, c, d);
  must(await b.requestRange());
  expect(await c.leave()).toMatchObject(refused('cannot-remove', 'no quorum.*off'));
  expect(own(c)).toHaveLength(1);

  const returned = await add('off', b);
  expect(own(returned)).toEqual(ofOff);
  must(await returned.requestRange());
  must(await c.leave());
});

it('a peer that closes during a request first acknowledges the grant, so that its donor can leave', async () => {
  const a = await open('a', { create: true, pools });
  const ownerOf = (third: number) => must(a.agent.showAddress(`10.244.${third}.9`)).owner?.name;
  // On a busy machine, an attempt may take longer than close() waits.
  await until('a grant is acknowledged by a closing peer', async () => {
    const b = await add('b', a);
    const third = [100, 101, 102, 200, 201, 202].find((each) => ownerOf(each) === 'a') ?? 0;
    const request = b.requestRange({ cidr: `10.244.${third}.0/24` });
    await stop(b, a);
    expect(await request).toMatchObject(refused('stopped'));
    return until('the block has moved', () => ownerOf(third) === 'b', 10_000);
  });
  await until('the donor awaits nothing', () =>
    a.agent.status().waiting.every(({ code }) => code !== 'acknowledgement'),
  );
});

it('a peer whose peers were all replaced says what to do, and has the current list with a new invitation', async () => {
  const a = await open('a', { create: true, pools });
  await stopOnceAcknowledged(await add('late', a), a);
  const [c] = await Promise.all([add('c', a), add('b', a), add('d', a)]);
  must(await a.leave());
  await a.close();

  warnings.length = 0;
  await (await open('late')).close();
  expect(warnings).toEqual([expect.stringMatching(/^HEDGEROW_ALONE .* reach a, .*invite\(\)/)]);
  expect(listedNames(await add('late', c))).toEqual(['b', 'c', 'd', 'late']);
});

it('an invitation works while its inviter is off', async () => {
  const port = await freePort();
  const a = await open('a', { create: true, pools });
  const early = must(await a.invite());
  const b = await open('b', { join: early, listen: at(port) });
  const c = await add('c', a);
  await stop(b, a);
  await stop(c, a);
  const whileAlone = must(await a.invite());
  await open('b', { listen: at(port) });
  await add('c', a);
  await a.close();
  expect(own(await open('d', { join: whileAlone }))).toHaveLength(1);
  // This one is older than every other peer, so it has only the inviter's address.
  expect(await tryOpen('e', { join: early })).toMatchObject(refused('cannot-join', '`peers`'));
  expect(own(await open('e', { join: early, peers: at(port) }))).toHaveLength(1);
});

it('unlisted peers join through the list, never found, and keep a listed peer that lost its volume from founding', async () => {
  const seedPort = await freePort();
  const shared = {
    pools,
    replicas: [`127.0.0.1:${seedPort}`],
    secret: 's'.repeat(32),
    ...quickRemoval,
  };
  const openSeed = () => open('seed', { ...shared, listen: undefined });
  const options = async () => ({ ...shared, listen: at(await freePort()) });
  const ofX = await options();
  expect(await tryOpen('x', { ...ofX, signal: AbortSignal.timeout(1_000) })).toMatchObject(
    refused('aborted'),
  );
  const [x, y, seed] = await Promise.all([open('x', ofX), open('y', await options()), openSeed()]);
  const before = [x, y, seed].flatMap(own);
  await until('all have guardians', () =>
    x.agent.members().every(({ guardians }) => guardians?.members.length === 3),
  );

  await stop(seed, x, y);
  rmSync(join(home, 'seed'), { recursive: true });
  const replacement = await openSeed();
  expect(replacement.agent.network).toBe(x.agent.network);
  expect(new Set([...before, ...own(replacement)]).size).toBe(4);
  await expect.poll(() => listedNames(replacement)).toEqual(['seed', 'seed', 'x', 'y']);

  // The replacement knows no start of the former seed, so a slow read of the register would refuse its call.
  must(await x.remove(seed.id));
  await x.close();
  const reopened = await open('x', ofX);
  expect(own(reopened)).toEqual([before[0]]);
  must(await reopened.leave());
  await reopened.close();
  expect(await tryOpen('x', ofX)).toMatchObject(refused('left'));
});

it('empty listed peers found no cluster if an unlisted peer reaches only one of them', async () => {
  const replicas = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const shared = { pools, replicas, secret: 's'.repeat(32), listen: undefined };
  const ofX = { ...shared, listen: at(await freePort()) };
  const peers = await Promise.all([open('a', shared), open('b', shared), open('x', ofX)]);
  for (const peer of peers) await peer.close();
  await open('x', { ...ofX, replicas: replicas.slice(0, 1) });

  const controller = new AbortController();
  const waiting = new Set<string>();
  const starts = ['new-a', 'new-b'].map((name) => {
    const record = (_: object, line: string) => {
      if (line.includes('A peer that `replicas` lacks has a cluster')) waiting.add(name);
    };
    const log = { debug: record, info: record, warn: record, error: record };
    return tryOpen(name, { ...shared, log, signal: controller.signal });
  });
  const bothWait = until('both wait for the unlisted peer', () => waiting.size === 2);
  await Promise.race([bothWait, ...starts]).finally(() => controller.abort());
  expect(await Promise.all(starts)).toMatchObject([refused('aborted'), refused('aborted')]);
  expect(waiting.size).toBe(2);
});
