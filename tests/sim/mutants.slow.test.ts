// The mutants' patches still apply to the source, and the simulator kills a sample of them. `npm run sim:mutants` runs all.
import { afterAll, describe, expect, it } from 'vitest';
import { sample } from '../support/sample.ts';
import { mutants } from './mutants/all.ts';
import { kill } from './mutants/kill.ts';
import { loadTesting, mutatedSource, stopBundler } from './mutants/load.ts';
import { situations } from './mutants/situations.ts';
import { regressions } from './regressions/all.ts';

afterAll(stopBundler);

describe('mutants', () => {
  it('include at least thirty entries, each with its own name', () => {
    expect(mutants.length).toBeGreaterThanOrEqual(30);
    expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length);
  });

  const patched = [...mutants, ...regressions];
  it.each(patched.map((each) => [each.name, each] as const))(
    '%s has patches whose search texts each occur exactly once in the source',
    (_, mutant) => {
      for (const { file } of mutant.patches) expect(mutatedSource(mutant, file)).not.toBe('');
    },
  );

  const quicklyFound = [
    ['sendBeforePersist', { crashBeforePersist: 20 }],
    ['keepWhatIsGiven', {}],
    ['acceptSpent', { replayRecord: 60, crash: 20 }],
    ['acceptStale', undefined],
    ['answerBeforeStored', { crash: 20, writeError: 0.3 }],
    ['lowestAccepted', { lose: 0.3, crash: 20 }],
    ['reclaimTwice', undefined],
  ] as const;
  it.each(sample(quicklyFound, 7))(
    '%s is detected by a random run, which shrinks to at most 30 events',
    async (name, faults) => {
      const mutant = mutants.find((each) => each.name === name);
      if (mutant === undefined) throw new Error(`no mutant is named ${name}`);
      const limits = { shrinkRuns: 200, shrinkSteps: 1_000_000, lastsMs: 600_000 };
      const options = { firstSeed: 0, maxSeeds: 40, nodes: 5, ...limits };
      const { seed, events } = await kill(mutant, faults ? { ...options, faults } : options);
      expect(seed).toBeDefined();
      expect(events).toBeLessThanOrEqual(30);
    },
  );

  const foundAlone = [
    ['S6', 'logWithHoles', { lose: 0.1, reorder: 0.1 }],
    ['S8', 'sendBeforePersist', { crashBeforePersist: 20 }],
    ['L4', 'keepPlacesAfterFailure', { writeError: 0.3, diskFull: 6 }],
    ['S1', 'restEndsAtOnce', { die: 20, forget: 60 }],
  ] as const;
  it.each(sample(foundAlone, 3))(
    'the checkers of the invariant %s detect the mutant %s without any other checker',
    async (invariant, name, faults) => {
      const mutant = mutants.find((each) => each.name === name);
      if (mutant === undefined) throw new Error(`no mutant is named ${name}`);
      const found = await kill(mutant, {
        firstSeed: 0,
        maxSeeds: 10,
        nodes: 5,
        shrinkRuns: 0,
        lastsMs: 600_000,
        invariant,
        faults,
      });
      expect(found.invariant).toBe(invariant);
    },
  );

  it('use situations that pass on the unchanged source', async () => {
    const original = await loadTesting(undefined);
    for (const [name, play] of sample(Object.entries(situations), 12))
      expect.soft(play(original), name).toBe(undefined);
  });

  // The soak tier runs all mutants through their command line.
  const shown = mutants.filter(({ situation }) => situation !== undefined);
  it.each(shown.filter((_, at) => at % 24 === 0).map((each) => [each.name, each] as const))(
    '%s is detected by its scripted situation',
    async (_, mutant) => {
      const limits = { firstSeed: 0, maxSeeds: 0, nodes: 5, shrinkRuns: 0 };
      const { message } = await kill(mutant, limits);
      expect(message).toBeDefined();
      expect(message).not.toContain('does not come about');
    },
  );
});
