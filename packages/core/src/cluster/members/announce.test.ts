import { expect, it } from 'vitest';
import { setOf } from '../../register/fixtures.ts';
import type { Input } from '../contract/index.ts';
import { announcements, guardiansProof } from '../reducer/testEntries.ts';
import { bootedNode, TestNode } from '../reducer/testNode.ts';

function announce(name: string): Extract<Input, { type: 'announce' }> {
  const [{ body }] = announcements('a') as [ReturnType<typeof announcements>[number]];
  return { type: 'announce', body: { ...body, name } };
}

it('a node publishes each change of its announcement with the next sequence number', () => {
  const node = bootedNode();
  node.connect('b');
  expect(node.apply(announce('one'))).toEqual(['persist', 'gossip']);
  expect(node.replica.members.get('a')).toMatchObject({ name: 'one', sequence: 1 });
  node.apply(announce('two'));
  expect(node.replica.members.get('a')).toMatchObject({ name: 'two', sequence: 2 });
});

it('a node does not publish an unchanged announcement again', () => {
  const node = bootedNode();
  node.apply(announce('one'));
  expect(node.apply(announce('one'))).toEqual([]);
});

it('a node publishes its announcement only once it has booted', () => {
  const node = new TestNode();
  expect(node.apply(announce('one'))).toEqual([]);
  node.start();
  expect(node.replica.members.get('a')?.name).toBe('one');
});

// If most hosts get new addresses, none can boot without its guardians, so each must announce its address before it boots.
it('a starting node that cannot reach its guardians announces itself after a delay, at a limited rate', () => {
  const node = new TestNode({ past: { bootNonce: 'start0' } });
  node.preload(
    ...announcements('a', 'b', 'g', 'h', 'i'),
    guardiansProof('a', setOf(2, 'g', 'h', 'i', 'j')),
  );
  node.start();
  node.connect('b');
  expect(node.apply(announce('moved'))).toEqual([]);
  node.advance(9_000);
  expect(node.replica.members.get('a')?.name).not.toBe('moved');
  node.advance(1_000);
  expect([node.isBooted, node.replica.members.get('a')?.name]).toEqual([false, 'moved']);
  node.apply(announce('again'));
  expect(node.replica.members.get('a')?.name).toBe('moved');
  node.advance(60_000);
  expect(node.replica.members.get('a')?.name).toBe('again');
});
