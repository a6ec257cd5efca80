import { expect, it } from 'vitest';
import { pool } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { bringToPhase } from './testBlock.ts';

const committed = '10.0.0.0/26';
const other = '10.0.9.0/26';

function reportOpen(node: TestNode, prefix: string, used = 0): readonly string[] {
  return node.apply({ type: 'usage', blocks: [{ pool: pool.name, prefix, used, isOpen: true }] });
}

it.each([false, true])(
  'a node closes a block that its estate does not list, and then raises the alarm (opened by this node: %s)',
  (isKnown) => {
    const node = bootedNode();
    if (isKnown) bringToPhase(node.turn(), 'open', other);
    expect(reportOpen(node, other)).toEqual([
      `closeBlock ${other}`,
      `withdrawBlock ${other}`,
      'alarm strays',
    ]);
    node.applyRaw({ type: 'withdrawn', pool: pool.name, prefix: other });
    expect([node.alarms, node.blocks]).toEqual([[], [`${committed} open`]]);
  },
);

it('a node closes a block whose release is being written, and keeps counting its containers', () => {
  const node = bootedNode();
  node.isDiskSlow = true;
  node.applyRaw({ type: 'withdrawn', pool: pool.name, prefix: committed });
  expect(reportOpen(node, committed, 1)).toContain(`closeBlock ${committed}`);
  node.store();
  expect(node.blocks).toContain(`${committed} lost`);
});

it.each(['closed', 'lost'] as const)(
  'a node raises no alarm if a stale usage report lists as open a block that is already %s',
  (phase) => {
    const node = bootedNode();
    bringToPhase(node.turn(), phase, other);
    expect(reportOpen(node, other)).toEqual([]);
  },
);

it('a node closes neither a committed block nor one that is not reported as open', () => {
  const node = bootedNode();
  expect(reportOpen(node, committed)).toEqual([]);
  expect(
    node.apply({ type: 'usage', blocks: [{ pool: pool.name, prefix: other, used: 0 }] }),
  ).toEqual([]);
});
