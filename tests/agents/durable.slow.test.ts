// Durable allocations beside other features, on one cluster of real agents. The tests build on each other.

import { randomUUID } from 'node:crypto';
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { encodeEntry, signProperties } from '@hedgerow/core/internal/entries';
import { type Agent, type AgentOptions, loadAuthority, must } from '@hedgerow/node-agent';
import { openAllocator } from '@hedgerow/node-agent/allocator';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { neededDiskConfirmation } from '../../packages/node-agent/src/cli/diskOverride.ts';
import { withFlagNames } from '../../packages/node-agent/src/cli/flagNames.ts';
import { createCleanup } from '../support/cleanup.ts';
import { callCni } from '../support/cni.ts';
import {
  embedCluster,
  fastTuning,
  foundAndStart,
  joinAndStart,
  quickOptions,
  start,
} from '../support/embedded.ts';
import { createHome, hedgerowIpam, networkConfig } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
const home = createHome(cleanup);
const optionsOf = (name: string): AgentOptions => ({
  ...quickOptions(home, name),
  tuning: { ...fastTuning, heartbeatMs: 1_000 },
});
const runDir = `${home}/birch/run`;
const waitMs = 60_000;
const names = [
  'q2V/9kX+fT0=',
  'é'.repeat(128),
  '../..',
  'a b:c\n\0\u001b[2J',
  'answered',
  '__proto__',
];
let alder: Agent;
let birch: Agent;
let cedar: Agent;
let bootId: string;
const logged: object[] = [];
const record = (fields: object): void => void logged.push(fields);
const log = { debug() {}, info: record, warn: record, error: record };

async function add(name: string, pools = ['lan'], requested: string[] = []): Promise<string[]> {
  return must(await birch.allocateDurable({ name, pools, requested, waitMs })).map(
    ({ address }) => address,
  );
}

async function reboot(meanwhile?: () => void): Promise<void> {
  await birch.stop();
  meanwhile?.();
  bootId = randomUUID();
  birch = await start(cleanup, { ...optionsOf('birch'), bootId });
}

function losses(agent: Agent): string[] {
  return agent.journal().flatMap(({ cause, message }) => (cause === 'durable-lost' ? message : []));
}

const refused = (code: string) => ({ error: { code } });

beforeAll(async () => {
  const pools = [
    'lan=10.61.0.0/24,block=28',
    'six=fd61::/112',
    'vms=10.62.0.0/28,block=32,sticky=1h',
  ];
  const agents = await embedCluster(cleanup, ['alder', 'birch', 'cedar', 'elm'], pools, (name) =>
    name === 'alder' ? { ...optionsOf(name), log } : optionsOf(name),
  );
  [alder, birch, cedar] = agents;
  await agents[3].untilReady();
  await until('birch has four guardians', () => birch.status().guardians.members.length === 4);
});
afterAll(() => cleanup.run());

test('a durable name with any characters gets one address of each pool, also from concurrent calls', async () => {
  const all = await Promise.all([...names, ...names].map((name) => add(name, ['lan', 'six'])));
  expect(all.slice(names.length)).toEqual(all.slice(0, names.length));
  expect(new Set(all.flat()).size).toBe(2 * names.length);
  expect(new Set(must(await birch.listDurable()).map(({ name }) => name))).toEqual(new Set(names));
  for (const row of birch.addresses())
    expect(row).toMatchObject({ durable: true, pod: expect.stringMatching(/^\P{Cc}+$/u) });
});

test('an attachment name with any characters also works for a non-durable allocation', async () => {
  for (const attachment of names) {
    const wish = { pool: 'lan', attachment, waitMs };
    const first = must(await birch.allocate(wish));
    expect(must(await birch.allocate(wish))).toEqual(first);
    must(birch.release({ attachment }));
  }
  expect(birch.addresses()).toHaveLength(2 * names.length);
});

