import { defineConfig, type TestUserConfig } from 'vitest/config';

// Tests that need nothing but this process run first, two files at a time. After them those that start agents, plugins and
// other people's runtimes, in directories, on ports and in network namespaces of their own: two at a time as well. Last, one at
// a time, what measures how the whole machine does.
const SIMULATED = ['tests/{sim,model}'];
const PURE = ['packages/*/src', 'packages/*/page', 'tests/{tidy,scripts,support}'];
const APART = [
  'tests/{browser,callers,cni,conformance,examples,kubernetes,lessons,network,packages,system}',
];
const MEASURING = ['tests/redteam'];

/**
 * Simulations are millions of calls between modules, and of objects that live for a step. Loaded by Node itself, and with room for those,
 * they take a third less time. `vi.mock` does not work there.
 */
const NATIVE: TestUserConfig = {
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: [
    '--conditions=hedgerow-source',
    '--min-semi-space-size=64',
    '--max-semi-space-size=64',
  ],
};

/** Tests of a kind; each kind runs when those of a lower order have ended. */
function project(
  name: string,
  order: number,
  folders: readonly string[],
  maxWorkers: number,
  more: TestUserConfig = {},
) {
  return {
    extends: true as const,
    test: {
      name,
      include: folders.map((folder) => `${folder}/**/*.test.ts`),
      maxWorkers,
      sequence: { groupOrder: order },
      ...more,
    },
  };
}

// Bounds are many times what a test takes alone: a machine with other things to do must not fail one.
export default defineConfig({
  resolve: { conditions: ['hedgerow-source'] },
  ssr: { resolve: { conditions: ['hedgerow-source', 'node'] } },
  test: {
    expect: { poll: { timeout: 60_000 } },
    globalSetup: ['tests/support/leftovers.ts'],
    testTimeout: 240_000,
    hookTimeout: 180_000,
    projects: [
      project('simulated', 0, SIMULATED, 2, NATIVE),
      project('unit', 0, PURE, 2),
      project('system', 1, APART, 2),
      project('measuring', 2, MEASURING, 1),
    ],
  },
});
