import { expect, it } from 'vitest';
import { running } from '../reducer/testNode.ts';
import { atGeneration } from '../reducer/testSets.ts';
import { textsOf } from '../reducer/testTexts.ts';
import { announceCheckpoint } from './notices.ts';

it('a node announces its checkpoint unless it is retired', () => {
  const sent = (...retired: readonly string[]): readonly string[] => {
    const node = running({ member: 'b' });
    node.meets('a');
    atGeneration(node.replica, 1, retired);
    const turn = node.turn();
    announceCheckpoint(turn);
    return textsOf(turn.effects);
  };
  expect([sent(), sent('b')]).toEqual([['a: checkpoint'], []]);
});