test('a durable name can request an address, and a refused request allocates nothing', async () => {
  expect(await add('router', ['lan'], ['10.61.0.77'])).toEqual(['10.61.0.77']);
  const before = birch.addresses();
  for (const [code, request] of [
    ['bad-name', { name: '' }],
    ['bad-name', { name: 'x'.repeat(257) }],
    ['bad-name', { name: '\ud800' }],
    ['bad-option', { pools: [] }],
    ['bad-option', { waitMs: -1 }],
    ['bad-request', { requested: ['junk'] }],
    ['unknown-pool', { pools: ['wan'] }],
    ['outside', { requested: ['10.1.1.1'] }],
    ['taken', { requested: ['10.61.0.77'] }],
    ['held', { name: 'router', requested: ['10.61.0.78'] }],
    ['aborted', { signal: AbortSignal.abort() }],
  ] as const)
    expect(
      await birch.allocateDurable({ name: 'new', pools: ['six', 'lan'], ...request }),
    ).toMatchObject(refused(code));
  await expect.poll(() => birch.addresses(), { timeout: waitMs }).toEqual(before);
});

test('a durable name is released pool by pool, and only then can another node request its address', async () => {
  const [, ...requested] = await add('mover', ['six', 'vms']);
  const request = { name: 'other', pools: ['vms'], requested, waitMs: 1_000 };
  const refusal = async (agent: Agent) => JSON.stringify(await agent.allocateDurable(request));
  expect(await refusal(birch)).toContain('in use by mover (a durable name)');
  await expect
    .poll(() => refusal(cedar), { timeout: waitMs })
    .toContain('a durable name or a container there uses the address');
  expect(await birch.releaseDurable({ address: 'junk' })).toMatchObject(refused('bad-request'));
  for (const pool of ['vms', 'six'])
    expect(must(await birch.releaseDurable({ name: 'mover', pools: [pool] }))).toMatchObject([
      { pool },
    ]);
  must(await cedar.allocateDurable({ ...request, waitMs }));
  must(await cedar.releaseDurable({ name: 'other' }));
});

test('agent methods accept an options object in place of booleans, and refuse a misspelled key', async () => {
  const { address } = must(await birch.allocate({ pool: 'lan', attachment: 'job', waitMs }));
  const typo = { forse: true } as never;
  for (const result of [
    birch.releaseAddress(address, typo),
    birch.releaseAddress(address, { force: 'no' } as never),
    birch.leave(typo),
    alder.changeKey(typo),
    alder.changeKey({} as never, true),
    alder.forget('birch', typo),
    await birch.acceptLoss(typo),
    await birch.listClusterAddresses(typo),
    await birch.releaseDurable({ name: 'router', pool: 'six' } as never),
    await birch.allocateDurable({ name: 'new', pools: ['lan'], address } as never),
  ])
    expect(result).toMatchObject(refused('bad-option'));
  await expect(birch.collectGarbage(typo)).rejects.toMatchObject({ code: 'bad-option' });
  for (const dryRun of [true, false])
    expect(await birch.collectGarbage({ dryRun })).toMatchObject({ dryRun });
  expect(await birch.acceptLoss({ ignoreBlind: true })).toEqual(await birch.acceptLoss(true));
  expect(alder.changeKey({ isEnd: true })).toMatchObject(refused('key-change'));
  expect(birch.releaseAddress(address, { force: false }).ok).toBe(false);
  must(birch.releaseAddress(address, { force: true }));
});

test('only releaseDurable releases a durable address, even if its attachment directory was removed', async () => {
  const network = 'hedgerow.durable';
  const before = birch.addresses().map(({ address }) => address);
  expect(birch.releaseAddress('10.61.0.77', true)).toMatchObject(refused('durable'));
  expect(openAllocator({ network, runDir })).toMatchObject(refused('bad-name'));
  const { container = '' } = must(birch.showAddress('10.61.0.77')).holder ?? {};
  expect(birch.release({ attachment: { network, container, interface: 'lib0' } })).toMatchObject(
    refused('bad-name'),
  );
  for (const name of ['pods', network]) {
    const config = {
      ...networkConfig(runDir, { pool: 'lan' }),
      name,
      cniVersion: '1.1.0',
      'cni.dev/valid-attachments': [],
    };
    expect((await callCni({ plugin: hedgerowIpam, verb: 'GC', config, containerId: '' })).ok).toBe(
      name === 'pods',
    );
    await callCni({
      plugin: hedgerowIpam,
      verb: 'DEL',
      config,
      containerId: container,
      ifname: 'lib0',
    });
  }
  const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  rmSync(`${runDir}/${boot}/attachments/${network}/${container}:lib0`, { recursive: true });
  expect((await birch.collectGarbage()).leaks).toEqual([]);
  expect(birch.addresses().map(({ address }) => address)).toEqual(before);
  expect(must(await birch.releaseDurable({ address: '10.61.0.77' }))).toMatchObject([
    { name: 'router' },
  ]);
  expect(must(await birch.releaseDurable({ name: 'router' }))).toEqual([]);
  expect(birch.addresses()).toHaveLength(before.length - 1);
});

