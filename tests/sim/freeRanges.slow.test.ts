// A free range stays within reach while members vanish.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { reachSituations } from './mutants/reachSituations.ts';

it.each(Object.entries(reachSituations))('free space stays within reach: %s', (_, play) => {
  expect(play(testing)).toBe(undefined);
});
