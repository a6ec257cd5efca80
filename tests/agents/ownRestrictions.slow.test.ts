// A member without a majority obeys its own restriction of a pool at once, and publishes it later without undoing other changes.
import { type Agent, must, type Ranges } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { embedCluster, quickOptions, start } from '../support/embedded.ts';
import { pods, refused, stop, useRangePeers } from '../support/rangePeers.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const { found, add, open } = useRangePeers();
const cleanup = createCleanup();
afterEach(() => cleanup.run());

const poolOf = (agent: Agent) => agent.pools()[0];
const noticeOf = (agent: Agent) =>
  agent.status().notices?.find(({ code }) => code === 'pool-unconfirmed')?.cause;
const beside = (...peers: Ranges[]) => ({ peers: peers.flatMap(({ agent }) => agent.listening) });

it('a program starts with a new restriction, can undo it, and later adds it to the confirmed list', async () => {
  let a = await found(pods);
  let [b, c] = [await add('b', a), await add('c', a)];
  must(await a.requestRange());
  await stop(b, a);
  await stop(c, a);
  await a.close();
  const [own, other] = ['10.244.200.0/24', '10.244.210.0/24'];
  a = await open('a', { pools: [`${pods},exclude=${own},disabled=true`] });
  expect(poolOf(a.agent)).toMatchObject({
    exclude: [],
    unconfirmed: [expect.stringContaining('exclude+=10.244.200.0'), 'disabled=true'],
  });
  expect(noticeOf(a.agent)).toBe('no-majority');
  expect(await a.allocate('web')).toMatchObject(refused('no-space'));
  expect(await a.setPool(`${pods},exclude=10.244.0.0/16`)).toMatchObject({ ok: false });
  await a.close();
  a = await open('a', { pools: [`${pods},exclude=${own},disabled=false`] });
  expect(poolOf(a.agent)?.unconfirmed).toHaveLength(1);
  must(await a.allocate('web'));
  await a.close();

  b = await open('b');
  c = await open('c', beside(b));
  must(await b.setPool(`${pods},exclude+=${other}`));
  a = await open('a', beside(b, c));
  await until('the restriction is confirmed', () => noticeOf(a.agent) === undefined);
  for (const { agent } of [a, b, c]) {
    await expect.poll(() => poolOf(agent)?.exclude).toEqual([own, other]);
    expect(poolOf(agent)?.disabled).toBeUndefined();
  }
});

it('a host without the authority key obeys its exclusion through a restart, until it is withdrawn', async () => {
  const home = createHome(cleanup);
  const optionsOf = (name: string) => quickOptions(home, name);
  const pools = ['lan=10.65.0.0/24,block=28'];
  const [founder, joiner] = await embedCluster(cleanup, ['alder', 'birch'], pools, optionsOf);
  let host = joiner;
  let containers = 0;
  const allocate = (...requested: string[]) =>
    host.allocate({ pool: 'lan', attachment: `c${++containers}`, requested, waitMs: 60_000 });
  const first = must(await allocate());
  const printer = first.address.replace(/\d+$/, (last) => `${Number(last) + 1}`);
  const writer = host.authorities().authorities[0]?.key ?? '';
  await founder.stop();
  await until('the founder is disconnected', () => !host.status().peers[0]?.connected);

  const excluding = host.preparePool('lan', [`exclude+=${printer}`], writer);
  await until('the exclusion is stored', () => noticeOf(host) === 'no-key');
  expect(must(await allocate()).address).not.toBe(printer);
  expect(await excluding).toMatchObject(refused('unconfirmed'));
  await host.stop();
  host = await start(cleanup, optionsOf('birch'));
  expect(await allocate(printer)).toMatchObject(refused('reserved'));

  expect(await host.preparePool('lan', [`exclude-=${printer}`], writer)).toMatchObject(
    refused('same'),
  );
  expect(noticeOf(host)).toBeUndefined();
  must(await allocate(printer));
});
