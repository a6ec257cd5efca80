import { expect, it } from 'vitest';
import { sealProof } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';

/** How many grant counters remain, two minutes later, of a node that granted space to `count` members. */
function after(count: number, isGone: boolean) {
  const members = Array.from({ length: count }, (_, at) => `m${at}`);
  const node = bootedNode({ past: { out: Object.fromEntries(members.map((each) => [each, 2])) } });
  if (isGone) node.receiveGossip(...members.map(sealProof));
  node.advance(70_000);
  node.advance(70_000);
  return Object.keys(node.estate.out).length;
}

it('a donor drops the grant counters of departed members, but only in large batches', () => {
  expect(after(70, true)).toBe(6);
  expect(after(60, true)).toBe(60);
  expect(after(70, false)).toBe(70);
});