test('durable allocations and releases made after a backup survive the restore of that backup', async () => {
  const { stateDir } = optionsOf('birch');
  const reused = await add('old');
  await reboot(() => cpSync(stateDir, `${home}/snapshot`, { recursive: true }));
  await birch.untilReady();
  must(await birch.releaseDurable({ name: 'old' }));
  await add('new', ['lan'], reused);
  await reboot(() => {
    rmSync(stateDir, { recursive: true });
    cpSync(`${home}/snapshot`, stateDir, { recursive: true });
  });
  expect(await add('old')).not.toEqual(reused);
  expect(await add('new')).toEqual(reused);
  await until('the list has the name again', () =>
    birch.addresses().some(({ pod }) => pod === 'new'),
  );
  expect(losses(birch)).toEqual([]);
});

test('a durable address survives a reboot in a pool that is disabled, excludes it, or serves another zone', async () => {
  const pools = ['lan', 'six', 'vms'];
  const held = await add('vm', pools);
  expect(
    (await alder.allocate({ pool: 'vms', attachment: 'c', requested: held.slice(2), waitMs: 500 }))
      .ok,
  ).toBe(false);
  const authority = must(loadAuthority(`${optionsOf('alder').stateDir}/authority.key`));
  for (const [pool, change] of [
    ['lan', `exclude=${held[0]}`],
    ['vms', 'zone=elsewhere'],
    ['six', 'disabled=true'],
  ] as const) {
    const plan = must(alder.planPool(pool, [change], authority.member));
    must(alder.publishMembership([encodeEntry(signProperties(authority, plan.change))]));
  }
  await until('birch knows', () => birch.pools().some(({ disabled }) => disabled));
  const before = birch.addresses();
  await reboot();
  expect(await add('vm', pools)).toEqual(held);
  await expect.poll(() => birch.addresses(), { timeout: waitMs }).toEqual(before);
  expect((await birch.allocateDurable({ name: 'late', pools: ['six'], waitMs: 0 })).ok).toBe(false);
  expect(await birch.allocateDurable({ name: 'late', pools: ['vms'] })).toMatchObject(
    refused('outside'),
  );
});

test('forget releases durable addresses only if given their exact count, and the forgotten node then drops its claims', async () => {
  const rows = birch.addresses();
  const count = rows.length;
  await until('alder knows the number', () => must(alder.aboutForget('birch')).durable === count);
  await birch.stop();
  const forget = (releaseDurable?: number) => {
    must(alder.forget('birch', { releaseDurable }));
    return until('it ends', () => {
      const report = must(alder.aboutForget('birch'));
      return report.state !== 'running' && report;
    });
  };
  await until('only the number is wrong', async () =>
    (await forget(count - 1)).message?.includes(`released: ${count} on birch`),
  );
  expect((await forget(count + 1)).state).toBe('refused');
  expect((await forget(count)).state).toBe('done');
  await expect
    .poll(() => logged, { timeout: waitMs })
    .toContainEqual(expect.objectContaining({ code: 'allocation-gap', cause: 'forget' }));
  const requested = rows
    .filter(({ pod, pool }) => pod === 'new' && pool === 'lan')
    .map(({ address }) => address);
  const move = () => alder.allocateDurable({ name: 'new', pools: ['lan'], requested, waitMs: 500 });
  await expect
    .poll(async () => withFlagNames(JSON.stringify(await move())), { timeout: waitMs })
    .toMatch(/in case a forgotten host still has it.*hedgerow status/);
  birch = await start(cleanup, { ...optionsOf('birch'), bootId });
  await until('the claims are gone', () => birch.addresses().length === 0);
  expect(await birch.allocateDurable({ name: 'vm', pools: ['lan'], waitMs: 0 })).toMatchObject(
    refused('not-ready'),
  );
});

test('leave releases durable addresses only if given their exact count', async () => {
  const request = { name: 'peer', pools: ['lan'], waitMs };
  must(await cedar.allocateDurable(request));
  expect(cedar.leave({ releaseDurable: 2 })).toMatchObject(refused('durable'));
  must(cedar.leave({ releaseDurable: 1 }));
  expect(await cedar.allocateDurable({ ...request, name: 'late' })).toMatchObject(
    refused('leaving'),
  );
  await until('cedar has left', () => cedar.leaving().state === 'left');
  expect(losses(cedar)).toEqual([]);
});

