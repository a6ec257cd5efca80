// Each bug that the simulator found has a test or situation that passes on the source, and fails when the fix is reverted.
// mutants.slow.test.ts checks that all patches fit the source.
import { afterAll, describe, expect, it } from 'vitest';
import { isSoak, sample } from '../support/sample.ts';
import { kill } from './mutants/kill.ts';
import { stopBundler } from './mutants/load.ts';
import { type Mutant, mutant } from './mutants/types.ts';
import { testMutant } from './mutants/unitTest.ts';
import { regressions } from './regressions/all.ts';

afterAll(stopBundler);

async function failure(one: Mutant): Promise<string | undefined> {
  return (await kill(one, { firstSeed: 0, maxSeeds: 0, nodes: 0, shrinkRuns: 0 })).message;
}

describe('the mutants that reintroduce fixed bugs', () => {
  it('have different names, and a test or a situation each', () => {
    expect(new Set(regressions.map(({ name }) => name)).size).toBe(regressions.length);
    expect(regressions.filter(({ test, situation }) => !test && !situation)).toEqual([]);
  });

  it.each(sample(regressions, 19).map((each) => [each.name, each] as const))(
    '%s is killed',
    async (_, regression) => {
      // For a unit test, `kill` checks the unchanged source itself.
      if (regression.test === undefined)
        expect(await failure({ ...regression, patches: [] })).toBe(undefined);
      expect(await failure(regression), `survived: ${regression.says}`).toBeDefined();
    },
  );
});

if (isSoak())
  describe('a unit test does not count as a kill', () => {
    const file = 'cluster/writes/queue.test.ts';
    const name = 'intents wait in the order';
    const harmless: Mutant = { name: 'harmless', says: 'changes nothing', patches: [] };

    it('if it passes under the mutant', async () => {
      expect(await testMutant(harmless, [file, name])).toBe(undefined);
    });

    it('if it does not exist', async () => {
      await expect(testMutant(harmless, [file, 'no such test'])).rejects.toThrow(
        '0 ran in original',
      );
    });

    it('if the mutant does not load', async () => {
      const broken = mutant(
        'broken',
        'throws on import',
        file,
        "from 'vitest';",
        "from 'vitest'; throw new Error();",
      );
      await expect(testMutant(broken, [file, name])).rejects.toThrow('0 ran in mutant');
    });
  });
