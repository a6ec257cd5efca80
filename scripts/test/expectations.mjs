// The tests that `npm run check` runs: they compare the sources with generated pages and recorded expectations, and start no agent.

/** Files and folders that run whole. */
export const CHECK_FILES = [
  'tests/tidy',
  'tests/compat/surface.test.ts',
  'tests/compat/surfaceEntries.test.ts',
  'tests/scripts/commandPages.test.ts',
  'tests/scripts/pluginSize.test.ts',
  'tests/scripts/tiers.test.ts',
  'tests/sim/golden.test.ts',
  'tests/sim/report.test.ts',
  'tests/sim/scenarios.test.ts',
];

/** Slow files, and a part of the name of the tests that run. */
export const CHECK_TITLES = {
  'tests/kubernetes/chart.system.test.ts': 'is the source of the generated files',
  'tests/sim/guide.soak.test.ts': 'lists every event',
  'tests/sim/mutants.slow.test.ts': 'each occur exactly once in the source',
};
