import { prefixOf } from '@hedgerow/core/address';
import { drainBlock } from '@hedgerow/core/internal/claims';
import { describe, expect, test } from 'vitest';
import { createTestNode, envOf } from '../testPort.ts';
import { add, config, del, ips, ipv4Block, ipv6Block } from './testVerbs.ts';

describe('requested addresses', () => {
  const ways: readonly (readonly [string, object, Readonly<Record<string, string>>])[] = [
    ['runtimeConfig.ips', { runtimeConfig: { ips: ['10.244.0.6/16'] } }, {}],
    ['args.cni.ips', { args: { cni: { ips: ['10.244.0.6'] } } }, {}],
    ['CNI_ARGS', {}, { CNI_ARGS: 'IgnoreUnknown=1;IP=10.244.0.6;K8S_POD_NAME=x' }],
    [
      'args before CNI_ARGS',
      { args: { cni: { ips: ['10.244.0.6'] } } },
      { CNI_ARGS: 'IP=10.244.0.7' },
    ],
  ];

  test.each(ways)('are allocated when they come in %s', (_, more, env) => {
    const node = createTestNode(ipv4Block);
    expect(ips(node.call(envOf('ADD', 'c1', env), config({}, more)))).toEqual(['10.244.0.6/16']);
  });

  test.each([
    [['10.245.0.1'], 103, /outside the pools/],
    [['10.244.0.1'], 103, /gateway/],
    [['10.244.0.5', '10.244.0.6'], 103, /one address per pool/],
    [['10.244.0.4'], 103, /is in use/],
    [['10.244.99.4'], 11, /not ready on this host/],
    [['10.244.0.06'], 7, /leading zero/],
    [['nonsense'], 7, /nonsense/],
  ])('%j are refused, and nothing is allocated', (requested, code, why) => {
    const node = createTestNode(ipv4Block);
    add(node, 'other', {}, { runtimeConfig: { ips: ['10.244.0.4'] } });
    const { answer } = add(node, 'c1', {}, { runtimeConfig: { ips: requested } });
    expect(answer?.code).toBe(code);
    expect(`${answer?.msg} ${answer?.details}`).toMatch(
      code === 103 && why.source === 'other' ? /taken/ : why,
    );
    expect(node.files.tree().some((path) => path.includes('/c1:'))).toBe(false);
  });
});

describe('DEL', () => {
  test('releases the address, can be repeated, and prints nothing', () => {
    const node = createTestNode(ipv4Block);
    add(node, 'c1');
    for (let round = 0; round < 3; round++) {
      expect(del(node, 'c1')).toEqual({ status: 0, answer: undefined, log: '' });
    }
    expect(node.files.tree().some((path) => path.includes('c1:'))).toBe(false);
  });

  test('works without a namespace, a prevResult, an agent or valid ipam keys', () => {
    const node = createTestNode(ipv4Block);
    add(node, 'c1');
    node.files.unlink('/run/hedgerow/agent.json');
    node.files.unlink(`${node.place.boot}/pools/default/pool.json`);
    const env = { CNI_COMMAND: 'DEL', CNI_CONTAINERID: 'c1', CNI_IFNAME: 'eth0' };
    const broken = { pools: 'not a list', routes: 7, exclude: [1], waitMs: -1 };
    expect(node.call(env, config(broken, { prevResult: 5, args: 9 })).status).toBe(0);
    expect(node.files.tree().some((path) => path.includes('c1:'))).toBe(false);
  });

  test.each([
    ['no version', { cniVersion: undefined }],
    ['an unknown version', { cniVersion: '1.0' }],
    ['a version that is a number', { cniVersion: 1 }],
  ])('releases the address for a configuration with %s, and prints nothing', (_, more) => {
    const node = createTestNode(ipv4Block);
    add(node, 'c1');
    for (const id of ['never', 'c1'])
      expect(node.call(envOf('DEL', id), config({}, more))).toEqual({
        ...{ status: 0, answer: undefined, log: '' },
      });
    expect(node.files.tree().some((path) => path.includes('c1:'))).toBe(false);
  });

  test.each([
    ['an invalid network name', { name: 'n'.repeat(256) }],
    ['a string as the ipam section', { ipam: 'x' }],
    ['a relative run directory', { ipam: { runDir: 'run' } }],
  ])('succeeds and releases nothing with %s, a configuration that ADD refuses', (_, more) => {
    const node = createTestNode(ipv4Block);
    expect(node.call(envOf('ADD'), config({}, more)).answer?.code).toBe(7);
    expect(node.call(envOf('DEL'), config({}, more))).toMatchObject({
      ...{ status: 0, answer: undefined, log: expect.stringContaining('released nothing') },
    });
  });

  test('changes nothing in an unsafe run directory, and succeeds there only for an unknown container', () => {
    const node = createTestNode(ipv4Block);
    add(node, 'c1');
    const { lstat } = node.files;
    Object.assign(node.files, {
      lstat(path: string) {
        const stat = lstat(path);
        const isRoot = path === '/run/hedgerow' && typeof stat !== 'string';
        return isRoot ? { ...stat, uid: 1234 } : stat;
      },
    });
    const before = node.files.tree();
    expect(del(node, 'never')).toEqual({ status: 0, answer: undefined, log: '' });
    expect(del(node, 'c1').answer?.code).toBe(101);
    expect(node.files.tree()).toEqual(before);
  });

  test('releases by attachment, never by the address in prevResult', () => {
    const node = createTestNode(ipv4Block);
    add(node, 'c1');
    const prevResult = { cniVersion: '1.0.0', ips: [{ address: '10.244.0.4/16' }] };
    expect(node.call(envOf('DEL', 'c2'), config({}, { prevResult })).status).toBe(0);
    expect(add(node, 'c1').answer).toMatchObject({ code: 105 });
  });

  test('releases an address in a closing block', () => {
    const node = createTestNode(ipv4Block);
    add(node, 'c1');
    drainBlock(node.files, node.place, 'default', prefixOf(ipv4Block));
    expect(del(node, 'c1').status).toBe(0);
    expect(node.files.tree().some((path) => path.includes('10.244.0.4/'))).toBe(false);
  });

  test('succeeds if the run directory, or its folder for this boot, is missing', () => {
    const node = createTestNode();
    expect(node.call(envOf('DEL'), config({ runDir: '/nowhere' })).status).toBe(0);
    node.files.mkdir('/empty');
    expect(node.call(envOf('DEL'), config({ runDir: '/empty' })).status).toBe(0);
  });
});

