import { expect, it } from 'vitest';
import { requestHellos } from './connections.ts';
import { announcements, sealProof } from './testEntries.ts';
import { bootedNode, TestNode } from './testNode.ts';
import { moveToGeneration } from './testSets.ts';
import { describeEffects } from './testTexts.ts';

it('a hello to a departed member reports a grant counter of 0, because some grants may have been taken back', () => {
  const node = bootedNode({ past: { out: { b: 2, c: 2 } } });
  node.receiveGossip(sealProof('b'));
  const givenTo = (peer: string): readonly number[] =>
    node
      .applyRaw({ type: 'connected', peer })
      .flatMap((each) =>
        each.type === 'send' && each.message.type === 'hello' ? [each.message.about.given] : [],
      );
  expect([givenTo('b'), givenTo('c')]).toEqual([[0], [2]]);
});

it('a node whose start is not confirmed stops repeating its hello once its member is retired', () => {
  const node = new TestNode({ member: 'b' });
  node.preload(...announcements('a', 'b'));
  node.start();
  node.connect('a');
  const sent = (): readonly string[] => {
    const turn = node.turn();
    requestHellos(turn);
    return describeEffects(turn.effects);
  };
  expect(sent()).toEqual(['a: hello']);
  moveToGeneration(node.replica, 1, ['b']);
  expect(sent()).toEqual([]);
});
