import { expect, it } from 'vitest';
import type { Base } from '../../checkpoint/index.ts';
import { fakeSigner } from '../../crypto/index.ts';
import { checkpointLevel, signLevel } from '../../membership/levels.ts';
import { baseAt, wholeCut } from '../../replica/checkpoints.ts';
import { announced, ended, founder, network } from '../reducer/testEntries.ts';
import { running } from '../reducer/testNode.ts';
import { computedFor, mayVote, remember, votersOf } from './vote.ts';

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

it('a node votes on the first checkpoint only once it knows of a founder', () => {
  const levels = ['b', founder].map((each) =>
    signLevel(fakeSigner(each), network, checkpointLevel),
  );
  const votes = [[], announced(founder), [ended(founder)]].map((entries) => {
    const node = running({ member: 'b' });
    node.knows(...levels, ...entries);
    return mayVote(node.turn());
  });
  expect(votes).toEqual([false, true, true]);
});
