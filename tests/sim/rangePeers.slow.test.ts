// Simulated peers of `openRanges`.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { sample } from '../support/sample.ts';
import { rangeSituations } from './mutants/rangeSituations.ts';

it('a node gets a range while one of five is off, and has it after it boots alone', () => {
  expect(rangeSituations.chosenWhileOneIsOff(testing)).toBe(undefined);
});

it('no other node gets a range of a node that was cut off and then forgotten', () => {
  expect(rangeSituations.chosenWhileCutOff(testing)).toBe(undefined);
});

it('a range that is requested right after its return is reported only once it is pinned again', () => {
  expect(rangeSituations.requestedAfterReturn(testing)).toBe(undefined);
});

const seeds = Array.from({ length: 100 }, (_, at) => at + 1);

it.each(sample(seeds, 25))(
  'ranges stay usable and never overlap under the faults of seed %i',
  (seed) => {
    expect(rangeSituations.chosenUnderFaults(testing, seed)).toBe(undefined);
  },
);

it.each(sample(seeds, 25))('a node leaves while one of five is off, with seed %i', (seed) => {
  expect(rangeSituations.leaveWhileOneIsOff(testing, seed)).toBe(undefined);
});

it.each(sample(seeds, 33))('a leave costs no node a range under the faults of seed %i', (seed) => {
  expect(rangeSituations.leaveUnderFaults(testing, seed)).toBe(undefined);
});
