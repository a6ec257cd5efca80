// Clones, and state directories that were moved or restored, in the simulator.
import * as testing from '@hedgerow/core/testing';
import { expect, test } from 'vitest';
import { copying } from './mutants/copying.ts';

test.each(Object.entries(copying))('%s', (_, situation) => {
  expect(situation(testing)).toBeUndefined();
});
