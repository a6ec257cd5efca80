// No member depends on an ephemeral one while three lasting members exist.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { ephemeralSituations } from './mutants/ephemeralMembers.ts';

it.each(Object.entries(ephemeralSituations))('lasting members carry the cluster: %s', (_, play) => {
  expect(play(testing)).toBe(undefined);
});
