// Hosts in a pool with subnet=block: which ranges they get and keep, and what they say when they lack one.

import { globSync, rmSync } from 'node:fs';
import { must } from '@hedgerow/core';
import { type Agent, type AgentOptions, createAgent } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { openAllocator } from '../../packages/node-agent/src/containers/allocator/index.ts';
import { createCleanup } from '../support/cleanup.ts';
import {
  embedCluster,
  fastTuning,
  foundAndStart,
  joinAndStart,
  quickOptions,
  start,
} from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

/** Returns the options of each host. Their timers and watermarks would close or open an ordinary block at once. */
function hostsIn(home: string, rangesByName: Readonly<Record<string, readonly string[]>> = {}) {
  const tuning = { ...fastTuning, lowFree: 64, highFree: 64, withdrawAfterMs: 1 };
  return (name: string): AgentOptions => ({
    ...quickOptions(home, name),
    tuning,
    ranges: rangesByName[name] ?? [],
  });
}

function rangesOf(agent: Agent): readonly string[] {
  const holdings = agent.status().pools.flatMap((pool) => pool.holdings);
  return holdings.filter(({ use }) => use === 'committed').map(({ prefix }) => prefix);
}

async function untilRanges(agent: Agent, ranges: readonly string[]): Promise<void> {
  await until(`the host has ${ranges}`, () => rangesOf(agent).join() === ranges.join());
}

function untilWaiting(agent: Agent, text: string): Promise<unknown> {
  return until(`the status says "${text}"`, () =>
    agent.status().waiting.some(({ message }) => message.includes(text)),
  );
}

function allocate({ runDir = '' }: AgentOptions, container: string, waitMs = 5_000) {
  const allocator = must(openAllocator({ network: 'test', runDir }));
  return allocator.allocate({
    attachment: { container, interface: 'eth0' },
    pools: ['pods'],
    waitMs,
  });
}

it('idle hosts keep their ranges from a further host, which is told that the pool has too few', async () => {
  const optionsOf = hostsIn(createHome(cleanup));
  const [a, b] = await embedCluster(
    cleanup,
    ['a', 'b'],
    ['pods=10.90.0.0/27,block=28,subnet=block'],
    optionsOf,
  );
  must(await b.untilReady());
  await until('b has a range', () => rangesOf(b).length === 1);
  const before = [a, b].map(rangesOf);
  const c = await joinAndStart(cleanup, optionsOf('c'), must(a.createToken()));
  await untilWaiting(c, 'too few ranges: all 2 are taken');
  must(await c.untilReady());
  expect(await allocate(optionsOf('c'), 'web')).toMatchObject({
    error: { message: expect.stringContaining('too few ranges') },
  });
  expect([a, b].map(rangesOf)).toEqual(before);
});

it('a host opens a second range only when a container waits for it', async () => {
  const options = hostsIn(createHome(cleanup))('a');
  const a = await foundAndStart(cleanup, options, 'pods=10.90.0.0/24,block=29,subnet=block');
  must(await a.untilReady());
  for (const container of ['1', '2', '3', '4', '5']) must(await allocate(options, container));
  await until('the range is full', () => a.status().pools[0]?.free.committed === 0);
  expect([rangesOf(a).length, a.status().waiting]).toEqual([1, []]);
  must(await allocate(options, '6'));
  expect(rangesOf(a)).toHaveLength(2);
});

it('a range reopens with its allocations after a changed machine id is confirmed', async () => {
  const options = hostsIn(createHome(cleanup))('a');
  const on = (digit: string) => ({ ...options, machine: { machine: `${digit.repeat(31)}1` } });
  const first = await foundAndStart(cleanup, on('a'), 'pods=10.90.0.0/24,block=29,subnet=block');
  must(await first.untilReady());
  const web = must(await allocate(options, 'web'));
  await first.stop();
  const suspect = await start(cleanup, on('b'));
  expect(await allocate(options, 'early', 0)).toMatchObject({ ok: false });
  await suspect.stop();

  const confirmed = await start(cleanup, { ...on('b'), adopt: true });
  must(await confirmed.untilReady());
  expect(must(await allocate(options, 'db'))).not.toEqual(web);
  expect(must(await allocate(options, 'web'))).toEqual(web);
  expect(rangesOf(confirmed)).toEqual(['10.90.0.0/29']);
});

