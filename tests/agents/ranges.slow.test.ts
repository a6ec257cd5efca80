// Tests `openRanges` with real peers on loopback.

import { cpSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createAgent, joinCluster, must, openIpam } from '@hedgerow/node-agent';
import { expect, it } from 'vitest';
import { freePort } from '../support/freePort.ts';
import {
  listed,
  listen,
  own,
  patiently,
  pods,
  pods6,
  refused,
  stop,
  useRangePeers,
} from '../support/rangePeers.ts';
import { until } from '../support/until.ts';

const { dirOf, tryOpen, open, found, add, warned } = useRangePeers();

it('five peers each get a range in both families, even while one member is off and another has never started', async () => {
  const a = await found(pods, pods6);
  const b = await add('b', a);
  const [c, d] = await Promise.all([add('c', a), add('d', b)]);
  must(await joinCluster({ stateDir: dirOf('never'), token: must(b.agent.createToken()) }));
  const ofA = own(a);
  await stop(a, b);
  const e = await add('e', b);
  expect(own(e)).toEqual([expect.stringMatching(/\.0\/24$/), expect.stringMatching(/\/120$/)]);
  const further = await Promise.all([
    c.requestRange(patiently),
    c.requestRange({ ...patiently, pools: ['pods'] }),
  ]);
  expect(further.map((each) => must(each).length)).toEqual([2, 1]);

  const all = [...ofA, ...[b, c, d, e].flatMap(own)].sort();
  expect(new Set(all).size).toBe(13);
  for (const peer of [b, c, d, e]) await expect.poll(() => listed(peer)).toEqual(all);
  expect(must(e.own()).map((range) => range.toIpNum().getSize())).toEqual([256n, 256n]);
  expect(JSON.parse(JSON.stringify(must(e.own())[0])).peer).toMatchObject({ id: e.id, name: 'e' });
});

it('in a full pool, peers keep their unused ranges, and a new peer gets one only after it is returned', async () => {
  const a = await found('pods=10.244.0.0/22,block=24', pods6);
  const [b, c] = [await add('b', a), await add('c', a)];
  const last = must(await a.requestRange(patiently))[0]?.cidr ?? '';
  const before = [a, b, c].map(own);
  expect(await b.requestRange(patiently)).toMatchObject(refused('no-space'));
  expect(await tryOpen('d', { join: must(await a.invite()) })).toMatchObject(refused('no-space'));
  expect([a, b, c].map(own)).toEqual(before);

  expect(await b.returnRange(last)).toMatchObject(refused('outside'));
  must(await a.returnRange(last));
  expect(own(await open('d'))[0]).toBe(last);
  expect(own(a)).not.toContain(last);
});

it('a peer that restarts while all others are off keeps its ranges and allocations, and still allocates', async () => {
  const a = await found('pods=10.244.0.0/24,block=29');
  const [b, c] = [await add('b', a), await add('c', a)];
  await stop(a, c);
  must(await c.requestRange(patiently));
  const [first = '', second = ''] = own(c);
  const web = must(await c.allocate('web', { ranges: [second] }));
  const all = listed(c);
  await Promise.all([b.close(), c.close()]);
  expect(c.own()).toMatchObject(refused('stopped'));

  const alone = await open('c');
  expect(own(alone)).toEqual([first, second]);
  expect(listed(alone)).toEqual(expect.arrayContaining(all));
  expect(must(await alone.allocate('web'))).toEqual(web);
  for (let count = 1; count < 10; count++) must(await alone.allocate(`name ${count}`));
  expect(new Set(must(alone.allocations()).map(({ address }) => address)).size).toBe(10);
  expect(await alone.allocate('more')).toMatchObject(refused('no-space'));
  expect(await alone.returnRange(second)).toMatchObject(refused('held'));
  expect(must(await alone.release('web'))).toEqual(web);
  expect(must(await alone.allocate('more'))[0]?.address).toBe(web[0]?.address);
  expect(await alone.requestRange({ waitMs: 200 })).toMatchObject(refused('not-ready'));
  expect(own(alone)).toEqual([first, second]);
});

it('a watcher gets existing, new, changed and ended ranges, until its peer closes', async () => {
  const a = await found(pods);
  const changes = must(a.watch());
  const next = async () => (await changes.next()).value;
  expect(await next()).toMatchObject({ type: 'added', range: { cidr: own(a)[0] } });
  let b = await open('b', { join: must(await a.invite()), nodeAddresses: ['127.0.0.2'] });
  const at = (address: string, cidr = own(b)[0]) => ({
    cidr,
    peer: { name: 'b', addresses: [address] },
  });
  expect(await next()).toMatchObject({ type: 'added', range: at('127.0.0.2') });
  await b.close();
  b = await open('b', { nodeAddresses: ['127.0.0.3'] });
  const range = at('127.0.0.3');
  expect(await next()).toMatchObject({ type: 'changed', range });
  must(await b.leave());
  expect(await next()).toMatchObject({ type: 'removed', range });
  expect(b.own()).toMatchObject(refused('left'));
  const last = changes.next();
  await a.close();
  expect(await last).toMatchObject({ done: true });
});

