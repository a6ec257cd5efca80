// A host loses its state directory, and opens an empty one with `replaces`. Nothing that it still uses may be given away.
import { must, type Ranges } from '@hedgerow/node-agent';
import { expect, it } from 'vitest';
import { fastTuning } from '../support/embedded.ts';
import { freePort } from '../support/freePort.ts';
import {
  listed,
  own,
  patiently,
  pods,
  refused,
  stop,
  useRangePeers,
} from '../support/rangePeers.ts';
import { until } from '../support/until.ts';

const { tryOpen, open, found, add } = useRangePeers();

const noticeOf = ({ agent }: Ranges, code: string) =>
  agent.status().notices?.find((each) => each.code === code);
const loopback = async () => `127.0.0.1:${await freePort()}`;

it('a host that is reinstalled by name chooses no address until confirmRestore(), and says so', async () => {
  const a = await found(pods);
  await add('b', a);
  const lost = await add('host', a);
  const address = must(await lost.allocate('vm'))[0]?.address;
  await stop(lost, a);
  const http = await loopback();
  const readiness = async () => (await fetch(`http://${http}/readyz`)).status;
  const options = { name: 'host', replaces: 'host', http };
  await (await add('empty', a, options)).close();
  const host = await open('empty', options);
  await until('the peer is ready', async () => (await readiness()) === 200);
  expect(host.needsConfirmRestore).toBe(true);
  expect(noticeOf(host, 'names-unverified')?.cause).toBe('awaited');
  expect(await host.allocate('new')).toMatchObject(refused('unverified'));
  expect(await readiness()).toBe(503);
  must(await host.allocate('vm', { address }));
  must(await host.confirmRestore());
  expect([host.needsConfirmRestore, await readiness()]).toEqual([false, 200]);
  expect(noticeOf(host, 'names-unverified')).toBe(undefined);
  expect(must(await host.allocate('new'))[0]?.address).not.toBe(address);

  // The option stays in the configuration, and another machine gets the same name.
  const namesake = await add('namesake', a, { name: 'host' });
  await stop(namesake, a);
  await stop(host, a);
  const restarted = await open('empty', options);
  expect(restarted.needsConfirmRestore).toBe(false);
  expect(must(a.agent.aboutForget(namesake.id)).isGone).toBe(false);
  await stop(restarted, a);
  expect(await tryOpen('third', { ...options, join: must(await a.invite()) })).toMatchObject({
    error: { code: 'ambiguous', message: expect.stringContaining(host.id) },
  });
});

it('in a cluster of two, a name does not force, and an id frees no range that only the lost peer knew', async () => {
  const tuning = { ...fastTuning, heartbeatMs: 500, forgetRestMs: 0, withdrawAfterMs: 500 };
  const listen = [await loopback()];
  let a = await open('a', {
    create: true,
    pools: ['pods=10.244.0.0/21,block=24'],
    tuning,
    listen,
  });
  const lost = await add('b', a, { tuning });
  const known = own(lost);
  await until('a knows the first range', () => listed(a).length === 2);
  await stop(a, lost);
  const cidr = must(await lost.requestRange(patiently))[0]?.cidr;
  await lost.close();
  a = await open('a', { tuning, listen });
  const options = { join: must(await a.invite()), name: 'b', tuning };
  expect(await tryOpen('empty', { ...options, replaces: 'b' })).toMatchObject({
    error: { code: 'cannot-remove', message: expect.stringContaining(`replaces: '${lost.id}'`) },
  });
  const host = await open('empty', { ...options, replaces: lost.id });
  expect(own(host)).toEqual(known);
  const freeingCall = `remove('${lost.id}', { now: true })`;
  // The request outlasts the hold-down of two heartbeats.
  expect(await a.requestRange({ ...patiently, cidr })).toMatchObject({
    error: { code: 'not-ready', message: expect.stringContaining(freeingCall) },
  });
  for (const peer of [a, host])
    expect(noticeOf(peer, 'ranges-unknown')?.remedy).toContain(freeingCall);
  must(await a.remove(lost.id, { now: true }));
  await until('the host gets its range', async () => (await host.requestRange({ cidr })).ok);
  expect(noticeOf(host, 'ranges-unknown')).toBe(undefined);
});

it('the only listed peer founds no second cluster while the other peer is off', async () => {
  const list = {
    pools: [pods],
    replicas: [await loopback()],
    secret: 'ab'.repeat(32),
    listen: undefined,
  };
  const lost = await open('a', list);
  const ranges = own(lost);
  const unlisted = { ...list, listen: [await loopback()] };
  await (await open('b', unlisted)).close();
  await lost.close();
  const options = { ...list, replaces: lost.id };
  // A founder on loopback waits 5 s for objections.
  expect(await tryOpen('empty', { ...options, signal: AbortSignal.timeout(8_000) })).toMatchObject({
    error: { code: 'aborted', message: expect.stringContaining('a cluster exists') },
  });
  await open('b', unlisted);
  expect(own(await open('empty', options))).toEqual(ranges);
});

it('a host inherits ranges that it could not request, from an heir that has removed it', async () => {
  const specs = ['old=10.1.0.0/22', 'narrow=10.2.0.0/22', 'far=10.3.0.0/22'];
  const a = await found(...specs.map((spec) => `${spec},block=24`));
  await add('b', a);
  const lost = await add('host', a);
  const ranges = own(lost).sort();
  const other = own(a).sort()[1];
  const settings = ['disabled=true,quota=1', `range=${other}`, 'zone=east'];
  for (const [at, spec] of specs.entries()) must(await a.setPool(`${spec},${settings[at]}`));
  await stop(lost, a);
  must(await a.remove(lost.id));
  const host = await add('empty', a, { replaces: lost.id, ranges });
  expect(own(host).sort()).toEqual(ranges);
  expect(await host.allocate('new')).toMatchObject(refused('unverified'));
});
