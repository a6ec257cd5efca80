import { expect, it } from 'vitest';
import { announcements, pool } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { bringToPhase } from './testBlock.ts';

const [address, block] = ['10.0.200.5/32', '10.0.200.0/26'];

function hold(node: TestNode, ...held: readonly string[]): void {
  node.applyRaw({ type: 'withheld', pool: pool.name, prefixes: held, held });
}

function useOf(node: TestNode): string | undefined {
  return node.turn().state.register.value.estate.holdings.find(({ prefix }) => prefix === block)
    ?.use;
}

it('a spare block with a held address is opened, and is withdrawn only after the address is released', () => {
  const node = bootedNode({ tuning: { highFree: 1, lowFree: 1 } });
  hold(node, address);
  expect(useOf(node)).toBe('committed');
  node.applyRaw({ type: 'usage', blocks: [{ pool: pool.name, prefix: '10.0.0.0/26', used: 1 }] });
  const longMs = 2 * node.turn().state.tuning.withdrawAfterMs;
  expect(node.advance(longMs)).not.toContain(`withdrawBlock ${block}`);
  hold(node);
  expect(node.advance(longMs)).toContain(`withdrawBlock ${block}`);
});

it("a block left by the machine's earlier membership is committed if it has a held address, but stays closed", () => {
  const node = bootedNode();
  bringToPhase(node.turn(), 'lost', block);
  hold(node, address);
  expect(useOf(node)).toBe('committed');
  expect(node.blocks).toContain(`${block} withdrawing`);
});

it('a leaving node keeps a block with a held address until the address is released', () => {
  const node = bootedNode();
  node.receiveGossip(...announcements('b'));
  node.connect('b');
  node.applyRaw({ type: 'leave' });
  hold(node, address);
  node.advance(70_000);
  const owned = (): readonly string[] =>
    node.turn().state.register.value.estate.holdings.map(({ prefix }) => prefix);
  expect(owned()).toContain(block);
  expect(owned()).not.toContain('10.0.200.64/26');
  hold(node);
  node.advance(70_000);
  expect(owned()).not.toContain(block);
});
