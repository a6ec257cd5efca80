import { exclusionsHash } from '@hedgerow/core/internal/claims';
import { expect, test } from 'vitest';
import { createTestNode, type TestNode } from '../testPort.ts';
import { add, config } from './testVerbs.ts';

/** A node without a block, whose agent reports this as soon as the plugin waits. */
function reporting(kind: string, ageMs = 0, request = exclusionsHash([])): TestNode {
  const node = createTestNode();
  const shortage = { kind, checkedMs: node.clock.passedMs - ageMs, wish: request };
  node.onSleep = () => node.writeAgent({ pools: { default: { reason: kind, shortage } } });
  return node;
}

const local = 'no free address in pool default on this host';

test.each([
  ['full', 'pool full: no free address in pool default on any host'],
  ['stranded', local],
])('an ADD stops waiting when the pool is %s', (kind, msg) => {
  const node = reporting(kind);
  const startMs = node.clock.passedMs;
  expect(add(node, 'c', { waitMs: 5_000 }).answer).toMatchObject({ code: 11, msg, details: kind });
  expect(node.clock.passedMs - startMs).toBeLessThan(100);
});

test.each([
  ['a report that the free addresses are in cooldown', () => reporting('cooldown')],
  ['a "pool full" report from before the ADD', () => reporting('full', 1)],
  ['a "pool full" report from before the clock was set back', () => reporting('full', -60_000)],
  ['a "pool full" report for another network', () => reporting('full', 0, 'other')],
])('an ADD goes on waiting despite %s', (_, make) => {
  const node = make();
  const startMs = node.clock.passedMs;
  expect(add(node, 'c', { waitMs: 700 }).answer?.msg).toBe(local);
  expect(node.clock.passedMs - startMs).toBe(700);
});

test('a node without a block is ready only if it gets blocks on demand', () => {
  const node = createTestNode();
  const status = (keys: object): unknown =>
    node.call({ CNI_COMMAND: 'STATUS' }, config(keys, { cniVersion: '1.1.0' })).answer?.code;
  expect(status({})).toBe(50);
  node.writeAgent({ pools: { default: { isOnDemand: true } } });
  expect([status({}), status({ notReadyWhenFull: true })]).toEqual([undefined, 50]);
});
