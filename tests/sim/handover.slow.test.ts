// A VM migrates live: scripted situations, and a fault at each step of the handover.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { sample } from '../support/sample.ts';
import { handoverSituations, interrupted, interruptions } from './mutants/handingOver.ts';

it.each(sample(Object.entries(handoverSituations), 5))(
  'a handover keeps the invariants: %s',
  (_, situation) => {
    expect(situation(testing)).toBe(undefined);
  },
);

it.each(sample(interruptions, 33))(
  'a handover at %s survives a %s of the %s',
  (...interruption) => {
    expect(interrupted(interruption)(testing)).toBe(undefined);
  },
);

it("a node accepts a migrating VM's addresses from a donor that has reused a grant counter", () => {
  expect(handoverSituations.holderGrantedTwice(testing)).toBe(undefined);
});

it("a VM's address stays in use in the table of names after its holder has died in a handover", () => {
  expect(handoverSituations.holderStaysDead(testing)).toBe(undefined);
});
