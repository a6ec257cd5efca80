// A VM migrates live: scripted situations, a fault at each step of the handover, and random migrations under faults.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { sample } from '../support/sample.ts';
import { handingOver, interrupted, interruptions } from './mutants/handingOver.ts';
import { handoverFrom, handoverRun } from './report/handoverMix.ts';

it.each(sample(Object.entries(handingOver), 5))('%s', (_, situation) => {
  expect(situation(testing)).toBe(undefined);
});

it.each(sample(interruptions, 33))('at the step %s, survives a %s of the %s', (...interruption) => {
  expect(interrupted(interruption)(testing)).toBe(undefined);
});

const seeds = Array.from({ length: 42 }, (_, at) => handoverFrom + at);

it.each(sample(seeds, 42))('VMs migrate under faults, seed %i', (seed) => {
  const { script, options } = handoverRun(seed);
  expect(testing.simulate(script, options).violation).toBe(undefined);
});
