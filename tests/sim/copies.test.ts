// Clones, and state directories that were moved or restored, in the simulator.
import * as testing from '@hedgerow/core/testing';
import { expect, test } from 'vitest';
import { copySituations } from './mutants/copying.ts';

test.each(Object.entries(copySituations))(
  'a copied state directory breaks no invariant: %s',
  (_, situation) => {
    expect(situation(testing)).toBeUndefined();
  },
);
