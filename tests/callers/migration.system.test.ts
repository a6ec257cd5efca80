// A sample of random migrations. migration.soak.test.ts runs more.

import { describe, expect, it } from 'vitest';
import { requires } from '../support/requires.ts';
import { sample } from '../support/sample.ts';
import { oldClusterNeeds } from './oldCluster.ts';
import { migrateRandomly } from './randomMigration.ts';

describe.skipIf(requires({ root: true, netns: true, binaries: oldClusterNeeds }))(
  'a random migration',
  () => {
    it.each(sample([6, 3], 2))(
      'never has an address live twice, and leaves none fenced: seed %i',
      { timeout: 900_000 },
      async (seed) => {
        const { started, nodes } = await migrateRandomly(seed, 3);
        expect(started).toBeGreaterThan(5 * nodes);
      },
    );
  },
);
