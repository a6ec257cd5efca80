// The migration fence with real agents on loopback. Containers are allocations through the run directory, as plugins make them.

import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { contains, parseAddress, prefixOf } from '@hedgerow/core/address';
import { initCluster } from '@hedgerow/node-agent';
import { openAllocator } from '@hedgerow/node-agent/allocator';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { enter, found, quickOptions, start } from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const pool = 'default';
let cleanup = createCleanup();
let home = '';
let containers = 0;

beforeEach(() => {
  cleanup = createCleanup();
  home = createHome(cleanup);
});
afterEach(() => cleanup.run());

/** No container of these tests has an interface, so the agent would release every held address. */
const optionsOf = (name) => ({ ...quickOptions(home, name), leakCollection: 'off' });

async function joined(sponsor, name) {
  const agent = await enter(cleanup, optionsOf(name), must(sponsor.createToken()));
  must(await agent.untilReady());
  await until(`${name} is known`, () => sponsor.members().some((each) => each.name === name));
  return agent;
}

/** The operator `alder`, and plain members of these names. */
async function cluster(spec, ...names) {
  const alder = await found(cleanup, optionsOf('alder'), `${pool}=${spec}`);
  must(await alder.untilReady());
  const agents = [alder];
  for (const name of names) agents.push(await joined(alder, name));
  return agents;
}

function allocate(name, wish = {}, options = {}) {
  const runDir = join(home, name, 'run');
  const allocator = must(openAllocator({ network: 'net', runDir, ...options }));
  const attachment = `c${containers++}`;
  return allocator.allocate({ attachment, pools: [pool], waitMs: 30_000, ...wish });
}

const addressOn = async (name, ...more) => must(await allocate(name, ...more))[0].address;
const refusalOn = async (name, wish) => (await allocate(name, { waitMs: 0, ...wish })).error;
const isIn = (cidr, address) => contains(prefixOf(cidr), must(parseAddress(address)));
const fencedOn = (agent) => agent.migrations()[0]?.fenced.join(' ');

/** A step, repeated while a busy machine delays confirmations. */
function take(agent, step) {
  return until(`${step.step} is answered`, async () => {
    const taken = await agent.migrate({ pool, ...step });
    return !['unconfirmed', 'not-ready'].includes(taken.error?.code) && taken;
  });
}

async function importSubnet(agent, subnet) {
  must(await take(agent, { step: 'begin', range: [subnet], isPartial: true, isImport: true }));
  must(await take(agent, { step: 'imported', own: [subnet] }));
}

it('moves one subnet a node, begun by a plain member, with an undo on the way', async () => {
  const [alder, birch] = await cluster('10.172.0.0/16', 'birch');
  await importSubnet(birch, '10.172.1.0/24');
  expect((await refusalOn('alder')).message).toMatch(/all remaining addresses .* are fenced/);
  expect((await refusalOn('birch', { requested: ['10.172.0.2'] })).message).toMatch(/is fenced/);
  for (let count = 0; count < 70; count++)
    expect(isIn('10.172.1.0/24', await addressOn('birch'))).toBe(true);

  // An import claims a fenced address, also in a block of another node.
  const adopted = () => addressOn('alder', { requested: ['10.172.200.2'] }, { isAdopting: true });
  expect(await until('the block comes', adopted)).toBe('10.172.200.2');
  expect((await take(birch, { step: 'end' })).error.code).toBe('not-operator');
  expect((await take(alder, { step: 'end' })).error.message).toMatch(/alder \(has not imported\)/);
  await importSubnet(alder, '10.172.200.0/24');
  expect(isIn('10.172.200.0/24', await addressOn('alder'))).toBe(true);

  must(await take(birch, { step: 'undo', range: ['10.172.1.0/24'] }));
  expect((await refusalOn('birch')).message).toMatch(/fenced/);
  expect((await take(alder, { step: 'end' })).error.message).toMatch(/birch \(import undone\)/);
  await importSubnet(birch, '10.172.1.0/24');
  await until('the migration ends', async () => (await take(alder, { step: 'end' })).ok);
  await until('nothing is fenced', () => fencedOn(birch) === '');
  expect(birch.status().migrations).toBeUndefined();
  expect(
    await until('birch gets it', () => addressOn('birch', { requested: ['10.172.9.9'] })),
  ).toBe('10.172.9.9');
});