it("a stopped peer's ranges go to another peer only after remove() with `now`", async () => {
  const a = await found('pods=10.244.0.0/22,block=24');
  const [b, c] = [await add('b', a), await add('c', a)];
  must(await b.requestRange(patiently));
  const ofC = own(c);
  expect(await a.remove('c')).toMatchObject(refused('cannot-remove'));
  expect(c.agent.leave()).toMatchObject(refused('ranges'));
  await stop(c, a);
  expect(await b.leave()).toMatchObject(refused('cannot-remove'));
  expect(await a.requestRange(patiently)).toMatchObject(refused('no-space'));

  must(await b.remove('c'));
  await until('a knows of the removal', () => must(a.agent.aboutForget(c.id)).isGone);
  const message = expect.stringMatching(`${ofC[0]}.*remove\\('${c.id}', { now: true }\\)`);
  expect(await a.requestRange(patiently)).toMatchObject({ error: { code: 'no-space', message } });
  expect(await b.requestRange({ cidr: ofC[0] })).toMatchObject({
    error: { code: 'taken', message },
  });
  must(await a.remove('c', { now: true }));
  expect(must(await a.requestRange(patiently)).map(({ cidr }) => cidr)).toEqual(ofC);
  expect(await tryOpen('c')).toMatchObject(refused('left'));
});

it('remove() needs `force` to remove one of two peers', async () => {
  const a = await found('pods=10.244.0.0/23,block=24');
  const b = await add('b', a);
  await stop(a, b);
  expect(await b.remove('a')).toMatchObject(refused('not-ready'));
  must(await b.remove('a', { force: true }));
  expect(await b.requestRange(patiently)).toMatchObject(refused('no-space'));
  must(await b.remove('a', { now: true }));
  must(await b.requestRange(patiently));
  expect(listed(b)).toEqual(['10.244.0.0/24', '10.244.1.0/24']);
  expect(await b.leave()).toMatchObject(refused('cannot-remove'));
  expect(own(b)).toHaveLength(2);
});

it('peers found a cluster from a replica list, and do not reuse the range of a peer that lost its volume', async () => {
  const ports = [await freePort(), await freePort(), await freePort()];
  const replicas = ports.map((port) => `127.0.0.1:${port}`);
  const options = { pools: [pods], replicas, secret: 's'.repeat(32), listen: undefined };
  const [a, b, c] = await Promise.all([open('a', options), open('b', options), open('c', options)]);
  const before = [a, b, c].flatMap(own);
  await stop(c, a);
  const all = [...before, ...own(await open('d', options))].sort();
  expect(new Set(all).size).toBe(4);
  await expect.poll(() => listed(a)).toEqual(all);
});

it('a listed peer that was forgotten warns of its old range as it joins anew, and remove() with `now` frees it', async () => {
  const ports = [await freePort(), await freePort(), await freePort()];
  const replicas = ports.map((port) => `127.0.0.1:${port}`);
  const options = { pools: [pods], replicas, secret: 's'.repeat(32), listen: undefined };
  const [a, b, c] = await Promise.all([open('a', options), open('b', options), open('c', options)]);
  const [cidr = ''] = own(c);
  await stop(c, a);
  await until('c is forgotten', () => {
    const { isGone, state } = must(a.agent.aboutForget(c.id));
    if (!isGone && state !== 'running') must(a.agent.forget(c.id, {}));
    return isGone;
  });
  expect(own(await open('c', options))).not.toContain(cidr);
  expect(warned('HEDGEROW_REMOVED')).toEqual([expect.stringContaining(cidr)]);

  // A host's successor would end the former pins within 2 s.
  await sleep(3_000);
  const message = expect.stringContaining(`remove('${c.id}', { now: true })`);
  for (const peer of [a, b])
    expect(await peer.requestRange({ cidr })).toMatchObject({ error: { code: 'taken', message } });
  must(await a.remove(c.id, { now: true }));
  expect(await a.requestRange({ ...patiently, cidr })).toMatchObject({ value: [{ cidr }] });
  must(await b.remove(c.id, { now: true }));
});

it("openRanges fails on a copy of a running peer's state directory, and the original keeps its ranges", async () => {
  const a = await found(pods);
  const [b] = [await add('b', a), await add('c', a)];
  const ofB = own(b);
  await b.close();
  cpSync(dirOf('b'), dirOf('copy'), { recursive: true });
  const original = await open('b');
  expect(await tryOpen('copy')).toMatchObject({ ok: false });
  expect(own(original)).toEqual(ofB);
});

it('createAgent and openIpam refuse a state directory of openRanges, which refuses one of createAgent', async () => {
  const a = await found(pods);
  const ofA = own(a);
  await a.close();
  const place = { stateDir: dirOf('a'), runDir: dirOf('run'), listen };
  expect(await createAgent(place)).toMatchObject(refused('state-kind'));
  expect(await openIpam(place)).toMatchObject(refused('cannot-start'));
  const reopened = await open('a');
  expect(own(reopened)).toEqual(ofA);

  const stateDir = dirOf('agent');
  must(await joinCluster({ stateDir, token: must(reopened.agent.createToken()) }));
  await must(await createAgent({ ...place, stateDir })).stop();
  expect(await tryOpen('agent')).toMatchObject({ error: { cause: 'state-kind' } });
});

it('an embedded agent in a cluster of range peers becomes ready and allocates after it restarts alone', async () => {
  const a = await found(pods);
  const options = { stateDir: dirOf('agent'), runDir: dirOf('run'), listen };
  must(await joinCluster({ stateDir: options.stateDir, token: must(a.agent.createToken()) }));
  const first = must(await createAgent(options));
  must(await first.untilReady());
  await Promise.all([first.stop(), a.close()]);
  await using agent = must(await createAgent(options));
  must(await agent.untilReady({ signal: AbortSignal.timeout(120_000) }));
  expect(await agent.allocate({ attachment: 'web', pool: 'pods' })).toMatchObject({ ok: true });
});
