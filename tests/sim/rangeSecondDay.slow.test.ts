// Simulated peers of `openRanges` with a full pool or a reinstalled host.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { sample } from '../support/sample.ts';
import { secondDaySituations as situations } from './mutants/secondDaySituations.ts';

const seeds = Array.from({ length: 60 }, (_, at) => at + 1);

it('three peers survive an outage after a newcomer has found the pool full', () => {
  expect(situations.refusedNewcomer(testing)).toBe(undefined);
});

it('they also survive an outage in the moment in which that newcomer stops', () => {
  expect(situations.newcomerStandsDown(testing)).toBe(undefined);
});

it('a block of a peer that lacks a quorum is no reason for no-space', () => {
  expect(situations.donorWithoutQuorum(testing)).toBe(undefined);
});

it('a range that only one of two peers knew stays unused after its host is reinstalled, until it is freed', () => {
  expect(situations.reinstalledInPair(testing)).toBe(undefined);
});

it.each(sample(seeds, 29))(
  'a reinstalled host keeps its ranges through crashes: seed %i',
  (seed) => {
    expect(situations.reinstalledInFullPool(testing, seed)).toBe(undefined);
  },
);

it.each(sample(seeds, 19))(
  'reclaimed space survives a snapshot, and is never no-space: seed %i',
  (seed) => {
    expect(situations.reclaimedAcrossSnapshot(testing, seed)).toBe(undefined);
  },
);
