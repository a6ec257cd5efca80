// fast-check generates the actions on a cluster, and shrinks any script that breaks an invariant.

import { check } from '@hedgerow/core/testing';
import { script } from '@hedgerow/core/testing/arbitraries';
import * as fc from 'fast-check';
import { it } from 'vitest';

it('scripts that fast-check generates break no invariant', async () => {
  await fc.assert(
    fc.property(script({ nodes: 4 }), (drawn) => {
      check({ script: drawn, shrink: false });
    }),
    { numRuns: 60, seed: 7 },
  );
});