test('a restored sole member recovers later durable allocations from its run directory, and logs those that it lost', async () => {
  const options = optionsOf('sole');
  let sole = await foundAndStart(cleanup, options, 'lan=10.63.0.0/24,block=27');
  const allocate = async (name: string, ...requested: string[]) =>
    must(await sole.allocateDurable({ name, pools: ['lan'], requested, waitMs }));
  const kept = [...(await allocate('early', '10.63.0.20'))];
  await sole.stop();
  cpSync(options.stateDir, `${home}/sole/snapshot`, { recursive: true });
  sole = await start(cleanup, options);
  for (const name of names) kept.push(...(await allocate(name)));
  await allocate('in a new block', '10.63.0.200');
  must(await sole.releaseDurable({ name: 'early' }));
  must(await sole.allocate({ pool: 'lan', attachment: 'job', requested: ['10.63.0.20'], waitMs }));
  await sole.stop();
  rmSync(options.stateDir, { recursive: true });
  cpSync(`${home}/sole/snapshot`, options.stateDir, { recursive: true });
  sole = await start(cleanup, { ...options, alone: true });
  expect(new Set(must(await sole.listDurable()))).toEqual(new Set(kept));
  await expect
    .poll(() => losses(sole), { timeout: waitMs })
    .toEqual([
      expect.stringContaining('10.63.0.20 of early cannot be claimed'),
      expect.stringContaining('10.63.0.200 of in a new block'),
    ]);
  kept.push(...(await allocate('in a new block', '10.63.0.200')));
  await sole.stop();
  sole = await start(cleanup, { ...options, bootId: randomUUID() });
  expect(new Set(must(await sole.listDurable()))).toEqual(new Set(kept));
  expect(losses(sole)).toEqual([]);
});

test('a restored host of two chooses no durable address until an operator confirms its disk', async () => {
  const options = optionsOf('first');
  let first = await foundAndStart(cleanup, options, 'lan=10.64.0.0/24');
  let second = await joinAndStart(cleanup, optionsOf('second'), must(first.createToken()));
  const allocate = (name: string, ...requested: string[]) =>
    first.allocateDurable({ name, pools: ['lan'], requested, waitMs });
  async function restart(more: Partial<AgentOptions>, meanwhile?: () => void): Promise<void> {
    await first.stop();
    meanwhile?.();
    first = await start(cleanup, {
      ...options,
      bootId: randomUUID(),
      peers: second.listening,
      ...more,
    });
    must(await first.untilReady());
  }
  must(await second.untilReady());
  const early = must(await allocate('early'));
  await restart({}, () => cpSync(options.stateDir, `${home}/first/snapshot`, { recursive: true }));
  await second.stop();
  const [printer] = must(await allocate('printer'));
  await first.stop();
  second = await start(cleanup, optionsOf('second'));
  await restart({}, () => {
    rmSync(options.stateDir, { recursive: true });
    cpSync(`${home}/first/snapshot`, options.stateDir, { recursive: true });
  });
  const refusal = { error: { code: 'restored', message: expect.stringContaining('`alone`') } };
  expect(await allocate('new')).toMatchObject(refusal);
  await restart({});
  expect(neededDiskConfirmation(first.status())).toEqual({ ok: true, value: 'alone' });
  expect(await allocate('new')).toMatchObject(refusal);
  expect(must(await allocate('early'))).toEqual(early);
  must(await allocate('printer', printer?.address ?? ''));
  await restart({ alone: true });
  await restart({});
  expect(must(await allocate('new'))).not.toMatchObject([{ address: printer?.address }]);
});

test('400 concurrent durable allocations on two nodes get different addresses', async () => {
  const east = await foundAndStart(cleanup, optionsOf('east'), 'vpn=10.64.0.0/20');
  const west = await joinAndStart(cleanup, optionsOf('west'), must(east.createToken()));
  await west.untilReady();
  const calls = Array.from({ length: 400 }, (_, at) =>
    (at % 2 ? east : west).allocateDurable({ name: `peer-${at}`, pools: ['vpn'], waitMs: 120_000 }),
  );
  expect(new Set((await Promise.all(calls)).map((each) => must(each)[0]?.address)).size).toBe(400);
});
