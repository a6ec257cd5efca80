// With one Byzantine member, a generation has one checkpoint and no node accepts a false one. Each weakened variant fails.
import { describe, expect, it } from 'vitest';
import { sample } from '../../support/sample.ts';
import { exploreVoting, type VotingRules, votingRules } from './voting.ts';
import {
  type ByzantineRole,
  exploreWitnesses,
  type WitnessRules,
  witnessRules,
} from './witnesses.ts';

describe('checkpoint voting', () => {
  const sizes = [
    [4, 3],
    [5, 2],
    [6, 2],
  ] as const;
  it.each(sample(sizes, 4))(
    'among %i members in %i rounds neither forks nor deadlocks',
    (voters, rounds) => {
      const { states, ...found } = exploreVoting(votingRules, { voters, rounds });
      expect(found).toEqual({ trace: [] });
      expect(states).toBeGreaterThan(1_000);
    },
  );

  it('forks among three members, which is a known limit', () => {
    expect(exploreVoting(votingRules, { voters: 3, rounds: 1 }, ['fork']).problem).toBe('fork');
  });

  const variants: readonly [string, 'fork' | 'deadlock', number, number, Partial<VotingRules>][] = [
    ['a plain majority', 'fork', 5, 1, { quorum: (voters) => Math.floor(voters / 2) + 1 }],
    ['support for two bases in one round', 'deadlock', 4, 1, { supportsOnce: false }],
    ['a vote in a round that the member has left', 'fork', 4, 2, { votesInOrder: false }],
    ['a vote that does not bind', 'fork', 4, 2, { unlocks: 'always' }],
    ['a vote that earlier support releases', 'fork', 4, 3, { unlocks: 'on any support' }],
    ['a vote that binds permanently', 'deadlock', 4, 2, { unlocks: 'never' }],
    ['one phase', 'deadlock', 4, 1, { needsSupport: false, unlocks: 'never' }],
    [
      'one phase, and a new vote once the last seems beaten',
      'fork',
      4,
      2,
      { needsSupport: false, unlocks: 'once beaten' },
    ],
  ];
  it.each(variants)(
    'with the weakened rule "%s" ends in a %s',
    (_, problem, voters, rounds, change) => {
      const found = exploreVoting({ ...votingRules, ...change }, { voters, rounds }, [problem]);
      expect(found.problem).toBe(problem);
    },
  );
});

describe('a false checkpoint', () => {
  it.each(['sponsor', 'founder'] as const)(
    'from a Byzantine %s is accepted only within the known limits',
    (liar) => {
      expect(exploreWitnesses(witnessRules, liar)).toEqual({ positions: 41_472 });
    },
  );

  const variants: readonly [string, ByzantineRole, Partial<WitnessRules>][] = [
    ['one witness is enough', 'sponsor', { leastWitnesses: 1 }],
    ["a sponsor's members count beside it", 'sponsor', { groupsBySponsor: false }],
    ['guardians cannot object', 'founder', { guardiansObject: false }],
    ['two guardians confirm it', 'sponsor', { confirming: 2 }],
    ['a joining node trusts any member', 'sponsor', { joiningTrusts: 'any member' }],
  ];
  it.each(variants)('is accepted under the weakened rule that %s', (_, liar, change) => {
    expect(exploreWitnesses({ ...witnessRules, ...change }, liar).deceived).toBeDefined();
  });
});
