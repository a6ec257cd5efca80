// fast-check draws what is done to a cluster, one action at a time, and shortens what breaks a promise.

import { check } from '@hedgerow/core/testing';
import { script } from '@hedgerow/core/testing/arbitraries';
import fc from 'fast-check';
import { it } from 'vitest';

it('whatever is done to a cluster, no promise is broken', () => {
  fc.assert(
    fc.property(script({ nodes: 4 }), (drawn) => {
      check({ script: drawn, shrink: false });
    }),
    { numRuns: 60, seed: 7 },
  );
});
