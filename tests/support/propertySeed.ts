// Property tests draw the same cases in every run, so that a commit does not fail by chance. The soak tier draws new ones.

import * as fc from 'fast-check';

const seed =
  process.env['PROPERTY_SEED'] ?? (process.env['TEST_TIER'] === 'soak' ? undefined : '1');

if (seed !== undefined) {
  if (!/^-?\d+$/.test(seed)) throw new Error(`PROPERTY_SEED must be an integer, not "${seed}"`);
  fc.configureGlobal({ seed: Number(seed) });
}
