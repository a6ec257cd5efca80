// The migration fence with real agents on loopback. Containers are allocations through the run directory, as plugins make them.

import { join } from 'node:path';
import { must, type Refusal, type Result } from '@hedgerow/core';
import { contains, parseAddress, prefixOf } from '@hedgerow/core/address';
import {
  type AddressOptions,
  type Agent,
  type AgentOptions,
  initCluster,
  type MigrationStep,
} from '@hedgerow/node-agent';
import { openAllocator } from '@hedgerow/node-agent/allocator';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { foundAndStart, joinAndStart, quickOptions, start } from '../support/embedded.ts';
import { createHome, createNode } from '../support/testNode.ts';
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
const optionsOf = (name: string): AgentOptions => ({
  ...quickOptions(home, name),
  leakCollection: 'off',
});

async function joined(sponsor: Agent, name: string) {
  const agent = await joinAndStart(cleanup, optionsOf(name), must(sponsor.createToken()));
  must(await agent.untilReady());
  await until(`${name} is known`, () => sponsor.members().some((each) => each.name === name));
  return agent;
}

/** The operator `alder`, and plain members of these names. */
async function cluster(spec: string, ...names: string[]) {
  const alder = await foundAndStart(cleanup, optionsOf('alder'), `${pool}=${spec}`);
  must(await alder.untilReady());
  const agents = [alder];
  for (const name of names) agents.push(await joined(alder, name));
  return agents as [Agent, Agent];
}

function allocate(name: string, wish: AddressOptions = {}, options = {}) {
  const runDir = join(home, name, 'run');
  const allocator = must(openAllocator({ network: 'net', runDir, ...options }));
  const attachment = `c${containers++}`;
  return allocator.allocate({ attachment, pools: [pool], waitMs: 30_000, ...wish });
}

function errorOf(result: Result<unknown>): Refusal {
  if (result.ok) throw new Error(`not refused: ${JSON.stringify(result.value)}`);
  return result.error;
}

const addressOn = async (...args: Parameters<typeof allocate>) =>
  must(await allocate(...args))[0]?.address ?? '';
const refusalOn = async (name: string, wish: AddressOptions = {}) =>
  errorOf(await allocate(name, { waitMs: 0, ...wish }));
const isIn = (cidr: string, address: string) =>
  contains(prefixOf(cidr), must(parseAddress(address)));
const fencedOn = (agent: Agent) => agent.migrations()[0]?.fenced.join(' ');

/** A step, repeated while a busy machine delays confirmations. */
function take(agent: Agent, step: Record<string, unknown>) {
  return until(`${JSON.stringify(step)} is answered`, async () => {
    const taken = await agent.migrate({ pool, ...step } as MigrationStep);
    return (taken.ok || !['unconfirmed', 'not-ready'].includes(taken.error.code)) && taken;
  });
}

async function importSubnet(agent: Agent, subnet: string) {
  must(await take(agent, { step: 'begin', range: [subnet], isPartial: true, isImport: true }));
  must(await take(agent, { step: 'imported', own: [subnet] }));
}

it('a plain member can begin a migration of one subnet per node, which ends only when all have imported', async () => {
  const [alder, birch] = await cluster('10.172.0.0/16', 'birch');
  await importSubnet(birch, '10.172.1.0/24');
  expect((await refusalOn('alder')).message).toMatch(/all remaining addresses .* are fenced/);
  expect((await refusalOn('birch', { requested: ['10.172.0.2'] })).message).toMatch(/is fenced/);
  for (let count = 0; count < 70; count++)
    expect(isIn('10.172.1.0/24', await addressOn('birch'))).toBe(true);

  // An import claims a fenced address, also in a block of another node.
  const adopted = () => addressOn('alder', { requested: ['10.172.200.2'] }, { isAdopting: true });
  expect(await until('the block comes', adopted)).toBe('10.172.200.2');
  expect(errorOf(await take(birch, { step: 'end' })).code).toBe('not-operator');
  expect(errorOf(await take(alder, { step: 'end' })).message).toMatch(/alder \(has not imported\)/);
  await importSubnet(alder, '10.172.200.0/24');
  expect(isIn('10.172.200.0/24', await addressOn('alder'))).toBe(true);

  must(await take(birch, { step: 'undo', range: ['10.172.1.0/24'] }));
  expect((await refusalOn('birch')).message).toMatch(/fenced/);
  expect(errorOf(await take(alder, { step: 'end' })).message).toMatch(/birch \(import undone\)/);
  await importSubnet(birch, '10.172.1.0/24');
  await until('the migration ends', async () => (await take(alder, { step: 'end' })).ok);
  await until('nothing is fenced', () => fencedOn(birch) === '');
  expect(birch.status().migrations).toBeUndefined();
  expect(
    await until('birch gets it', () => addressOn('birch', { requested: ['10.172.9.9'] })),
  ).toBe('10.172.9.9');
});

