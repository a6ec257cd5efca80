// Requested addresses (L8): played situations, and seeds in which owners are absent.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { sample } from '../support/sample.ts';
import { requesting } from './mutants/requesting.ts';
import { nightlyRun } from './report/nightlyMix.ts';
import { requestsFrom } from './report/requestMix.ts';

it.each(Object.entries(requesting))('%s', (_, situation) => {
  expect(situation(testing)).toBeUndefined();
});

const seeds = Array.from({ length: 40 }, (_, at) => requestsFrom + at);

it.each(sample(seeds, 20))('seed %i breaks no invariant', (seed) => {
  const { script, options } = nightlyRun(seed);
  expect(testing.simulate(script, options).violation).toBeUndefined();
});