describe('CHECK', () => {
  const ours = { ips: [{ address: '10.244.0.4/16' }, { address: '192.0.2.7/24' }] };

  test.each([
    ['accepts the allocated address beside addresses of other plugins', ours, 0],
    [
      'fails if prevResult lacks the allocated address',
      { ips: [{ address: '192.0.2.7/24' }] },
      104,
    ],
    [
      'fails if prevResult has an extra address of the pool',
      { ips: [...ours.ips, { address: '10.244.0.5/16' }] },
      104,
    ],
    ['fails without a prevResult', undefined, 7],
    ['fails if prevResult has a wrong type', 'text', 7],
    ['fails if prevResult has an invalid address', { ips: [{ address: 'x' }] }, 7],
  ])('validates its input: %s', (_, prevResult, code) => {
    const node = createTestNode(ipv4Block);
    add(node, 'c1');
    const { status, answer } = node.call(envOf('CHECK'), config({}, { prevResult }));
    expect(answer?.code ?? 0).toBe(code);
    expect(status).toBe(code === 0 ? 0 : 1);
  });

  test('reports that the agent has not run since the reboot, instead of a configuration error', () => {
    const node = createTestNode();
    node.files.unlink(`${node.place.boot}/pools/default/pool.json`);
    node.writeAgent({ bootId: 'b0071d00-0000-4000-8000-000000000000' });
    expect(node.call(envOf('CHECK'), config({}, { prevResult: ours })).answer).toMatchObject({
      ...{ code: 11, msg: 'the agent has not run since this machine booted' },
    });
  });

  test.each([
    ['K8S_POD_NAME=web', /^start it with `hedgerow agent`/],
    [
      'K8S_POD_NAME=web;K8S_POD_UID=1',
      /^check its pod on this node, in the DaemonSet hedgerow, or wait/,
    ],
  ])('after a reboot, tells the caller with %s how its agent starts', (CNI_ARGS, advice) => {
    const node = createTestNode();
    node.writeAgent({ bootId: 'b0071d00-0000-4000-8000-000000000000' });
    const { answer } = node.call({ ...envOf('ADD'), CNI_ARGS }, config());
    expect(answer?.details).toMatch(advice);
  });

  test('fails for an attachment without an address', () => {
    const node = createTestNode(ipv4Block);
    const { answer } = node.call(envOf('CHECK'), config({}, { prevResult: ours }));
    expect(answer).toMatchObject({ code: 104, details: 'it has no address' });
  });

  test("succeeds if prevResult matches the allocated addresses, even if the network's pools have changed", () => {
    const node = createTestNode(ipv4Block, ipv6Block);
    add(node, 'c1', { pools: ['default', 'six'] });
    const prevResult = { ips: [{ address: '10.244.0.4/16' }, { address: 'fd00::4/64' }] };
    for (const pools of [['default'], ['lan', 'six'], ['nowhere']])
      expect(node.call(envOf('CHECK'), config({ pools }, { prevResult })).status).toBe(0);
  });
});
