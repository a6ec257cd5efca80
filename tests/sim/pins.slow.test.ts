// Pinned blocks beside forgotten nodes, peers that do not vote, and fixed addresses.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { fixedAddresses } from './mutants/fixedAddresses.ts';
import { pinSituations, pinUnknownToForgottenHeir } from './mutants/pinnedSites.ts';

const { pinnedInPart, pinnedBesideCopy, pinnedAfterRefusedNow, pinnedThroughHeirs } = pinSituations;
const pinned = { pinnedInPart, pinnedBesideCopy, pinnedAfterRefusedNow, pinnedThroughHeirs };

it.each(Object.entries({ ...pinned, ...fixedAddresses }))(
  'pins keep the invariants: %s',
  (_, play) => {
    expect(play(testing)).toBe(undefined);
  },
);

it('S24 reports an heir that frees a block which was pinned after its own forget (open seed 1600166)', () => {
  expect(pinUnknownToForgottenHeir(testing)).toMatch(/^n3 may use .*, in which n1 pins a block$/);
});
