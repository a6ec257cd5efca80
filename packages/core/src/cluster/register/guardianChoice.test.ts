import { expect, it } from 'vitest';
import { setOf } from '../../register/fixtures.ts';
import { Random } from '../../testing/chance/index.ts';
import { announcements, sealProof } from '../reducer/testEntries.ts';
import { TestNode } from '../reducer/testNode.ts';
import { planGuardianReplacement } from './guardianChoice.ts';

const many = Array.from({ length: 300 }, (_, at) => `m${at}`);

// In a large cluster, a new draw at each check would almost never include the member that was just dialled.
it.each([1, 2, 3, 4, 5, 6])(
  "a member that is dialled to become a dead member's guardian is still chosen once it connects, seed %i",
  (seed) => {
    const node = new TestNode();
    const chance = new Random(seed);
    node.random = () => chance.next();
    node.preload(...announcements('a', 'b', 'd', 'e', ...many), sealProof('c'));
    node.start({ isAlone: true });
    node.connect('d', 'e');
    const look = (): readonly string[] | undefined => {
      const turn = node.turn();
      const found = planGuardianReplacement(turn, 'b', setOf(2, 'a', 'c', 'd', 'e'));
      const called = turn.effects.flatMap((effect) => (effect.type === 'send' ? [effect.to] : []));
      node.connect(...called);
      return found?.map(({ member }) => member);
    };
    expect(look()).toBe(undefined);
    expect(look()).toEqual(expect.arrayContaining(['a', 'd', 'e']));
  },
);
