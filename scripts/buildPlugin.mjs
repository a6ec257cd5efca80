// Leaves dist/bin/hedgerow-ipam, the plugin, and dist/bin/hedgerow-netavark, the driver for Podman: static executables made by
// QuickJS, or, where these cannot be made, scripts that run them on the Node that runs this. `--node` asks for the latter.
// `--arm64` leaves executables for that processor beside them, dist/bin/hedgerow-ipam-arm64 and so on.

import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildMetadata } from './build/buildVersion.mjs';
import { PLUGIN_PACKAGES } from './build/bundledPackages.mjs';
import { bundleProgram } from './plugin/bundle.mjs';
import { compile } from './plugin/compile.mjs';
import { describeTools, findCrossQuickJs, findProgram, findQuickJs } from './plugin/quickjs.mjs';
import { filesBelow, fingerprint, whenChanged } from './setup/fingerprint.mjs';
import { dist } from './setup/paths.mjs';
import { Failure, log, step } from './setup/progress.mjs';

const workDir = join(dist, '.plugin');
/** Each with its entry, and what it is called with to see whether it runs. */
const PROGRAMS = [
  {
    name: 'hedgerow-ipam',
    entry: 'entry.ts',
    trial: {
      words: [],
      env: { CNI_COMMAND: 'VERSION' },
      input: '{"cniVersion":"1.0.0"}',
      says: '"supportedVersions"',
    },
  },
  {
    name: 'hedgerow-netavark',
    entry: 'driverEntry.ts',
    trial: { words: ['info'], env: {}, input: '', says: '"api_version"' },
  },
];
const SOURCES = [
  'pnpm-lock.yaml',
  'packages/core',
  'packages/cni',
  'scripts/plugin',
  'scripts/build/bundledPackages.mjs',
  'scripts/buildPlugin.mjs',
];

const onNode = process.argv.includes('--node');
for (const directory of [workDir, join(dist, 'bin'), join(dist, 'lib')])
  mkdirSync(directory, { recursive: true });

const stamp = join(dist, '.stamps', 'plugin');
let builtAsRequested = true;
const buildSettings = [process.execPath, String(onNode), describeTools(), buildMetadata()];
await whenChanged(
  {
    stamp,
    print: fingerprint(filesBelow(SOURCES), buildSettings),
    outputs: [...PROGRAMS.map(({ name }) => outputPath(name)), PLUGIN_PACKAGES],
  },
  () => step('building the plugin', () => (onNode ? makeScripts() : buildWithFallback())),
);
if (process.argv.includes('--arm64')) await step('building the plugin for arm64', makeArm64);
// What was missing may be there the next time.
if (!builtAsRequested) rmSync(stamp, { force: true });

function outputPath(name) {
  return join(dist, 'bin', name);
}

async function buildWithFallback() {
  try {
    const quickjs = await findQuickJs();
    const bytes = await makeExecutables(quickjs, '', []);
    log(`  static executables (QuickJS ${quickjs.version}, ${bytes} bytes of JavaScript)`);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    log(`  no static executable: ${error.message}`);
    log('  the plugin runs on Node instead: it works, but an ADD takes 40 ms instead of 2 ms');
    await makeScripts();
    builtAsRequested = false;
  }
}

/** Without an emulator they can be neither loaded in advance nor tried out here. */
async function makeArm64() {
  const quickjs = await findCrossQuickJs();
  const emulator = findProgram('qemu-aarch64-static');
  await makeExecutables(quickjs, '-arm64', emulator && [emulator]);
  if (!emulator) log('  not preloaded and not tested: qemu-aarch64-static is missing');
}

/** `runner` runs them here: nothing, an emulator, or undefined when there is none. Gives the size of all bundles. */
async function makeExecutables(quickjs, suffix, runner) {
  let bytes = 0;
  for (const program of PROGRAMS) {
    const bundle = join(workDir, `${program.name}.js`);
    bytes += await bundleProgram('quickjs', program, bundle);
    const builtPath = join(workDir, `${program.name}${suffix}`);
    await compile(quickjs, bundle, builtPath, runner);
    if (runner !== undefined) smokeTest(program, builtPath, runner);
    renameSync(builtPath, outputPath(`${program.name}${suffix}`));
  }
  return bytes;
}

async function makeScripts() {
  for (const program of PROGRAMS) {
    const { name } = program;
    const script = join(dist, 'lib', `${name}.mjs`);
    await bundleProgram('node', program, script);
    const builtPath = join(workDir, `${name}.sh`);
    const quoted = (text) => `'${text.replaceAll("'", "'\\''")}'`;
    const lines = [
      '#!/bin/sh',
      '# Runs the program on Node. Written by the build.',
      'unset NODE_OPTIONS NODE_PATH',
      `exec ${quoted(process.execPath)} ${quoted(script)} "$@"`,
    ];
    writeFileSync(builtPath, `${lines.join('\n')}\n`);
    chmodSync(builtPath, 0o755);
    smokeTest(program, builtPath);
    renameSync(builtPath, outputPath(name));
  }
}

/** A program that cannot even tell its version is not put in place. */
function smokeTest({ trial }, path, runner = []) {
  const { input, env } = trial;
  const options = { input, env, timeout: 20_000, encoding: 'utf8' };
  let answer = '';
  try {
    const [command, ...args] = [...runner, path, ...trial.words];
    answer = execFileSync(command, args, { ...options, stdio: ['pipe', 'pipe', 'ignore'] });
  } catch (error) {
    throw new Failure(`the built plugin does not run: ${error.message}`);
  }
  if (!answer.includes(trial.says))
    throw new Failure(`the built plugin gave an unexpected answer: ${answer}`);
}
