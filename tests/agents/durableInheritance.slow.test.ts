// Real agents are removed in turn, and their durable addresses pass to the others. The tests build on each other.

import { randomUUID } from 'node:crypto';
import { type Agent, type AgentOptions, type DurableAllocation, must } from '@hedgerow/node-agent';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { embedCluster, fastTuning, quickOptions, start } from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
const home = createHome(cleanup);
const optionsOf = (name: string): AgentOptions => ({
  ...quickOptions(home, name),
  tuning: { ...fastTuning, heartbeatMs: 1_000 },
});
const waitMs = 60_000;
const all: DurableAllocation[] = [];
let alder: Agent;
let birch: Agent;
let cedar: Agent;

async function add(agent: Agent, name: string, requested: string[] = []) {
  return must(await agent.allocateDurable({ name, pools: ['lan', 'six'], requested, waitMs }));
}

async function expectAllOnAlder(): Promise<void> {
  await expect
    .poll(async () => new Set(must(await alder.listDurable())), { timeout: waitMs })
    .toEqual(new Set(all));
}

function alarms(agent: Agent, wanted: string): string[] {
  return agent.journal().flatMap(({ cause, message }) => (cause === wanted ? message : []));
}

beforeAll(async () => {
  const pools = ['lan=10.61.0.0/24,block=28,cooldown=0s', 'six=fd61::/112,cooldown=0s'];
  [alder, birch, cedar] = await embedCluster(
    cleanup,
    ['alder', 'birch', 'cedar'],
    pools,
    optionsOf,
  );
  await until('all have guardians', () =>
    [alder, birch, cedar].every((agent) => agent.status().guardians.members.length === 3),
  );
});
afterAll(() => cleanup.run());

test('the heir of a forgotten member inherits its durable names, which work during the hold-down', async () => {
  for (const name of ['\ufeffa b%20\n\0', 'é'.repeat(128), '__proto__'])
    all.push(...(await add(cedar, name)));
  const printer = await add(cedar, 'printer');
  await cedar.stop();
  await until('cedar is forgotten', () => {
    const { state } = must(alder.aboutForget('cedar'));
    if (state === 'none' || state === 'refused') must(alder.forget('cedar'));
    return state === 'done';
  });
  expect(await add(alder, 'printer')).toEqual(printer);
  expect(must(await alder.releaseDurable({ name: 'printer' }))).toEqual(printer);
  await expectAllOnAlder();
});

test('a remote leave passes durable names to the heir, which keeps both addresses of a name that it had too', async () => {
  const own = await add(alder, 'laptop');
  const other = await add(birch, 'laptop');
  all.push(...own, ...other, ...(await add(birch, 'phone')));
  must(await birch.allocate({ pool: 'lan', attachment: 'job', waitMs }));
  must(await alder.orderLeave('birch'));
  await until('birch is leaving', () => birch.leaving().state === 'leaving');
  expect(await birch.releaseDurable({ name: 'phone' })).toMatchObject({
    error: { code: 'leaving' },
  });
  must(birch.release({ attachment: 'job' }));
  await until('birch has left', () => birch.leaving().state === 'left');
  await expectAllOnAlder();
  expect(alarms(birch, 'durable-lost')).toEqual([]);
  expect(alarms(alder, 'durable-duplicate')).toHaveLength(2);
  await alder.stop();
  alder = await start(cleanup, { ...optionsOf('alder'), bootId: randomUUID() });
  await expectAllOnAlder();
  const requested = other.map(({ address }) => address);
  expect(await add(alder, 'laptop')).toEqual(own);
  expect(await add(alder, 'laptop', requested)).toEqual(other);
  await expect(add(alder, 'new', requested)).rejects.toMatchObject({ code: 'taken' });
  must(await alder.releaseDurable({ address: own[0]?.address }));
  expect(await add(alder, 'laptop')).toEqual([other[0], own[1]]);
  expect(must(await alder.releaseDurable({ name: 'laptop' }))).toHaveLength(3);
});

test('the last node refuses a plain leave while it has durable addresses', () => {
  expect(alder.leave()).toMatchObject({ error: { code: 'durable' } });
});
