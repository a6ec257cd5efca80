// What a guardian remembers of a register as a proposer, and uses when no other guardian reports it.
import { describe, expect, it } from 'vitest';
import { verifyBasis } from './choice.ts';
import { openProposer } from './proposer.ts';
import {
  deliverAnswers,
  Guardians,
  newProposer,
  owner,
  read,
  rulesOf,
  type Step,
  sentMessages,
  setOf,
  start,
  write,
} from './testGuardians.ts';
import type { Ballot, Proof } from './types.ts';

const four = setOf(1, 'a', 'b', 'c', 'd');

describe('a guardian that remembers that its proposal was decided', () => {
  const guardians = new Guardians(four);
  const past = new Guardians(four);
  const { outcome } = guardians.run(start(newProposer('d', 'n', four), write('v')), 'a', 'b', 'd');
  const value = outcome?.kind === 'decided' ? outcome.value : undefined;
  const votes = value?.votes ?? [];
  const proven = value && { ...value, votes };

  /** Its next step, when `a` was rolled back, `b` is silent, and `c` missed the write. */
  const goesOn = (seen: typeof proven): Step => {
    const step = start(
      openProposer<string, string>(owner, 'd', 'm', four, 20, seen && { proven: seen }),
      read,
    );
    return deliverAnswers(step, [...past.replies(step, 'a'), ...guardians.replies(step, 'c', 'd')]);
  };

  // Nightly seed 960060227: it had forgotten that, and undid the write.
  it('continues from that cell, although no other guardian reports it', () => {
    const [to] = goesOn(proven).effects;
    expect(to?.message).toMatchObject({ type: 'accept', digest: '1.1.v.' });
    expect(guardians.replies(goesOn(proven), 'c')).toMatchObject([
      { type: 'refused', because: 'lacks' },
    ]);
    expect(sentMessages(goesOn(undefined))).toEqual([]);
  });

  it("has a valid justification only if it includes a quorum's votes for that cell", () => {
    const step = goesOn(proven);
    const { basis } = step.state;
    if (basis?.kind !== 'promises' || basis.proven === undefined) throw new Error('no proof');
    const { held } = step.state.phase as { readonly held: { readonly ballot: Ballot } };
    const believes = (of: Partial<Proof>, digest = '1.1.v.'): boolean =>
      verifyBasis(rulesOf('c'), { owner, set: four }, held.ballot, digest, {
        ...basis,
        proven: { ...(basis.proven as Proof), ...of },
      }) !== undefined;
    expect(believes({})).toBe(true);
    expect(believes({ votes: votes.slice(1) })).toBe(false);
    expect(believes({ digest: '1.9.w.' }, '1.9.w.')).toBe(false);
    expect(believes({}, '1.0..')).toBe(false);
  });
});

// `d` decided a write with `a` and `c`. `a` reads it and proposes it again, which reaches no other guardian. Then `d` is rolled back.
it('a guardian continues from a cell that it read and proposed again, even if only its own store still reports it', () => {
  const [guardians, past] = [new Guardians(four), new Guardians(four)];
  guardians.run(start(newProposer('d', 'n', four), write('v')), 'a', 'c', 'd');
  const asked = start(openProposer<string, string>(owner, 'a', 'm', four, 9), read);
  const shown = deliverAnswers(asked, guardians.replies(asked, 'a', 'c', 'd'));
  deliverAnswers(shown, guardians.replies(shown, 'a'));
  const { seen } = shown.state;
  const asking = start(openProposer<string, string>(owner, 'a', 'o', four, 20, seen), read);
  const step = deliverAnswers(asking, [
    ...guardians.replies(asking, 'a', 'b'),
    ...past.replies(asking, 'd'),
  ]);
  expect(step.effects[0]?.message).toMatchObject({ type: 'accept', digest: '1.1.v.' });
  const { phase } = guardians.run(step, 'a', 'b').state;
  expect(phase).toMatchObject({ votes: { 'a/sa': {}, 'b/sb': {} } });
});
