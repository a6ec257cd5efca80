import { must } from '@hedgerow/core';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, test } from 'vitest';
import { smallBlockWarnings } from './pools.ts';

test.each([
  [
    '10.0.0.0/24',
    '10.0.0.0/16',
    [expect.stringMatching(/blocks of \/32 \(1 address each\).* \/26/)],
  ],
  ['10.0.0.0/24,range=10.0.0.10-50', '10.0.0.0/16', [expect.stringContaining('/32')]],
  ['10.0.0.0/25', '10.0.0.0/24', []],
  ['10.0.0.0/16', '10.0.0.0/12', []],
])(
  'growing the pool %s to %s gives a warning only if its blocks are far too small for the new size',
  (spec, prefix, expected) => {
    expect(smallBlockWarnings({ ...must(parsePoolSpec(`p=${spec}`)), prefix })).toEqual(expected);
  },
);
