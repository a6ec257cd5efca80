import path from 'node:path';
import { defineConfig, type TestUserConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { Admission } from './scripts/test/admission.ts';
import { isolatedPool } from './scripts/test/isolatedPool.ts';
import { startOrder } from './scripts/test/order.ts';
import { testFiles } from './scripts/test/tiers.mjs';
import { compileCache as env } from './tests/support/compileCache.ts';
import { goSettings } from './tests/support/goSettings.ts';
import { patienceMs } from './tests/support/patience.ts';

/**
 * Node loads these modules itself, once per worker, with a large young generation. Simulations then take a third less
 * time, and a unit test file no longer pays for loading core. `vi.mock` does not work there.
 */
const SHARED: TestUserConfig = {
  isolate: false,
  experimental: { viteModuleRunner: false, nodeLoader: false },
  execArgv: [
    '--conditions=hedgerow-source',
    '--min-semi-space-size=64',
    '--max-semi-space-size=64',
  ],
};

/** For quick tests, which download nothing and must not depend on what else runs on the machine. */
const pool = isolatedPool('private');

/** `hosts` and `processes` share one queue, which starts more files while CPU is idle. Vitest's own pool has no such queue. */
const admission = new Admission();
const mostFiles = pool === 'forks' ? 4 : 8;

interface Kind {
  readonly name: string;
  readonly patterns: readonly string[];
  readonly options: TestUserConfig;
  /** Takes over the workers of the previous kind as they become free. Both need the same `maxWorkers`. */
  readonly overlaps?: boolean;
}

/** Kinds of tests run one after the other, in this order. A file belongs to the first kind that matches it. */
const KINDS: readonly Kind[] = [
  {
    name: 'mocking',
    patterns: [
      'packages/core/src/replica/published.test.ts',
      'packages/node-agent/src/network/agent/probeRoutes.test.ts',
      'packages/node-agent/src/member/store/upAdvice.test.ts',
      'packages/node-agent/src/member/runtime/shell.test.ts',
    ],
    options: { maxWorkers: 2, pool },
  },
  {
    name: 'pure',
    patterns: [
      'packages/{core,cni}/**',
      'packages/node-agent/src/testing/durable*',
      'tests/{sim,model}/**',
    ],
    options: { ...SHARED, maxWorkers: 2, env },
  },
  {
    name: 'unit',
    patterns: ['packages/**', 'tests/{tidy,scripts,support}/**'],
    options: { isolate: false, maxWorkers: 3, pool, env },
  },
  // The last two start agents, plugins and runtimes, and spend much of their time waiting for them.
  {
    name: 'hosts',
    patterns: ['**/*.{system,soak}.test.ts'],
    // Many polls here start a program, which at the default of 50 ms would occupy a core.
    options: {
      maxWorkers: mostFiles,
      pool: isolatedPool('shared', admission),
      env: goSettings,
      expect: { poll: { timeout: patienceMs, interval: 250 } },
    },
  },
  {
    name: 'processes',
    patterns: ['**'],
    options: { maxWorkers: mostFiles, pool: isolatedPool('private', admission), env },
    overlaps: true,
  },
];

/** `npm test` in a package sets this. Unlike a filter, it leaves the arguments free to narrow the run. */
const folder = process.env['TEST_FOLDER'] ?? '';

const filesByKind = Map.groupBy<Kind | undefined, string>(
  testFiles(process.env['TEST_TIER']).filter((file) => file.startsWith(folder)),
  kindOf,
);

function kindOf(file: string): Kind | undefined {
  return KINDS.find(({ patterns }) => patterns.some((glob) => path.matchesGlob(file, glob)));
}

/** Reorders the files of `hosts`. The other kinds keep vitest's order. */
class HostsSequencer extends BaseSequencer {
  override async sort(specifications: TestSpecification[]): Promise<TestSpecification[]> {
    const pathOf = ({ moduleId }: TestSpecification) =>
      path.relative(import.meta.dirname, moduleId);
    const all = await super.sort(specifications);
    const hosts = all.filter(({ project }) => project.name === 'hosts');
    const order = startOrder(hosts.map(pathOf));
    hosts.sort((a, b) => order.indexOf(pathOf(a)) - order.indexOf(pathOf(b)));
    return [...hosts, ...all.filter((each) => !hosts.includes(each))];
  }
}

// Timeouts are many times what a test takes alone: a busy machine must not fail one.
export default defineConfig({
  resolve: { conditions: ['hedgerow-source'] },
  ssr: { resolve: { conditions: ['hedgerow-source', 'node'] } },
  test: {
    expect: { poll: { timeout: patienceMs } },
    globalSetup: ['tests/support/leftovers.ts'],
    setupFiles: ['tests/support/propertySeed.ts'],
    sequence: { sequencer: HostsSequencer },
    testTimeout: 600_000,
    hookTimeout: 480_000,
    projects: KINDS.map((kind, order) => ({
      extends: true as const,
      test: {
        name: kind.name,
        include: filesByKind.get(kind) ?? [],
        sequence: { groupOrder: kind.overlaps ? order - 1 : order },
        ...kind.options,
      },
    })),
  },
});
