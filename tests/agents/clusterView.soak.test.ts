// The cluster-wide view and the allocation log of docs/how-to/monitoring.md, on three agents.

import { rmSync } from 'node:fs';
import { request } from 'node:http';
import { json } from 'node:stream/consumers';
import { must } from '@hedgerow/core';
import type { ClusterAddress, PoolTotals } from '@hedgerow/node-agent';
import { openAllocator } from '@hedgerow/node-agent/allocator';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { logLines } from '../support/logLines.ts';
import { patienceMs } from '../support/patience.ts';
import { createNodes, formCluster, startReady, untilGuarded } from '../support/processCluster.ts';
import { createHome, hedgerowIpam, networkConfig, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
const patience = { timeout: patienceMs, interval: 1_000 };
const flags = ['--leak-collection', 'off'];
let alder: TestNode;
let birch: TestNode;
let cedar: TestNode;
let requester: AgentProcess;
let owner: AgentProcess;
let third: AgentProcess;
let orders: string;

/** On a busy machine, birch can miss the deadline of a query. The command says so, and is then repeated. */
const replied = (...args: string[]) =>
  until(
    'birch replies',
    async () => {
      const ran = await alder.cli(...args);
      return `${ran.stdout}${ran.stderr}`.includes('birch did not reply') ? undefined : ran;
    },
    120_000,
  );
const shown = async (line: string): Promise<string> => (await replied(...line.split(' '))).stdout;
const listAll = async (...args: string[]): Promise<ClusterAddress[]> => {
  const { code, stdout } = await replied('addr', 'ls', '--all', '--json', ...args);
  expect(code).toBe(0);
  return JSON.parse(stdout);
};

async function add(containerId: string, args: string): Promise<string> {
  const config = networkConfig(birch.place.runDir, { waitMs: 20_000 });
  return addressOf(await callCni({ plugin: hedgerowIpam, verb: 'ADD', containerId, config, args }));
}

const logged = (field: string, value: string) => logLines(birch, field, value);

/** Also checks that the counts of every pool add up. */
async function totals(name = 'default'): Promise<PoolTotals | undefined> {
  const all = await requester.ask<readonly PoolTotals[]>('/v1/cluster/totals');
  for (const { pool: _, missing: __, size, ...counts } of all) {
    expect(Object.values(counts).join()).not.toContain('-');
    expect(Object.values(counts).reduce((sum, each) => sum + BigInt(each), 0n)).toBe(BigInt(size));
  }
  return all.find(({ pool }) => pool === name);
}

beforeAll(async () => {
  const home = createHome(cleanup);
  [alder, birch, cedar] = await createNodes(cleanup, ['alder', 'birch', 'cedar'], home);
  const pools = ['default=10.79.0.0/20,rest=1h,sticky=2h', 'six=fd79::/64,block=120'];
  const start = (node: TestNode) => startReady(node, ...flags);
  const { started } = await formCluster([alder, birch, cedar], pools, start, 'at once');
  [requester, owner, third] = started;
});
afterAll(() => cleanup.run());

it('addr show names the pod or Nomad task group that has an address on another node', async () => {
  orders = await add('db', 'K8S_POD_NAMESPACE=shop;K8S_POD_NAME=orders-0');
  const task = await add(
    'task',
    'NOMAD_NAMESPACE=default;NOMAD_JOB_ID=café;NOMAD_GROUP_NAME=api;NOMAD_REGION=eu',
  );
  await expect.poll(() => shown(`addr show ${orders}`), patience).toContain('shop/orders-0');
  expect(await shown(`addr show ${task}`)).toContain('default/café/api@eu');
  await expect
    .poll(() => logged('address', task), patience)
    .toMatchObject([{ name: 'default/café/api@eu' }]);
});

it("addr show says which member did not reply when the owner's agent has stopped", async () => {
  const address = addressOf(await cedar.cni('ADD', 'web'));
  await expect.poll(() => shown(`addr show ${address}`), patience).toContain('pods/web');
  await untilGuarded([requester, owner, third]);
  await third.stop();
  expect(await shown(`addr show ${address}`)).toContain('unknown: cedar did not reply');
});

it('addr ls --all fetches every page, and replaces control characters in names', async () => {
  const allocator = must(openAllocator({ runDir: birch.place.runDir, network: 'peers' }));
  for (let at = 0; at < 620; at += 1) {
    const pod = `peer-${at}\u001b[2J\n${'é'.repeat(600)}`;
    must(await allocator.allocate({ attachment: `p${at}`, pools: ['six'], pod, waitMs: 20_000 }));
  }
  const listed = await replied('addr', 'ls', '--all', '--json');
  const addresses: ClusterAddress[] = JSON.parse(listed.stdout);
  expect(addresses.map(({ address }) => address)).toEqual(
    (await owner.ask<{ address: string }[]>('/v1/addresses')).map(({ address }) => address),
  );
  expect(listed).toMatchObject({ code: 1, stderr: expect.stringContaining('cedar did not reply') });
  expect((await replied('addr', 'ls', '--all', '--name', 'Zo')).code).toBe(1);
  expect((await shown('addr ls --all --name PEER-619')).trimEnd().split('\n')).toEqual([
    expect.stringContaining('HOST'),
    expect.stringMatching(/birch +peer-619\ufffd\[2J\ufffd/),
    expect.stringContaining('incomplete: cedar'),
  ]);
  await expect.poll(() => logged('network', 'peers').length, patience).toBe(620);
});

it('the pool totals count each address once, and the allocation log records a short-lived container', async () => {
  await add('named', 'K8S_POD_NAMESPACE=shop;K8S_POD_NAME=cache-0');
  const address = await add('brief', '');
  for (const id of ['named', 'brief']) await birch.cni('DEL', id);
  await expect
    .poll(() => totals(), patience)
    .toMatchObject({
      inUse: '2',
      kept: '1',
      cooldown: '1',
      neverAllocatable: '4',
    });
  await expect
    .poll(() => totals('six'), patience)
    .toMatchObject({ inUse: '620', size: `${2n ** 64n}` });
  expect(await shown('pool ls')).toMatch(/default +4096 +2 +1 +1 +0 +0 .*unknown: cedar/s);
  await expect
    .poll(() => logged('name', 'brief'), patience)
    .toMatchObject([
      { code: 'allocated', address },
      { code: 'released', address },
    ]);
  expect(logged('code', 'allocation-gap')).toMatchObject([{ cause: 'start' }]);
});

it("an unreachable owner's addresses do not count as free, and its agent logs missed changes after a restart", async () => {
  const before = await until("the totals include birch's addresses", async () => {
    const found = await totals();
    return found?.inUse === '2' && found;
  });
  await owner.kill();
  expect((await alder.cli('addr', 'show', orders)).stdout).toContain(
    'unknown: birch did not reply',
  );
  expect(Number((await totals())?.free)).toBeLessThan(Number(before.free));
  await add('night', '');
  for (const id of ['night', 'db']) await birch.cni('DEL', id);
  addressOf(await birch.cni('ADD', 'morning'));
  await birch.cni('DEL', 'task');
  const restartedMs = Date.now();
  owner = birch.start(...flags);
  await expect
    .poll(() => logged('name', 'morning'), patience)
    .toMatchObject([{ code: 'allocated' }]);
  const pair = [{ code: 'allocated' }, { code: 'released' }];
  for (const name of ['night', 'shop/orders-0', 'default/café/api@eu'])
    await expect.poll(() => logged('name', name), patience).toMatchObject(pair);
  expect(Date.parse(logged('name', 'night')[1]?.['at'] ?? '')).toBeLessThan(restartedMs);
  expect(logged('cause', 'unreported')).toEqual([]);
});

it("the pool totals count a forgotten member's blocks as held down, and no address of a disabled pool as free", async () => {
  await until(
    'cedar is forgotten',
    async () => (await alder.cli('forget', 'cedar', '--yes')).code === 0,
    120_000,
  );
  await expect.poll(() => totals(), patience).toMatchObject({ unknown: '0', missing: [] });
  await expect.poll(async () => Number((await totals())?.heldDown), patience).toBeGreaterThan(0);
  const address = logged('name', 'morning')[0]?.['address'];
  await alder.json('pool', 'set', 'default', `exclude=${address}/32`, 'disabled=true');
  await expect
    .poll(() => totals(), patience)
    .toMatchObject({ inUse: '1', free: '0', neverAllocatable: '4', unknown: '0' });
});

it('a durable name appears in addr ls, addr show, the pool totals and the allocation log', async () => {
  const name = 'laptop Zoë/9kX+f=';
  await birch.json('addr', 'add', name, '--pool', 'six');
  const addresses = await listAll('--name', name);
  expect(addresses).toMatchObject([{ durable: true, node: { name: 'birch' } }]);
  expect(await shown(`addr show ${addresses[0]?.address}`)).toContain(name);
  await expect.poll(() => totals('six'), patience).toMatchObject({ inUse: '621' });
  await birch.json('addr', 'rm', name);
  await expect
    .poll(() => logged('name', name), patience)
    .toMatchObject([{ code: 'allocated' }, { code: 'released' }]);
});

it('the local API refuses invalid input, with status 400 on the routes that are newer than 0.1.2', async () => {
  const socketPath = `${birch.place.runDir}/api.sock`;
  const headers = { 'content-type': 'application/json' };
  for (const [path, body, status, code] of [
    ['/v1/durable', '{"name":"","pools":["six"]}', 400, 'bad-name'],
    ['/v1/durable', '{"name":"a","pools":["six"],"requested":["junk"]}', 400, 'bad-request'],
    ['/v1/durable', '{"name":"\xff","pools":["six"]}', 400, 'input'],
    ['/v1/durable', '{', 400, 'input'],
    ['/v1/durable/release', '{}', 400, 'bad-option'],
    ['/v1/cluster/addresses?cursor=x', '', 400, 'bad-option'],
    ['/v1/address?address=junk', '', 409, 'address'],
    ['/v1/gc', '{', 400, 'input'],
  ] as const) {
    const reply = await new Promise((resolve) => {
      request({ socketPath, path, headers, method: body ? 'POST' : 'GET' }, async (response) =>
        resolve([response.statusCode, await json(response)]),
      ).end(body, 'latin1');
    });
    expect(reply).toMatchObject([status, { code }]);
  }
  for (const verb of ['add', 'rm'])
    expect((await birch.cli('addr', verb, 'a\ufffd')).stderr).toContain('not valid UTF-8');
});

it('an agent shows durable names after its run directory is wiped, and logs each change once', async () => {
  for (const name of ['stays', 'before', 'during'])
    await birch.json('addr', 'add', name, '--pool', 'six');
  const address = await until('the name is logged', () => logged('name', 'stays')[0]?.['address']);
  const holder = async () =>
    (
      await owner.ask<{ holder: { since: string; claim: string } }>(
        `/v1/address?address=${address}`,
      )
    ).holder;
  const { since } = await holder();
  await birch.json('addr', 'rm', 'before');
  await owner.kill();
  rmSync(birch.place.runDir, { recursive: true });
  owner = birch.start(...flags);
  await expect.poll(holder, patience).toMatchObject({ pod: 'stays', since, claim: '' });
  await expect.poll(() => totals('six'), patience).toMatchObject({ inUse: '2' });
  await until('the name is released', () => birch.json('addr', 'rm', 'during'));
  expect(await listAll()).toMatchObject([{ address, pod: 'stays' }]);
  await birch.json('run-dir', 'accept-loss', '--yes', '--ignore-blind');
  await expect.poll(holder, patience).toMatchObject({ since, claim: expect.stringMatching(/./) });
  await owner.stop();
  expect(logged('name', 'stays')).toHaveLength(1);
  for (const name of ['before', 'during'])
    expect(logged('name', name)).toMatchObject([{ code: 'allocated' }, { code: 'released' }]);
});