it.each([
  ['its directory', '*/pools'],
  ['only its marker, and not a stale allocation', '*/pools/pods/marks/*'],
])('a range that has lost %s stays closed until the loss is accepted', async (_, pattern) => {
  const options = hostsIn(createHome(cleanup))('a');
  const a = await foundAndStart(cleanup, options, 'pods=10.90.0.0/24,block=29,subnet=block');
  must(await a.untilReady());
  must(await allocate(options, 'web'));
  for (const path of globSync(`${options.runDir}/${pattern}`)) rmSync(path, { recursive: true });
  await untilWaiting(a, 'is closed because its allocation records were deleted');
  expect(await allocate(options, 'early', 300)).toMatchObject({ ok: false });

  must(await a.acceptLoss({ ignoreBlind: true }));
  must(await a.untilReady());
  must(await allocate(options, 'db'));
  expect([rangesOf(a), a.status().alarms]).toEqual([['10.90.0.0/29'], []]);
});

it('a static area keeps a subnet for the host that names it, and a second host learns who has it', async () => {
  const [old, other] = ['10.90.0.8/29', '10.90.0.16/29'];
  const optionsOf = hostsIn(createHome(cleanup), { b: [old], c: [old] });
  const pool = 'pods=10.90.0.0/24,block=29,subnet=block,static=10.90.0.0/25';
  const [a, b] = await embedCluster(cleanup, ['a', 'b'], [pool], optionsOf);
  expect(rangesOf(a)).toEqual(['10.90.0.128/29']);
  await untilRanges(b, [old]);
  const c = await joinAndStart(cleanup, optionsOf('c'), must(a.createToken()));
  await untilWaiting(c, `names ${old}, which b uses`);
  expect(rangesOf(c)).toEqual([]);

  for (const container of ['1', '2', '3', '4', '5'])
    must(await allocate(optionsOf('b'), container));
  await untilWaiting(b, `${old}, the range of this host, has no free address left`);
  expect(await allocate(optionsOf('b'), '6', 300)).toMatchObject({ ok: false });
  expect(rangesOf(b)).toEqual([old]);

  await c.stop();
  await untilRanges(await start(cleanup, { ...optionsOf('c'), ranges: [other] }), [other]);
});

it('a range that the option no longer names ends with its last container', async () => {
  const options = { ...hostsIn(createHome(cleanup))('a'), offlineBlocks: 1 };
  const first = await foundAndStart(cleanup, options, 'pods=10.90.0.0/24,block=28,subnet=block');
  must(await first.untilReady());
  must(await allocate(options, 'web'));
  await first.stop();
  const second = await start(cleanup, { ...options, ranges: ['10.90.0.64/28'] });
  await untilRanges(second, ['10.90.0.0/28', '10.90.0.64/28']);
  const allocator = must(openAllocator({ network: 'test', runDir: options.runDir ?? '' }));
  must(allocator.release({ attachment: { container: 'web', interface: 'eth0' } }));
  await untilRanges(second, ['10.90.0.64/28']);
});

it('a range that is no block stops the start, and one outside all pools raises a warning', async () => {
  const options = hostsIn(createHome(cleanup))('a');
  const pools = ['pods=10.90.0.0/16,block=24,subnet=block', 'flat=10.91.0.0/16'];
  await (await foundAndStart(cleanup, options, ...pools)).stop();
  const refusals = {
    '10.90.7.0/25': 'each range of pool pods is a /24, such as 10.90.7.0/24',
    '10.91.7.0/26': 'pool flat gives hosts no ranges',
    birch: 'The option "range" is wrong',
  };
  for (const [range, text] of Object.entries(refusals))
    expect(await createAgent({ ...options, ranges: [range] })).toMatchObject({
      error: { code: 'bad-option', message: expect.stringContaining(text) },
    });
  const agent = await start(cleanup, { ...options, ranges: ['10.92.7.0/24'] });
  must(await agent.untilReady());
  expect(JSON.stringify(agent.status())).toContain('names 10.92.7.0/24, but no pool contains it');
});
