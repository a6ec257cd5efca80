import { must } from '@hedgerow/core';
import { publishPool } from '@hedgerow/core/internal/claims';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, test } from 'vitest';
import { createTestNode, envOf, type TestNode } from '../testPort.ts';
import { add, config, del, ips, ipv4Block } from './testVerbs.ts';

const ipam = { pools: ['lan'], waitMs: 0 };
const startMs = createTestNode().clock.passedMs;

function set(node: TestNode, settings: string): TestNode {
  const pool = must(parsePoolSpec(`lan=192.0.2.0/28,block=28,${settings}`));
  publishPool(node.files, node.place, pool, 0);
  return node;
}

const nodeWith = (settings: string): TestNode =>
  set(createTestNode('192.0.2.0/28', ipv4Block), settings);

/** The last bytes of all addresses that the network allocates. */
function fill(node: TestNode, keys: object = {}, more: object = {}): readonly number[] {
  const answers = Array.from({ length: 16 }, (_, at) =>
    add(node, `c${at}`, { ...ipam, ...keys }, more),
  );
  return answers
    .filter(({ status }) => status === 0)
    .map((each) => Number(ips(each)[0]?.split(/[./]/)[3]));
}

const statusOf = (node: TestNode, keys: object): unknown =>
  node.call({ CNI_COMMAND: 'STATUS' }, config(keys, { cniVersion: '1.1.0' })).answer?.code;

test.each<[string, object, object, readonly number[]]>([
  ['range=192.0.2.5-7,range=192.0.2.13-14', {}, {}, [5, 6, 7, 13, 14]],
  ['range=192.0.2.5-9,static=192.0.2.6-7', {}, {}, [5, 8, 9]],
  ['range=192.0.2.5-9', { exclude: ['192.0.2.6-192.0.2.8'] }, {}, [5, 9]],
  ['range=192.0.2.1-3,gateway=none', {}, {}, [1, 2, 3]],
  ['range=192.0.2.1-3,gateway=none', {}, { type: 'bridge', isGateway: true }, [2, 3]],
])(
  'with the pool settings %s, ipam %j and plugin %j, ADD allocates %j',
  (settings, keys, more, expected) => {
    expect(fill(nodeWith(settings), keys, more)).toEqual(expected);
  },
);

test('a static address can be requested by args, runtimeConfig or CNI_ARGS while the automatic range is full', () => {
  const node = nodeWith('range=192.0.2.8-10,static=192.0.2.2-3,static=192.0.2.10');
  expect(fill(node)).toEqual([8, 9]);
  const byEnvironment = { ...envOf('ADD', 'env'), CNI_ARGS: 'IP=192.0.2.10' };
  const answers = [
    add(node, 'args', ipam, { args: { cni: { ips: ['192.0.2.2'] } } }),
    add(node, 'capability', ipam, { runtimeConfig: { ips: ['192.0.2.3/28'] } }),
    node.call(byEnvironment, config(ipam)),
  ];
  expect(answers.flatMap(ips)).toEqual(['192.0.2.2/28', '192.0.2.3/28', '192.0.2.10/28']);
  expect(
    add(node, 'outside', ipam, { args: { cni: { ips: ['192.0.2.4'] } } }).answer,
  ).toMatchObject({
    code: 103,
    details: expect.stringContaining('outside the ranges'),
  });
});

test('in a pool with only static addresses, an ADD that requests none fails at once, and STATUS still succeeds', () => {
  const node = set(createTestNode(), 'static=192.0.2.0/28');
  expect(add(node, 'c', { pools: ['lan'] }).answer).toMatchObject({
    code: 11,
    details: expect.stringContaining('request a static address'),
  });
  expect(node.clock.passedMs - startMs).toBe(0);
  expect(statusOf(node, ipam)).toBeUndefined();
});

test('a disabled pool refuses ADDs until it is enabled again, while CHECK and DEL still work', () => {
  const node = nodeWith('');
  const live = add(node, 'live', ipam);
  set(node, 'disabled=true');
  for (const more of [{}, { args: { cni: { ips: ['192.0.2.9'] } } }]) {
    expect(add(node, 'c', { pools: ['lan'] }, more).answer).toMatchObject({
      code: 11,
      msg: 'pool lan is disabled',
      details: expect.stringContaining('hedgerow pool enable lan'),
    });
  }
  const fallback = { pools: ['lan'], fallbackPools: { lan: ['default'] } };
  expect(ips(add(node, 'next', fallback))).toEqual(['10.244.0.4/16']);
  expect(node.clock.passedMs - startMs).toBe(0);
  expect(statusOf(node, ipam)).toBeUndefined();
  expect(statusOf(node, { ...ipam, notReadyWhenFull: true })).toBe(50);
  expect(node.call(envOf('CHECK', 'live'), config(ipam, { prevResult: live.answer })).status).toBe(
    0,
  );
  expect(del(node, 'live').status).toBe(0);
  expect(ips(add(set(node, 'disabled=false'), 'c', fallback))).toEqual(['192.0.2.3/28']);
});

test('an ADD that waits for a block ends when the pool is disabled', () => {
  const node = createTestNode();
  node.onSleep = () => void set(node, 'disabled=true');
  expect(add(node, 'c', { pools: ['lan'] }).answer?.msg).toBe('pool lan is disabled');
  expect(node.clock.passedMs - startMs).toBeLessThan(100);
});