it('held addresses stay fenced after a migration ends, across a restart and on a node that joins later', async () => {
  const [alder, birch] = await cluster('10.173.0.0/22', 'birch');
  const held = Array.from({ length: 500 }, (_, at) => `10.173.${at >> 7}.${((at * 2) % 256) + 1}`);
  must(await take(birch, { step: 'begin', isImport: true }));
  must(await take(birch, { step: 'imported', held }));
  await until('alder knows', () => alder.migrations()[0]?.members[1]?.held.length === 500);
  must(await take(alder, { step: 'end', force: true }));
  const cedar = await joined(alder, 'cedar');
  await until('cedar knows', () => cedar.migrations()[0]?.fencedAddresses === 500);
  const given: string[] = [];
  for (const name of ['alder', 'cedar'])
    for (let count = 0; count < 50; count++) given.push(await addressOn(name));
  expect(given.filter((address) => held.includes(address))).toEqual([]);

  await birch.stop();
  const again = await start(cleanup, optionsOf('birch'));
  expect((await refusalOn('birch', { requested: held.slice(7, 8) })).message).toMatch(/is fenced/);
  must(await take(again, { step: 'release', held }));
  await until('nothing is fenced', () =>
    [alder, again, cedar].every((each) => fencedOn(each) === ''),
  );
});

it('an agent releases a held address that is on no interface, unless it is blind', async () => {
  const alder = await foundAndStart(cleanup, quickOptions(home, 'alder'), `${pool}=10.174.0.0/24`);
  must(await take(alder, { step: 'begin' }));
  must(await take(alder, { step: 'imported', held: ['10.174.0.9'] }));
  expect(must(await take(alder, { step: 'end' })).fenced).toEqual(['10.174.0.9/32']);
  const isBlind = () => alder.status().waiting.some(({ code }) => code === 'migration');
  await until('it is released, or status says why not', () => fencedOn(alder) === '' || isBlind());
  expect(fencedOn(alder)).toBe(isBlind() ? '10.174.0.9/32' : '');
});

it('only an operator can fence a pool that is in use, or that has had a migration', async () => {
  const [alder, birch] = await cluster('10.175.0.0/16', 'birch');
  const used = await addressOn('alder');
  await until('it is counted', () =>
    alder.status().pools[0]?.holdings.some((each) => each.used > 0),
  );
  expect(errorOf(await take(birch, { step: 'begin' })).code).toBe('not-operator');
  await until('alder allocates', () => addressOn('alder'));

  must(await take(alder, { step: 'begin', range: ['10.175.128.0/17'] }));
  must(await take(birch, { step: 'begin', range: ['10.175.129.0/24'], isPartial: true }));
  expect(fencedOn(birch)).toBe('10.175.128.0/17');
  expect(isIn('10.175.0.0/17', await addressOn('birch'))).toBe(true);
  must(await take(alder, { step: 'end', force: true }));
  await until('birch knows', () => fencedOn(birch) === '');
  const range = [`${used}/32`];
  expect(errorOf(await take(birch, { step: 'undo', range })).code).toBe('not-operator');

  expect(must(await take(alder, { step: 'begin', range })).generation).toBe(2);
  const undone = await take(birch, { step: 'undo', range });
  expect(errorOf(undone)).toMatchObject({
    code: 'used-elsewhere',
    message: expect.stringMatching(/alder has allocated/),
  });
});

it('a pool that is created as migrating is fenced from the start', async () => {
  const { stateDir } = optionsOf('alder');
  const pools = [`${pool}=10.176.0.0/16`];
  must(initCluster({ stateDir, cluster: 'test', pools, isMigrating: true }));
  const alder = await start(cleanup, optionsOf('alder'));
  expect((await refusalOn('alder')).message).toMatch(/fenced|the agent is starting/);
  must(await alder.untilReady());
  await until('the refusal says why', async () =>
    /fenced/.test((await refusalOn('alder')).message),
  );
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
])('migrate() refuses %j with %s', async (step, code) => {
  const [alder] = await cluster('10.177.0.0/24');
  expect(errorOf(await take(alder, step)).code).toBe(code);
  expect(alder.migrations()).toEqual([]);
});

it('the CLI begins, shows and ends a migration, and the plugin names the fence in its refusals', async () => {
  const node = await createNode(cleanup, home, 'alder');
  await node.init(`${pool}=10.178.0.0/24`, '--migrating');
  await node.start().untilReady();
  const refused = await node.cni('ADD', 'early', { waitMs: 0 });
  expect(JSON.stringify(refused)).toMatch(/addresses of pool default are fenced/);
  const { stdout } = await node.cli('status');
  expect(stdout).toMatch(/migration of pool default {2}open: this host holds back 256 addresses/);
  expect(stdout).toMatch(/Import on alder\..*hedgerow migration end default/);

  await node.json('pool', 'add', 'lan=10.179.0.0/24', '--migrating', '--yes');
  const early = await node.cni('ADD', 'lan', { pool: 'lan', waitMs: 0 });
  expect(JSON.stringify(early)).toMatch(/addresses of pool lan are fenced/);
  expect((await node.cli('migration', 'end')).stderr).toMatch(/Name the pool: default or lan/);
  expect((await node.cli('migration', 'end', 'lan')).stderr).toMatch(/alder .* add --force/);
  expect((await node.cli('migration', 'release', '10.178.0.9')).stderr).toMatch(/does not hold/);
  await node.json('migration', 'end', 'lan', '--force');
  await node.json('migration', 'end', '--force');
  expect(addressOf(await node.cni('ADD', 'late'))).toMatch(/^10\.178\.0\./);
  expect(await node.json('migration', 'begin', pool, '--range', '10.178.0.128/25')).toMatchObject({
    generation: 2,
    fencedAddresses: 128,
  });
});
