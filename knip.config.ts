// Where `npm run check` begins when it looks for dead files, exports and dependencies. What is meant for
// coming work and used by nobody yet gets a line of its own in `ignoreIssues`, with the reason.
import type { KnipConfig } from 'knip';
import { sections, tuningAids } from './bench/benchmarks.ts';
import { PROGRAMS, TOOLS } from './scripts/tasks.mjs';

/** Programs behind `npm run` in a folder, as seen from there. */
function programsIn(folder: string): string[] {
  return [...Object.values(PROGRAMS), ...Object.values(TOOLS)]
    .filter((path) => path.startsWith(`${folder}/`))
    .map((path) => path.slice(folder.length + 1));
}

const config: KnipConfig = {
  workspaces: {
    '.': {
      entry: [
        // Started by scripts/tasks.mjs.
        'scripts/{package/prepare,package/prepareLibrary,release/main,test/soak}.ts',
        // Loaded by vitest.
        'scripts/test/progressReporter.mjs',
        // Started by the build, as programs of their own.
        'scripts/buildPlugin.mjs',
        'scripts/build/{bundleAgent,bundleLibrary,nativeCrypto,start}.mjs',
        ...programsIn('scripts').map((path) => `scripts/${path}`),
        // Started by bench/main.ts.
        ...[...Object.values(sections), ...Object.values(tuningAids)].map(
          ({ file }) => `bench/${file}`,
        ),
        'bench/main.ts',
        // Started by those.
        'bench/{dockerStart/lookup.mjs,largeCheckpoint/probe.mjs,ranges/workerHost.ts,spawner/entry.ts}',
        'examples/*.ts',
        'examples/*/main.ts',
        // Injected into the library's bundle.
        'scripts/build/realClock.mjs',
        'scripts/build/inertChannel.mjs',
      ],
      project: ['{bench,examples,scripts}/**/*.{ts,mjs}', '*.ts'],
      // Biome is a program that scripts/tasks.mjs starts, no module. A benchmark loads core's cborg by its path.
      // tsconfig.json names preact for the live map, whose package has it.
      ignoreDependencies: ['@biomejs/biome', 'cborg', 'preact'],
    },
    // Each folder's index is an entry point, under `internal/`. Only what another file imports belongs in it.
    'packages/core': { project: 'src/**/*.ts', includeEntryExports: true },
    'packages/cni': { entry: 'src/{node,quickjs}/{entry,driverEntry}.ts', project: 'src/**/*.ts' },
    'packages/node-agent': {
      // The two in src are programs that the launchers start.
      entry: ['page/main.tsx', 'src/cli/main.ts', 'src/runtimes/commands/dockerMain.ts'],
      project: '{src,page}/**/*.{ts,tsx}',
      // The library's bundle imports it.
      ignoreDependencies: ['yjs'],
    },
    tests: {
      entry: [
        ...programsIn('tests'),
        'generators/main.ts',
        'prefetch.ts',
        'compat/{record,recordUp,surfaceRecord}.ts',
        // Started by the tests of large imports.
        'agents/largeImport.fixture.ts',
        // Started in a network namespace.
        'agents/ownLan.fixture.ts',
        // Started by hand: each says how in its first lines.
        'model/register/deep.ts',
        // Started by startAttack.ts, as a process of its own.
        'redteam/attacker.ts',
        'redteam/turnAttacker.ts',
        'sim/golden/record.ts',
        'sim/report/lies.ts',
      ],
      project: '**/*.{ts,mjs}',
      // A file that this test itself writes.
      ignoreUnresolved: ['./two'],
    },
    'tools/hooks': {
      // The program that scripts/tasks.mjs starts.
      ignoreDependencies: ['lefthook'],
    },
    'tools/mutants': {
      entry: [...programsIn('tools/mutants'), '{texts,vitest.config}.mjs'],
      project: '*.mjs',
      // Named in the options of Stryker, which loads it.
      ignoreDependencies: ['@stryker-mutator/vitest-runner'],
    },
  },
  // A module that QuickJS itself has.
  ignoreDependencies: ['quickjs'],
  // Programs of the machine, such as `ip`: tests ask for them by `requires`, and .ci/run installs them.
  exclude: ['binaries'],
};

export default config;
