// The configurations that are explored, small enough to be exhausted.
//
// `x` owns the register and writes a, then b; `h` is an heir and writes H. Ballots of `h` come before those
// of `x` at equal counters.
import type { GuardianSet } from '@hedgerow/core/internal/estate';
import { forgedProposals } from './byzantine.ts';
import { realCode } from './code.ts';
import type { Actor, Model } from './model.ts';

/** Guardians g<from> to g<from + count - 1> of an epoch. */
export function guardians(count: number, epoch = 1, from = 1): GuardianSet {
  const members = Array.from({ length: count }, (_, index) => ({
    member: `g${from + index}`,
    store: 's',
  }));
  return { epoch, members };
}

const owner = (...lives: Actor['lives']): Actor => ({ member: 'x', lives });
const heir: Actor = { member: 'h', lives: [['H']] };
const oneBallotRace = { counters: 1, actors: [owner(['a']), heir] };

function model(fields: Partial<Model> & Pick<Model, 'set' | 'actors'>): Model {
  return { code: realCode, counters: 2, ...fields };
}

/** Knows of ballot 2, so that its ballots follow the owner's first without being outbid. */
const lateHeir: Actor = { ...heir, heard: [2] };
const reconfigurer = (next: GuardianSet, ...heard: number[]): Actor => ({
  member: 'g1',
  lives: [[next]],
  heard,
});

/** Nothing that may happen here does harm. */
export const safeModels: Readonly<Record<string, Model>> = {
  '2 of 3, owner and heir': model({
    set: guardians(3),
    actors: [owner(['a']), lateHeir],
    counters: 4,
  }),
  '2 of 3, both start at the same ballot': model({
    set: guardians(3),
    actors: [owner(['a', 'b']), heir],
  }),
  '3 of 4, owner and heir': model({
    set: guardians(4),
    actors: [owner(['a']), lateHeir],
    counters: 3,
  }),
  '3 of 4, owner and heir, one rollback (no answer lost)': model({
    set: guardians(4),
    actors: [owner(['a']), lateHeir],
    counters: 3,
    rollbacks: 1,
    isLossless: true,
  }),
  '3 of 4, owner restarts, one rollback': model({
    set: guardians(4),
    actors: [{ ...owner(['a'], ['read', 'b']), heard: [0, 2] }],
    counters: 6,
    rollbacks: 1,
  }),
  '3 of 4, owner and heir, one guardian seeded again (no answer lost)': model({
    set: guardians(4),
    actors: [owner(['a']), lateHeir],
    counters: 3,
    reseeds: 1,
    isLossless: true,
  }),
  '4 of 6, owner and heir (no answer lost)': model({
    set: guardians(6),
    actors: [owner(['a']), lateHeir],
    counters: 3,
    isLossless: true,
  }),
  'self, then three guardians': model({
    set: guardians(1),
    others: ['g2', 'g3'],
    counters: 6,
    actors: [{ ...owner(['a', guardians(3, 2)], ['read', 'b']), heard: [0, 4] }],
  }),
  'self, then three guardians, and an heir that carries the reconfiguration too (no answer lost)':
    model({
      set: guardians(1),
      others: ['g2', 'g3'],
      counters: 5,
      actors: [owner([guardians(3, 2), 'a']), { member: 'z', lives: [['H']] }],
      isLossless: true,
    }),
  'a change of guardians during a write (no answer lost)': model({
    set: guardians(3),
    others: ['g4'],
    actors: [owner(['a']), reconfigurer(guardians(3, 2, 2), 2)],
    counters: 5,
    isLossless: true,
  }),
  'two changes of guardians at once': model({
    set: guardians(1),
    others: ['g2', 'g3', 'g4'],
    actors: [owner([guardians(3, 2)]), reconfigurer(guardians(3, 2, 2))],
    counters: 5,
  }),
};

const reader: Actor = { member: 'g2', lives: [['read']], heard: [4] };

/** One member is Byzantine, and every request is answered eventually. */
export const byzantineModels: Readonly<Record<string, Model>> = {
  '2 of 3, a member lies that is no guardian': model({
    set: guardians(3),
    liar: 'l',
    lies: forgedProposals('l', guardians(3)),
    actors: [owner(['a', 'b'])],
  }),
  '3 of 4, a guardian lies when it is asked': model({
    set: guardians(4),
    liar: 'g1',
    actors: [owner(['a']), reader],
    counters: 5,
    isLossless: true,
  }),
  '3 of 4, a guardian lies and another one is down': model({
    set: guardians(4),
    liar: 'g1',
    actors: [owner(['a']), reader],
    counters: 5,
    isLossless: true,
    isHasty: true,
  }),
  '3 of 4, a guardian proposes what it read nowhere': model({
    set: guardians(4),
    liar: 'g1',
    lies: forgedProposals('g1', guardians(4)),
    actors: [owner(['a']), reader],
    counters: 5,
    isLossless: true,
  }),
  '3 of 4, a guardian signs two cells under one ballot': model({
    set: guardians(4),
    liar: 'g1',
    actors: [owner(['a']), { member: 'g1', lives: [['H']], heard: [2] }],
    counters: 3,
    isLossless: true,
  }),
};

/** Safe as well, and too large for every run: `node --conditions=hedgerow-source deep.ts`. */
export const largeModels: Readonly<Record<string, Model>> = {
  '3 of 4, a guardian signs two cells under one ballot, and the owner tries again': model({
    set: guardians(4),
    liar: 'g1',
    actors: [owner(['a']), { member: 'g1', lives: [['H']], heard: [2] }],
    counters: 4,
    isLossless: true,
  }),
  '2 of 3, owner and heir, retries of both': model({
    set: guardians(3),
    actors: [owner(['a']), { member: 'z', lives: [['H']] }],
    counters: 4,
  }),
  '2 of 3, owner restarts, heir (no answer lost)': model({
    set: guardians(3),
    actors: [{ ...owner(['a'], ['read']), heard: [0, 4] }, lateHeir],
    counters: 5,
    isLossless: true,
  }),
  '3 of 4, owner and heir, one rollback': model({
    set: guardians(4),
    actors: [owner(['a']), lateHeir],
    counters: 3,
    rollbacks: 1,
  }),
  '3 of 4, owner and heir, one guardian seeded again': model({
    set: guardians(4),
    actors: [owner(['a']), lateHeir],
    counters: 3,
    reseeds: 1,
  }),
};

/** What no quorum of this size can survive: the explorer must find how it goes wrong. */
export const unsafeModels: Readonly<Record<string, Model>> = {
  '2 of 3, a guardian lies': model({
    set: guardians(3),
    liar: 'g1',
    actors: [owner(['a']), reader],
    counters: 5,
    isLossless: true,
  }),
  '2 of 3, one rollback': model({
    set: guardians(3),
    ...oneBallotRace,
    rollbacks: 1,
    isLossless: true,
  }),
  '3 of 5, one rollback': model({
    set: guardians(5),
    ...oneBallotRace,
    rollbacks: 1,
    isLossless: true,
  }),
  '3 of 4, two rollbacks': model({
    set: guardians(4),
    ...oneBallotRace,
    rollbacks: 2,
    isLossless: true,
  }),
  '2 of 3, a guardian seeded again after it lost its disk': model({
    set: guardians(3),
    ...oneBallotRace,
    reseeds: 1,
    isLossless: true,
  }),
};
