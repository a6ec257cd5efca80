import { expect, it } from 'vitest';
import { longestLeap } from './ballot.ts';
import {
  Guardians,
  newProposer,
  owner,
  setOf,
  start,
  timeout,
  value,
  write,
} from './testGuardians.ts';

it('an owner writes without a timeout after a guardian has raised the ballot counter a thousand times', () => {
  const guardians = new Guardians(setOf(1, 'a', 'b', 'c', 'd'));
  const about = { owner, epoch: 1, type: 'prepare', has: '' } as const;
  for (let times = 1; times <= 1_000; times += 1) {
    const ballot = { counter: times * longestLeap, proposer: 'd', bootNonce: 'm' };
    for (const to of ['a', 'b', 'c', 'd']) guardians.answer('d', to, { ...about, ballot });
  }
  let step = start(newProposer(owner, 'n', setOf(1, 'a', 'b', 'c', 'd')), write('v'));
  let timeouts = 0;
  for (; timeouts < 5; timeouts += 1) {
    step = guardians.run(step, 'a', 'b', 'c');
    if (step.outcome !== undefined) break;
    step = timeout(step.state);
  }
  expect([value(step), timeouts]).toEqual(['v', 0]);
});

it("an owner's write is decided although a guardian prepares a higher ballot during each of the owner's pauses", () => {
  const set = setOf(1, 'a', 'b', 'c', 'd');
  const guardians = new Guardians(set);
  let counter = 0;
  const interfere = (seen: number): void => {
    counter = Math.max(counter, seen) + 4;
    const ballot = { counter, proposer: 'd', bootNonce: 'm' };
    for (const to of ['a', 'b', 'c', 'd'])
      guardians.answer('d', to, { owner, epoch: 1, type: 'prepare', has: '', ballot });
  };
  // The first prepare is lost, which uses up the one retry without a pause.
  let step = start(newProposer(owner, 'n', set), write('v'));
  for (let timeouts = 0; timeouts < 6 && step.outcome === undefined; timeouts += 1) {
    interfere(step.state.highest);
    step = guardians.run(timeout(step.state), 'a', 'b', 'c');
  }
  expect(step.outcome?.kind).toBe('decided');
});
