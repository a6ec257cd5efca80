// Real agents and callers against a reference allocator that knows only the rule for choosing an address.
// CHOICE_SEEDS=3,17 plays other seeds.

import { afterEach, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { sample } from '../support/sample.ts';
import { startCluster } from './choice/cluster.ts';
import { maxAttempts, playScenario } from './choice/play.ts';
import { callers, drawScenario, properties } from './choice/scenario.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

/** The first four are the sample of `npm test`. In seed 12 the library needs a kept address of another node in both families. */
const seeds = Array.from({ length: 40 }, (_, at) => at + 12);
const chosen = process.env['CHOICE_SEEDS']?.split(',').map(Number);

/** The seeds of a batch have pools of their own in one cluster, and run at the same time. */
function batchesOf(all: readonly number[], size = 4) {
  return all.flatMap((_, at) => (at % size === 0 ? [all.slice(at, at + size)] : []));
}

it('the seeds cover every pair of pool properties and callers', () => {
  const drawn = seeds.map(drawScenario).map(({ has, events }) => {
    return [...has, ...events.flatMap((event) => (event.kind === 'start' ? event.caller : []))];
  });
  const all = [...properties, ...callers];
  const pairs = all.flatMap((one) => all.map((other) => [one, other]));
  const isDrawn = (pair: readonly (typeof all)[number][]) =>
    drawn.some((seed) => pair.every((each) => seed.includes(each)));
  expect(pairs.filter((pair) => !isDrawn(pair))).toEqual([]);
});

describe.each(chosen ? batchesOf(chosen) : sample(batchesOf(seeds), seeds.length))(
  'seeds from %i',
  (...batch) => {
    it('every allocation matches the reference model of address selection', async () => {
      // An import reads the network namespaces of the machine.
      const scenarios = batch
        .map(drawScenario)
        .filter(({ has }) => !has.has('imported') || !requires({ root: true }));
      const cluster = await startCluster(cleanup);
      const runs = await Promise.allSettled(
        scenarios.map((each, at) => playScenario(cluster, each, at * maxAttempts)),
      );
      const failures = runs.flatMap((run) => (run.status === 'rejected' ? run.reason.message : []));
      expect(failures.length, failures.join('\n\n')).toBe(0);
      expect(runs.flatMap((run) => (run.status === 'fulfilled' ? run.value : []))).toContain(
        'free',
      );
    });
  },
);
