// Gossip of entries that a node published while it had no peer.
import { expect, it } from 'vitest';
import type { PlainReplica } from '../../replica/index.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';
import { moveToGeneration } from '../reducer/testSets.ts';

/** Publishes an announcement, and returns the log position from which the node gossips. */
function toldSince(node: TestNode, name: string): readonly number[] {
  const about = { name, zone: '', store: 'store', nodeAddresses: [], dial: [] };
  const effects = node.applyRaw({ type: 'announce', body: about });
  return effects.flatMap((effect) => (effect.type === 'gossip' ? [effect.since] : []));
}

it('a node includes entries that it published without peers in its first gossip', () => {
  const node = bootedNode();
  expect(toldSince(node, 'one')).toEqual([]);
  expect(toldSince(node, 'two')).toEqual([]);
  node.connect('b');
  expect(toldSince(node, 'three')).toEqual([0]);
  expect(toldSince(node, 'four')).toEqual([3]);
});

it('a node gossips its pending entries once, a second after its first peer connects', () => {
  const node = bootedNode();
  expect(toldSince(node, 'one')).toEqual([]);
  node.connect('b');
  const isTold = (ms: number): boolean => node.advance(ms).some((each) => each.includes('gossip'));
  expect(isTold(900)).toBe(false);
  expect(isTold(200)).toBe(true);
  expect(isTold(5_000)).toBe(false);
});

it('a retired node can still encode a pending update after a checkpoint has removed its log', () => {
  const node = bootedNode();
  toldSince(node, 'one');
  toldSince(node, 'two');
  const { state, env } = node.turn();
  if (state.ungossiped === undefined) throw new Error('no update is pending');
  moveToGeneration(env.replica as PlainReplica, 1, [state.member]);
  expect(env.replica.sent(state.ungossiped, 0)).toEqual(state.ungossiped);
});
