// Many containers start at once on one node.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { bursting } from './mutants/bursting.ts';

it.each(Object.entries(bursting))('%s', (_, situation) => {
  expect(situation(testing)).toBeUndefined();
});
