// Random migrations of two to five nodes. MIGRATION_SEEDS=100-139 chooses other seeds.

import { describe, expect, it } from 'vitest';
import { requires } from '../support/requires.ts';
import { oldClusterNeeds } from './oldCluster.ts';
import { migrateRandomly } from './randomMigration.ts';

const [first = 0, last = first] = (process.env['MIGRATION_SEEDS'] ?? '100-109')
  .split('-')
  .map(Number);
const seeds = Array.from({ length: last - first + 1 }, (_, at) => first + at);

describe.skipIf(requires({ root: true, netns: true, binaries: oldClusterNeeds }))(
  'a random migration',
  () => {
    it.for(seeds)(
      'never has an address live twice, and leaves none fenced: seed %i',
      { timeout: 900_000 },
      async (seed, { annotate }) => {
        const tally = await migrateRandomly(seed);
        await annotate(JSON.stringify(tally));
        expect(tally.started).toBeGreaterThan(5 * tally.nodes);
      },
    );
  },
);
