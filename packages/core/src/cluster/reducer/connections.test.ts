import { expect, it } from 'vitest';
import { requestHellos } from './connections.ts';
import { announced, ended } from './testEntries.ts';
import { running, TestNode } from './testNode.ts';
import { atGeneration } from './testSets.ts';
import { textsOf } from './testTexts.ts';

it('a hello to a departed member counts no grants, because some may have been taken back', () => {
  const node = running({ past: { out: { b: 2, c: 2 } } });
  node.learns(ended('b'));
  const givenTo = (peer: string): readonly number[] =>
    node
      .take({ type: 'connected', peer })
      .flatMap((each) =>
        each.type === 'send' && each.message.type === 'hello' ? [each.message.about.given] : [],
      );
  expect([givenTo('b'), givenTo('c')]).toEqual([[0], [2]]);
});

it('an unconfirmed start stops repeating its hello once it is retired', () => {
  const node = new TestNode({ member: 'b' });
  node.knows(...announced('a', 'b'));
  node.start();
  node.meets('a');
  const sent = (): readonly string[] => {
    const turn = node.turn();
    requestHellos(turn);
    return textsOf(turn.effects);
  };
  expect(sent()).toEqual(['a: hello']);
  atGeneration(node.replica, 1, ['b']);
  expect(sent()).toEqual([]);
});
