// A pool is removed only once no member can use it, and its name and addresses then serve again.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { poolRemovalSituations } from './mutants/poolRemovals.ts';

it.each(Object.entries(poolRemovalSituations))('a pool is removed safely: %s', (_, play) => {
  expect(play(testing)).toBe(undefined);
});
