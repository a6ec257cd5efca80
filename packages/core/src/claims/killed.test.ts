// Kills each command before each of its file operations, and checks that DEL, a sweep or the next ADD recovers.
import { describe, expect, test } from 'vitest';
import { createSmallOracle, initialSequences, kill, verbs } from './crash.fixture.ts';

describe.each([true, false])('on a file system that counts directory links: %s', (countsLinks) => {
  test('DEL and a sweep clean up after a command that was killed at any point', () => {
    let cases = 0;
    for (const first of initialSequences) {
      for (const verb of verbs) {
        for (let index = 0; ; index++) {
          const oracle = createSmallOracle(first, countsLinks);
          const killed = kill(oracle, verb, index);
          oracle.check();
          oracle.repair();
          if (!killed) break;
          cases++;
        }
      }
    }
    expect(cases).toBeGreaterThan(200);
  });

  test('the retry of a killed ADD succeeds, after a DEL if necessary, and leaks nothing', () => {
    for (let index = 0, refused = 0; ; index++) {
      const oracle = createSmallOracle([], countsLinks);
      const killed = kill(oracle, 'add a', index);
      oracle.run('add a');
      if (!oracle.live.has('a')) {
        // The ADD was killed during its final check, so it looks like a completed one.
        refused++;
        oracle.run('del a');
        oracle.run('add a');
      }
      // Only a kill during the final checks has this effect.
      expect(refused).toBeLessThan(10);
      expect(oracle.live.get('a')).toHaveLength(2);
      oracle.repair();
      if (!killed) break;
    }
  });

  test('the next DEL completes a DEL that was killed at any point', () => {
    for (let first = 0; ; first++) {
      const oracle = createSmallOracle(['add a'], countsLinks);
      const killed = kill(oracle, 'del a', first);
      for (let second = 0; kill(oracle, 'del a', second); second++) oracle.check();
      oracle.run('del a');
      expect(oracle.bed.leftoverPaths()).toEqual([]);
      if (!killed) break;
    }
  });
});
