import { expect, it } from 'vitest';
import { bootedNode } from '../reducer/testNode.ts';
import { moveToGeneration } from '../reducer/testSets.ts';
import { describeEffects } from '../reducer/testTexts.ts';
import { announceCheckpoint } from './notices.ts';

it('a node tells its peers which checkpoint it has, unless it is retired', () => {
  const sent = (...retired: readonly string[]): readonly string[] => {
    const node = bootedNode({ member: 'b' });
    node.connect('a');
    moveToGeneration(node.replica, 1, retired);
    const turn = node.turn();
    announceCheckpoint(turn);
    return describeEffects(turn.effects);
  };
  expect([sent(), sent('b')]).toEqual([['a: checkpoint'], []]);
});
