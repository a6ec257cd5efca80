// A node with offline blocks reboots while the other members are off.

import { randomUUID } from 'node:crypto';
import { must } from '@hedgerow/core';
import { type Agent, type AgentOptions, createAgent } from '@hedgerow/node-agent';
import { afterEach, expect, it, vi } from 'vitest';
import { statusText } from '../../packages/node-agent/src/cli/text/statusText.ts';
import { createCleanup } from '../support/cleanup.ts';
import { foundAndStart, joinAndStart, quickOptions, start } from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(async () => {
  vi.restoreAllMocks();
  await cleanup.run();
});

const hourMs = 3_600_000;
const realNow = Date.now;

function setClock(aheadMs: number): void {
  vi.spyOn(Date, 'now').mockImplementation(() => realNow() + aheadMs);
}

const allocate = (agent: Agent, attachment: string) =>
  agent.allocate({ pool: 'default', attachment, waitMs: 0 });

const untilOffline = (agent: Agent, state: string) =>
  until(`the offline blocks are ${state}`, () => agent.status().offline?.state === state);

it('a node that boots alone uses its offline blocks only before they expire, with a valid clock and the same machine id', async () => {
  const home = createHome(cleanup);
  const hubOptions = quickOptions(home, 'hub');
  const hub = await foundAndStart(cleanup, hubOptions, 'default=10.83.0.0/24,block=29');
  const machine = { machine: `${'a'.repeat(31)}1` };
  const options = { ...quickOptions(home, 'edge'), offlineBlocks: 2, machine };
  let edge = await joinAndStart(cleanup, options, must(hub.createToken()));
  const reboot = async (more: Partial<AgentOptions> = {}): Promise<void> => {
    await edge.stop();
    edge = await start(cleanup, { ...options, bootId: randomUUID(), ...more });
  };
  await until('it has two offline blocks', () => edge.status().offline?.blocks.length === 2);
  const { blocks } = edge.status().offline ?? {};
  await hub.stop();

  await edge.stop();
  setClock(-hourMs);
  await reboot();
  await untilOffline(edge, 'clock-behind');
  expect(edge.status().waiting).toContainEqual(expect.objectContaining({ cause: 'offline-clock' }));
  expect((await allocate(edge, 'early')).ok).toBe(false);

  setClock(11 * hourMs);
  must(await edge.untilReady());
  await until('a container starts', async () => (await allocate(edge, 'first')).ok);
  const status = edge.status();
  expect(status).toMatchObject({ state: 'isolated', offline: { state: 'in-use', blocks } });
  expect(statusText(status, { colour: false }, true)).toMatch(
    /offline blocks {2}this host started alone and can use them until \d{4}-.*Z\n +default +2 of 2 +10\.83\./,
  );

  setClock(13 * hourMs);
  await untilOffline(edge, 'expired');
  await until('plugins are told', () => edge.status().state === 'joining');
  let count = 0;
  await until('plugins stop', async () => {
    const attachment = `late-${count++}`;
    const given = await allocate(edge, attachment);
    must(edge.release({ attachment }));
    return !given.ok && given.error.code === 'silent';
  });

  const back = await start(cleanup, { ...hubOptions, peers: edge.listening });
  await untilOffline(edge, 'standby');
  await until('a container starts again', async () => (await allocate(edge, 'again')).ok);
  expect(edge.status().offline?.blocks).toEqual(blocks);
  await back.stop();

  await reboot({ machine: { machine: `${'b'.repeat(31)}1` } });
  expect(edge.status()).toMatchObject({ state: 'quarantined', offline: { state: 'unconfirmed' } });
  await reboot();
  expect(edge.status().offline).toMatchObject({ state: 'unconfirmed', blocks });
});

it.each([
  [{ offlineBlocks: 1.5 }, /whole number from 0 to 256/],
  [{ offlineBlocks: -1 }, /whole number from 0 to 256/],
  [{ offlineBlocks: 1, tuning: { forgetRestMs: 0 } }, /needs a hold-down/],
])('createAgent refuses %j', async (options, message) => {
  expect(await createAgent({ stateDir: '/nowhere', ...options })).toMatchObject({
    error: { code: 'bad-option', message: expect.stringMatching(message) },
  });
});

it('automatic offline blocks cover all containers in both families through repeated reboots, and skip a small pool', async () => {
  const home = createHome(cleanup);
  const pools = [
    'default=10.83.0.0/20,block=28',
    'six=fd00:83::/64,block=124',
    'small=10.84.0.0/24',
  ];
  const hub = await foundAndStart(cleanup, quickOptions(home, 'hub'), ...pools);
  const options = { ...quickOptions(home, 'edge'), autoOfflineBlocks: true };
  let edge = await joinAndStart(cleanup, options, must(hub.createToken()));
  const startAll = async (): Promise<void> => {
    for (const pool of ['default', 'six'])
      for (let at = 0; at < 40; at++)
        must(await edge.allocate({ pool, attachment: `${pool}-${at}`, waitMs: 30_000 }));
  };
  const marked = () => edge.status().offline?.blocks.map(({ pool }) => pool) ?? [];
  await startAll();
  await until('the offline blocks have room for all containers', () => marked().length >= 6);
  await hub.stop();
  for (let boots = 0; boots < 2; boots++) {
    await edge.stop();
    edge = await start(cleanup, { ...options, bootId: randomUUID() });
    await untilOffline(edge, 'in-use');
    await startAll();
  }
  expect(marked()).toEqual(['default', 'default', 'default', 'six', 'six', 'six']);
  await edge.stop();
  edge = await start(cleanup, { ...options, forgetAfterMs: hourMs });
  expect(edge.status().offline).toBe(undefined);
}, 180_000);
