import { expect, it } from 'vitest';
import { setOf } from '../../register/fixtures.ts';
import { Random } from '../../testing/chance/index.ts';
import { announced, ended } from '../reducer/testEntries.ts';
import { TestNode } from '../reducer/testNode.ts';
import { replacement } from './wanted.ts';

const many = Array.from({ length: 300 }, (_, at) => `m${at}`);

// Among very many others were drawn at each look, and the one that had been called meanwhile was none of them.
it.each([1, 2, 3, 4, 5, 6])(
  'who is called to keep the register of a dead member is still wanted when it comes, seed %i',
  (seed) => {
    const node = new TestNode();
    const chance = new Random(seed);
    node.random = () => chance.next();
    node.knows(...announced('a', 'b', 'd', 'e', ...many), ended('c'));
    node.start({ isAlone: true });
    node.meets('d', 'e');
    const look = (): readonly string[] | undefined => {
      const turn = node.turn();
      const found = replacement(turn, 'b', setOf(2, 'a', 'c', 'd', 'e'));
      const called = turn.effects.flatMap((effect) => (effect.type === 'send' ? [effect.to] : []));
      node.meets(...called);
      return found?.map(({ member }) => member);
    };
    expect(look()).toBe(undefined);
    expect(look()).toEqual(expect.arrayContaining(['a', 'd', 'e']));
  },
);