it('keeps scattered addresses fenced after the end, across a restart and on a node that joins later', async () => {
  const [alder, birch] = await cluster('10.173.0.0/22', 'birch');
  const held = Array.from({ length: 500 }, (_, at) => `10.173.${at >> 7}.${((at * 2) % 256) + 1}`);
  must(await take(birch, { step: 'begin', isImport: true }));
  must(await take(birch, { step: 'imported', held }));
  await until('alder knows', () => alder.migrations()[0].members[1].held.length === 500);
  must(await take(alder, { step: 'end', force: true }));
  const cedar = await joined(alder, 'cedar');
  await until('cedar knows', () => cedar.migrations()[0]?.fencedAddresses === 500);
  const given = [];
  for (const name of ['alder', 'cedar'])
    for (let count = 0; count < 50; count++) given.push(await addressOn(name));
  expect(given.filter((address) => held.includes(address))).toEqual([]);

  await birch.stop();
  const again = await start(cleanup, optionsOf('birch'));
  expect((await refusalOn('birch', { requested: [held[7]] })).message).toMatch(/is fenced/);
  must(await take(again, { step: 'release', held }));
  await until('nothing is fenced', () =>
    [alder, again, cedar].every((each) => fencedOn(each) === ''),
  );
});

it('releases a held address that is on no interface', async () => {
  const alder = await found(cleanup, quickOptions(home, 'alder'), `${pool}=10.174.0.0/24`);
  must(await take(alder, { step: 'begin' }));
  must(await take(alder, { step: 'imported', held: ['10.174.0.9'] }));
  expect(must(await take(alder, { step: 'end' })).fenced).toEqual(['10.174.0.9/32']);
  const isBlind = () => alder.status().waiting.some(({ code }) => code === 'migration');
  await until('it is released, or status says why not', () => fencedOn(alder) === '' || isBlind());
  expect(fencedOn(alder)).toBe(isBlind() ? '10.174.0.9/32' : '');
});

it('lets only an operator fence a pool that is in use, or that has had a migration', async () => {
  const [alder, birch] = await cluster('10.175.0.0/16', 'birch');
  const used = await addressOn('alder');
  await until('it is counted', () =>
    alder.status().pools[0].holdings.some((each) => each.used > 0),
  );
  expect((await take(birch, { step: 'begin' })).error.code).toBe('not-operator');
  await until('alder allocates', () => addressOn('alder'));

  must(await take(alder, { step: 'begin', range: ['10.175.128.0/17'] }));
  must(await take(birch, { step: 'begin', range: ['10.175.129.0/24'], isPartial: true }));
  expect(fencedOn(birch)).toBe('10.175.128.0/17');
  expect(isIn('10.175.0.0/17', await addressOn('birch'))).toBe(true);
  must(await take(alder, { step: 'end', force: true }));
  await until('birch knows', () => fencedOn(birch) === '');
  const range = [`${used}/32`];
  expect((await take(birch, { step: 'undo', range })).error.code).toBe('not-operator');

  expect(must(await take(alder, { step: 'begin', range })).generation).toBe(2);
  const undone = await take(birch, { step: 'undo', range });
  expect(undone.error).toMatchObject({
    code: 'used-elsewhere',
    message: expect.stringMatching(/alder has allocated/),
  });
});

it('fences a pool from its creation', async () => {
  const { stateDir } = optionsOf('alder');
  const pools = [`${pool}=10.176.0.0/16`];
  must(initCluster({ stateDir, cluster: 'test', pools, isMigrating: true }));
  const alder = await start(cleanup, optionsOf('alder'));
  expect((await refusalOn('alder')).message).toMatch(/fenced/);
  must(await alder.untilReady());
  await joined(alder, 'birch');
  expect((await refusalOn('birch')).message).toMatch(/fenced/);
  await alder.stop();
  expect((await refusalOn('alder')).message).toMatch(/fenced/);
});

it.each([
  [{ step: 'begin', range: ['10.9.0.0/24'] }, 'bad-option'],
  [{ step: 'begin', range: [] }, 'bad-option'],
  [{ step: 'hold', held: ['10.177.0.0/30'] }, 'bad-option'],
  [{ step: 'finish' }, 'bad-option'],
  [{ step: 'begin', pool: 'other' }, 'unknown-pool'],
  [{ step: 'imported' }, 'not-migrating'],
  [{ step: 'end' }, 'not-migrating'],
])('refuses %j as %s', async (step, code) => {
  const [alder] = await cluster('10.177.0.0/24');
  expect((await take(alder, step)).error.code).toBe(code);
  expect(alder.migrations()).toEqual([]);
});
