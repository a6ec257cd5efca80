import { expect, it } from 'vitest';
import type { Base } from '../../checkpoint/index.ts';
import { baseAt, wholeCut } from '../../replica/checkpoints.ts';
import { announced } from '../reducer/testEntries.ts';
import { running } from '../reducer/testNode.ts';
import { computedFor, remember, votersOf } from './vote.ts';

it('the voters of a base stay known after other proposals have displaced it', () => {
  const node = running();
  node.learns(...announced('a', 'b', 'c'));
  const turn = node.turn();
  const base = baseAt(node.replica, wholeCut(node.replica)) as Base;
  for (let id = 0; id < 10; id += 1) remember(turn, `${id}`, base);
  const first = {
    generation: 1,
    round: 1,
    id: '0',
    supporters: new Set<string>(),
    votes: new Map(),
    cuts: new Map(),
  };
  expect(computedFor(turn, first)).toBe(undefined);
  expect(votersOf(turn, first)).toEqual(['a', 'b', 'c']);
});
