// Kills or pauses the built plugin at its file operations, while another verb, a sweep or a withdrawal runs. This is a fixed sample of
// the cases; `npm run attack` runs all.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { requires } from '../support/requires.ts';
import { sample } from '../support/sample.ts';
import { plugin } from './callPlugin.ts';
import { casesOf, runCases, scenarios } from './interrupt.ts';
import { fileSystems, type TempDirectory } from './tempDirectories.ts';

/**
 * Every n-th case runs. These steps are coprime to the number of actions that can follow an interruption,
 * so each action occurs at operations throughout a call, and each operation meets several actions.
 */
const steps: Readonly<Record<string, number>> = { memory: 5, disk: 61, overlay: 20 };

const absent = requires({ binaries: [plugin, 'strace'], root: true, netns: true });

describe.skipIf(absent).each(Object.keys(fileSystems))('run directory on %s', (name) => {
  let place: TempDirectory;
  beforeAll(async () => {
    place = await (fileSystems[name] as () => Promise<TempDirectory>)();
  });
  afterAll(() => place.remove());

  test.each(sample(scenarios, 3))(
    'after $before, interrupting $event at a file operation breaks no invariant',
    async (scene) => {
      const step = steps[name] ?? 1;
      const cases = casesOf(place.path, scene).filter((_, at) => at % step === 0);
      expect(cases.length).toBeGreaterThan(3);
      expect(await runCases(place.path, cases)).toEqual([]);
    },
  );
});
