// Requested addresses (L8), in scripted situations.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { requestSituations } from './mutants/requesting.ts';

it.each(Object.entries(requestSituations))(
  'requested addresses keep the invariants: %s',
  (_, situation) => {
    expect(situation(testing)).toBeUndefined();
  },
);
