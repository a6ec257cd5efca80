// What each `npm run` command does once the tree is set up.

import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { build, buildForDemo, buildLibraries, checkTypes, PACKAGE_BUILDS } from './build/build.mjs';
import { checkSystem, selectedContents } from './checkSystem.mjs';
import { undoGlobalLink } from './setup/globalLink.mjs';
import { root } from './setup/paths.mjs';
import { Failure, runAttached } from './setup/progress.mjs';
import { setUp, setUpTool } from './setup/setUp.mjs';
import { CHECK_FILES, CHECK_TITLES } from './test/expectations.mjs';
import { runTests } from './test/runTests.mjs';

/** Programs of the tree that run on the build. */
export const PROGRAMS = {
  attack: 'tests/cni/attackMain.ts',
  bench: 'bench/main.ts',
  conformance: 'tests/conformance/main.ts',
  demo: 'scripts/demo/demo.ts',
  'install-plugin': 'scripts/installPlugin.mjs',
  lab: 'tests/kubernetes/lab/main.ts',
  package: 'scripts/package/main.ts',
  redteam: 'tests/redteam/main.ts',
  sim: 'tests/sim/cli.ts',
  'sim:mutants': 'tests/sim/mutants/cli.ts',
  'sim:report': 'tests/sim/report/cli.ts',
};

/** Programs over packages that the other commands do not install. */
export const TOOLS = {
  mutants: 'tools/mutants/main.mjs',
};

const LINT = ['biome', ['check', '--error-on-warnings']];

const TASKS = {
  api: (tools, args) => run(tools, 'tests/generators/main.ts', args),
  surface: (tools, args) => run(tools, 'tests/compat/surfaceRecord.ts', args),
  example: runExample,
  prefetch: (tools) => run(tools, 'tests/prefetch.ts', []),
  prepare,
  release: (tools, args) => run(tools, 'scripts/release/main.ts', args),
  setup: installHook,
  build: async (tools, args) => {
    await build(tools, args);
    return 0;
  },
  'build:package': async (tools, [name]) => {
    await PACKAGE_BUILDS[name](tools);
    return 0;
  },
  test: (tools, args) => runTests(tools, 'quick', args),
  'test:system': (tools, args) => runTests(tools, 'system', args),
  'test:soak': soak,
  vitest: ({ env }, args) => runAll(env, [['vitest', args]]),
  format: ({ env }, args) =>
    runAll(env, [['biome', ['check', '--write', '--linter-enabled=false', ...args]]]),
  lint: ({ env }) => runAll(env, [LINT]),
  typecheck,
  check,
};

/** Sets up, runs a task with its arguments and returns the exit code. */
export async function runTask(name, args) {
  const task = TASKS[name] ?? taskOf(PROGRAMS[name], runProgram) ?? taskOf(TOOLS[name], runTool);
  if (!task) {
    const names = [TASKS, PROGRAMS, TOOLS].flatMap(Object.keys).join(', ');
    throw new Failure(`There is no task "${name}". There are: ${names}.`);
  }
  checkSystem(name, args);
  return task(await setUp(), args);
}

function taskOf(program, runner) {
  return program && ((tools, args) => runner(tools, program, args));
}

/**
 * Puts the hook of lefthook.yml into this clone, where somebody may push from it. Lefthook says what it does, and leaves a
 * clone alone whose hooks lie elsewhere: that is no failure.
 */
async function installHook(tools) {
  if (process.env.CI || !existsSync(join(root, '.git'))) return 0;
  const folder = 'tools/hooks';
  await setUpTool(folder);
  const lefthook = join(root, folder, 'node_modules', '.bin', 'lefthook');
  await runAttached(lefthook, ['install'], { cwd: root, env: tools.env });
  return 0;
}

/** npm runs this when it installs from a git URL, packs the root package, or installs in a checkout. */
async function prepare(tools) {
  undoGlobalLink();
  if (process.env.HEDGE_LIBRARY_ONLY === '1') {
    await buildLibraries(tools);
    return run(tools, 'scripts/package/prepareLibrary.ts', []);
  }
  await build(tools);
  return run(tools, 'scripts/package/prepare.ts', []);
}

/** Options for vitest may select single tests, so a run with them is not recorded. */
function soak(tools, args) {
  const isForVitest = args.some((arg) => arg.startsWith('-') && arg !== '--fresh');
  return isForVitest
    ? runTests(tools, 'soak', args)
    : runProgram(tools, 'scripts/test/soak.ts', args);
}

/** Type-checks the source: the three packages and the live map. */
async function typecheck({ env }) {
  await checkTypes(env);
  return runAll(env, [
    ['tsc', ['-p', 'packages/node-agent/page/tsconfig.json']],
    ['tsc', ['-p', 'packages/cni/tsconfig.quickjs.json']],
  ]);
}

/** Two lists of commands of about the same duration run side by side. */
async function check(tools) {
  const typecheckCode = await typecheck(tools);
  const vitest = (...args) => ['vitest', ['run', '--reporter=minimal', '--maxWorkers=1', ...args]];
  const otherCodes = await Promise.all([
    runAll(tools.env, [vitest(...CHECK_FILES)]),
    runAll(tools.env, [
      vitest(...Object.keys(CHECK_TITLES), '-t', Object.values(CHECK_TITLES).join('|')),
      LINT,
      ['knip', ['--no-progress']],
    ]),
  ]);
  return firstFailure([typecheckCode, ...otherCodes]);
}

/** Runs every command, also after one has failed. */
async function runAll(env, commands) {
  const codes = [];
  for (const [command, args] of commands)
    codes.push(await runAttached(command, args, { cwd: root, env }));
  return firstFailure(codes);
}

function firstFailure(codes) {
  return codes.find((code) => code !== 0) ?? 0;
}

/** One file of `examples/`, by its name; it runs on the sources and needs no build. */
function runExample(tools, [name = 'embed', ...args]) {
  const files = readdirSync(join(root, 'examples')).filter((file) => file.endsWith('.ts'));
  const names = files.map((file) => basename(file, '.ts'));
  if (names.includes(name)) return run(tools, `examples/${name}.ts`, args);
  throw new Failure(`There is no example "${name}". There are: ${names.join(', ')}.`);
}

async function runProgram(tools, program, args) {
  if (program === PROGRAMS.package) await buildForPackages(tools, args);
  else if (program === PROGRAMS.demo) await buildForDemo(tools);
  else await build(tools);
  return run(tools, program, args);
}

/** Builds no more than the selected packages contain. */
async function buildForPackages(tools, args) {
  const contents = selectedContents(args);
  if (contents === 'libraries') await buildLibraries(tools);
  if (contents === 'programs') await build(tools);
}

async function runTool(tools, program, args) {
  await setUpTool(dirname(program));
  return run(tools, program, args);
}

function run(tools, program, args) {
  return runAttached(
    process.execPath,
    ['--conditions=hedgerow-source', join(root, program), ...args],
    {
      cwd: root,
      env: tools.env,
    },
  );
}
