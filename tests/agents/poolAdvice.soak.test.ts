// Each test provokes a refusal of the plugin or of `hedgerow pool`, does what it advises, and sees the problem end.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { followAdvice, type Placeholders, refusalText } from '../support/advice.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, type CniAnswer, callCni } from '../support/cni.ts';
import { createNodes, formCluster, startReady } from '../support/processCluster.ts';
import { hedgerowIpam, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
let node: TestNode;
let containers = 0;
beforeAll(async () => {
  [node] = await createNodes(cleanup, ['alder']);
  await formCluster([node], ['default=10.90.0.0/24'], (each) => startReady(each, '--zone', 'east'));
});
afterAll(() => cleanup.run());

/** ADD for a new container. `main`: the keys beside `ipam`. */
function add(keys: object, main: object = {}): Promise<CniAnswer> {
  const ipam = { type: 'hedgerow-ipam', runDir: node.place.runDir, waitMs: 20_000, ...keys };
  const config = { cniVersion: '1.0.0', name: 'pods', ipam, ...main };
  return callCni({ plugin: hedgerowIpam, verb: 'ADD', containerId: `c${containers++}`, config });
}

const refusal = async (keys: object, main?: object): Promise<string> =>
  refusalText(await add(keys, main));

/** Waits, because the agent publishes a changed pool to the plugin after the command has ended. */
const allocate = (keys: object, main?: object): Promise<string> =>
  until('ADD succeeds', async () => addressOf(await add(keys, main)));

const follow = (text: string, start: string, placeholders?: Placeholders): Promise<string> =>
  followAdvice(node, text, start, placeholders);

/** Allocates every address of the network, and returns the refusal that follows. */
async function fill(keys: object, main?: object): Promise<string> {
  await allocate(keys, main);
  for (;;) {
    const answer = await add(keys, main);
    if (!answer.ok) return refusalText(answer);
  }
}

async function addPool(definition: string): Promise<void> {
  expect(await node.cli('pool', 'add', definition, '--yes')).toMatchObject({ code: 0 });
  const [name] = definition.split('=');
  await until('the plugin knows the pool', async () => {
    const { answer } = await add({ pools: [name], exclude: ['0.0.0.0/0'], waitMs: 0 });
    return answer?.details?.includes('pool add') === false;
  });
}

describe('a subnet without a pool', () => {
  const slice = (first: string, last: string): object => ({
    subnet: 'fd91::/64',
    rangeStart: `fd91::${first}`,
    rangeEnd: `fd91::${last}`,
    gateway: 'fe80::1',
  });
  const nerdctl = { subnet: '10.91.2.0/24', gateway: '10.91.2.1', ipRange: '10.91.2.128/25' };
  it.each([
    [{ type: 'macvlan' }, { subnet: '10.91.1.0/24', rangeStart: '10.91.1.250' }, /1\.25[0-4]$/],
    [{ type: 'ipvlan' }, { ranges: [[slice('10', '11'), slice('20', '21')]] }, /::[12][01]$/],
    [{ type: 'bridge', isGateway: true }, { ranges: [[nerdctl]] }, /2\.(12[89]|1[3-9].|2..)$/],
    [{ type: 'bridge', isGateway: true }, { subnet: '10.92.0.0/16' }, /^10\.92\.\d+\.2$/],
    [{ type: 'bridge', isGateway: true }, { subnet: 'fd92::/64' }, /^fd92:/],
  ])('%j with %j gets an address of the advised pool', async (main, keys, address) => {
    expect(await follow(await refusal(keys, main), 'pool add')).not.toContain('warning');
    expect(await allocate(keys, main)).toMatch(address);
  });

  it('a subnet that is wider than its pool works after the advised growth, and a narrower one as rewritten', async () => {
    await addPool('wide=10.93.0.0/25');
    const [, subnet] = /write (\S+)/.exec(await refusal({ subnet: '10.93.0.0/26' })) ?? [];
    await allocate({ subnet });
    await follow(await refusal({ subnet: '10.93.0.0/24' }), 'pool grow');
    await allocate({ subnet: '10.93.0.0/24' });
  });

  it('a LAN inside a wider pool keeps its prefix length', async () => {
    await addPool('site=10.93.4.0/23,routes=none');
    const [subnet, main] = ['10.93.5.0/24', { type: 'macvlan' }];
    expect(await refusal({ subnet }, main)).toMatch(/pool site .*`ipam.pools`.*`ipam.subnets`/);
    const { answer } = await add({ pools: ['site'], subnets: [{ subnet }] }, main);
    expect(answer?.ips?.[0]?.address).toMatch(/^10\.93\.5\.\d+\/24$/);
  });
});

describe('a full network', () => {
  it('with a subnet needs the grown pool and its new prefix', async () => {
    await addPool('full=10.94.0.0/29');
    const keys = { subnet: '10.94.0.0/29' };
    const text = await fill(keys);
    expect(text).toMatch(/pool grow full CIDR`, and then set ipam.subnet to that CIDR/);
    expect(await follow(text, 'pool grow', { CIDR: '10.94.0.0/28' })).toContain('"subnet"');
    const subnet = await until('the advice names the grown prefix', async () => {
      return /set ipam.subnet to ([\d./]+)/.exec(await refusal(keys))?.[1];
    });
    await allocate({ subnet });
  });

  it('that names its pool needs only the grown pool', async () => {
    await addPool('named=10.94.1.0/29');
    const text = await fill({ pools: ['named'] });
    expect(text).not.toContain('subnet');
    await follow(text, 'pool grow', { CIDR: '10.94.1.0/28' });
    await allocate({ pools: ['named'] });
  });

  it('with bounds, or with subnets, is not told to grow a pool that has room', async () => {
    await addPool('roomy=10.94.2.0/24');
    const keys = { subnet: '10.94.2.0/24', rangeStart: '10.94.2.10', rangeEnd: '10.94.2.11' };
    expect(await fill(keys)).toMatch(/or widen rangeStart and rangeEnd of ipam within its subnet$/);
    await allocate({ ...keys, rangeEnd: '10.94.2.12' });
    const { subnet } = keys;
    expect(await fill({ subnet, ipRange: '10.94.2.32/31' })).toContain('widen ipRange of ipam');
    await allocate({ subnet, ipRange: '10.94.2.32/30' });
    const subnets = [{ subnet: '10.94.2.64/30' }];
    expect(await fill({ pools: ['roomy'], subnets })).toMatch(/another part of 10.94.2.0\/24/);
    await allocate({ pools: ['roomy'], subnets: [...subnets, { subnet: '10.94.2.68/30' }] });
  });

  it('on a LAN needs a wider range in the file and in the pool, and so does a second network there', async () => {
    const main = { type: 'macvlan' };
    const keys = { subnet: '10.94.3.0/24', rangeStart: '10.94.3.10', rangeEnd: '10.94.3.11' };
    await follow(await refusal(keys, main), 'pool add');
    const text = await fill(keys, main);
    expect(text).toContain('widen rangeStart and rangeEnd');
    await follow(text, 'pool set', { 'FIRST-LAST': '10.94.3.12-10.94.3.12' });
    expect(await allocate({ ...keys, rangeEnd: '10.94.3.12' }, main)).toBe('10.94.3.12');
    const second = { ...keys, rangeStart: '10.94.3.50', rangeEnd: '10.94.3.50' };
    await follow(await refusal(second, main), 'pool set');
    expect(await allocate(second, main)).toBe('10.94.3.50');
  });
});

describe('a pool that does not suit the network', () => {
  const request = (address: string): object => ({ runtimeConfig: { ips: [address] } });
  const gatewayNeeded = { routes: [{ dst: '0.0.0.0/0' }] };
  it.each([
    ['far=10.95.0.0/24,zone=west', {}, {}, 'pool set', { POOL: 'far', ZONE: 'east' }],
    ['off=10.95.1.0/24,disabled=true', {}, {}, 'pool enable', {}],
    [
      'zoned=10.95.2.0/24,range=10.95.2.9-10.95.2.9',
      {},
      request('10.95.2.50'),
      'pool set',
      { ADDRESS: '10.95.2.50' },
    ],
    [
      'kept=10.95.3.0/24,static=10.95.3.0/24',
      {},
      {},
      'pool set',
      { 'FIRST-LAST': '10.95.3.9-10.95.3.9' },
    ],
    [
      'bare=10.95.4.0/24,gateway=none',
      {},
      request('10.95.4.1'),
      'pool set',
      { ADDRESS: '10.95.4.1' },
    ],
    [
      'spare=10.95.5.0/24,gateway=none',
      { ...gatewayNeeded, pools: ['default'], fallbackPools: { default: ['spare'] } },
      {},
      'pool set',
      { ADDRESS: '10.95.5.1' },
    ],
    [
      'routed=10.95.6.0/24',
      { pools: undefined, subnet: '10.95.6.0/24', gateway: '10.95.6.254' },
      {},
      'pool set',
      {},
    ],
  ])('%s serves the network after the advised command', async (pool, more, main, start, words) => {
    await addPool(pool);
    const keys = { pools: [pool.split('=')[0]], ...more };
    await follow(await refusal(keys, main), start, words);
    await allocate(keys, main);
  });

  it('a gateway is removed for a pool with subnet=block', async () => {
    await addPool('blocks=10.96.0.0/16,block=24,subnet=block');
    expect(await refusal({ subnet: '10.96.0.0/16', gateway: '10.96.0.1' })).toMatch(/: remove it/);
    await allocate({ subnet: '10.96.0.0/16' });
  });

  it('a gateway that a container has is reserved once that container is gone', async () => {
    await addPool('taken=10.95.7.0/24');
    await allocate({ pools: ['taken'] }, request('10.95.7.9'));
    const holder = `c${containers - 1}`;
    const keys = { pools: ['taken'], gateway: '10.95.7.9' };
    const text = await refusal(keys);
    expect(text).toMatch(new RegExp(`${holder}.*remove that container`));
    await node.cni('DEL', holder, { pool: 'taken' });
    await follow(text, 'pool set');
    await allocate(keys);
  });

  it('a bridge with a fallback works as ptp, or without the fallback', async () => {
    await addPool('next=10.95.8.0/24');
    const [keys, bridge] = [
      { fallbackPools: { default: ['next'] } },
      { type: 'bridge', isGateway: true },
    ];
    expect(await refusal(keys, bridge)).toContain('use ptp, or remove the fallback');
    await allocate(keys, { type: 'ptp' });
    await allocate({}, bridge);
  });

  it('an unknown pool is added', async () => {
    const text = await refusal({ pools: ['later'] });
    await follow(text, 'pool add', { add: 'add later=10.95.9.0/24' });
    await allocate({ pools: ['later'] });
  });

  it('a repeated ADD succeeds after the advised DEL', async () => {
    addressOf(await node.cni('ADD', 'twice'));
    expect(refusalText(await node.cni('ADD', 'twice'))).toContain('send DEL, then repeat the ADD');
    await node.cni('DEL', 'twice');
    addressOf(await node.cni('ADD', 'twice'));
  });

  it('CNI 0.2.0 is replaced by the advised version', async () => {
    const text = await refusal({}, { cniVersion: '0.2.0' });
    await allocate({}, { cniVersion: /set cniVersion to ([\d.]+),/.exec(text)?.[1] });
  });
});

describe('hedgerow pool', () => {
  const output = async (...words: readonly string[]): Promise<string> => {
    const { stdout, stderr } = await node.cli('pool', ...words);
    return stdout + stderr;
  };
  const listed = async (name: string): Promise<object | undefined> =>
    (await node.ask<readonly { name: string }[]>('/v1/pools')).find((each) => each.name === name);

  it('grows a pool that cannot be added again or get another prefix', async () => {
    await addPool('small=10.97.0.0/24');
    await follow(await output('add', 'large=10.97.0.0/23'), 'pool grow');
    const text = await output('set', 'small', 'prefix=10.97.0.0/22');
    await follow(text, 'pool grow', { CIDR: '10.97.0.0/22' });
    expect(await listed('small')).toMatchObject({ prefix: '10.97.0.0/22' });
  });

  it('adds to a list instead of replacing it, undoes routes into a LAN, and protects a former gateway', async () => {
    await addPool('edited=10.97.8.0/24,routes=none,gateway=10.97.8.99,exclude=10.97.8.8/30');
    await follow(await output('set', 'edited', 'exclude=10.97.8.16/30'), 'pool set');
    await follow(await output('set', 'edited', 'routes=default'), 'pool set');
    await follow(await output('set', 'edited', 'gateway=10.97.8.1'), 'pool set');
    expect(await listed('edited')).toMatchObject({
      routes: 'none',
      exclude: ['10.97.8.8/30', '10.97.8.16/30', '10.97.8.99/32'],
    });
  });

  it('allocates the new addresses of a grown pool once they are in its ranges', async () => {
    await addPool('ranged=10.97.10.0/24,range=10.97.10.9-10.97.10.9');
    await allocate({ pools: ['ranged'] });
    const text = await output('grow', 'ranged', '10.97.10.0/23');
    await follow(text, 'pool set', { 'FIRST-LAST': '10.97.11.9-10.97.11.9' });
    expect(await allocate({ pools: ['ranged'] })).toBe('10.97.11.9');
  });
});
