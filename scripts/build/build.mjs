// Leaves dist/bin/hedgerow and dist/bin/hedgerow-ipam, and each package's dist/. Steps whose inputs did
// not change are skipped.

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { filesBelow, fingerprint, whenChanged } from '../setup/fingerprint.mjs';
import { dist, root } from '../setup/paths.mjs';
import { Failure, log, runAttached, runQuietly, step } from '../setup/progress.mjs';
import { buildMetadata, stampCompiledPlugin } from './buildVersion.mjs';
import { AGENT_PACKAGES } from './bundledPackages.mjs';
import { PROGRAM_FILES, writeLauncher } from './launcher.mjs';

const CONFIG = ['pnpm-lock.yaml', 'tsconfig.base.json'];
const AGENT_SOURCES = ['pnpm-lock.yaml', 'packages/core', 'packages/node-agent', 'scripts/build'];
const PACKAGES = ['packages/core', 'packages/cni', 'packages/node-agent'];

/**
 * Type-checks, compiles and bundles. Throws a Failure that shows what the compiler said. `args` go to the
 * plugin's build: `--arm64` makes its executable for that processor too.
 */
export async function build({ env }, args = []) {
  await buildLibraries({ env });
  await bundleAgent(env);
  await buildPlugin(env, args);
}

/** The build of each package, with what it imports. */
export const PACKAGE_BUILDS = {
  core: ({ env }) => checkTypes(env, ['packages/core']),
  async cni({ env }) {
    await checkTypes(env, ['packages/core', 'packages/cni']);
    stampCompiledPlugin();
    await buildPlugin(env, []);
  },
  async 'node-agent'({ env }) {
    await checkTypes(env, ['packages/core', 'packages/node-agent']);
    await bundleLibrary(env);
    await bundleAgent(env);
  },
};

/** The part of the build that the libraries need. It uses no C compiler and no Debian mirror. */
export async function buildLibraries({ env }) {
  await checkTypes(env);
  stampCompiledPlugin();
  await bundleLibrary(env);
}

/**
 * Builds only the agent and the plugin, both of which are bundled from the sources. It keeps a static plugin up to date,
 * but does not make the first one, which takes minutes.
 */
export async function buildForDemo({ env }) {
  await bundleAgent(env);
  if (hasStaticPlugin()) return buildPlugin(env, []);
  await buildPlugin(env, ['--node']);
  log('the demo runs the plugin on Node; `npm run build` makes the faster static executable');
}

function hasStaticPlugin() {
  const path = join(dist, 'bin', 'hedgerow-ipam');
  return existsSync(path) && readFileSync(path).toString('latin1', 1, 4) === 'ELF';
}

/** Compiles the packages: types that do not fit end the build. */
export async function checkTypes(env, packages = PACKAGES) {
  const inputs = {
    stamp: join(dist, '.stamps', 'types'),
    print: fingerprint(filesBelow([...CONFIG, ...packages])),
    outputs: packages.map((path) => join(root, path, 'dist')),
  };
  const compile = () =>
    runQuietly('tsc', ['-b', ...packages, '--pretty', 'false'], { cwd: root, env });
  await whenChanged(inputs, () => step('compiling the packages', compile));
}

async function bundleLibrary(env) {
  // As deep as the modules that find the plugin by a relative path.
  const folder = join(root, 'packages/node-agent/dist/bundle/esm');
  const inputs = {
    stamp: join(dist, '.stamps', 'library'),
    print: fingerprint(filesBelow(AGENT_SOURCES), [buildMetadata()]),
    outputs: [folder],
  };
  const script = join(root, 'scripts', 'build', 'bundleLibrary.mjs');
  const bundle = () => runQuietly(process.execPath, [script, folder], { cwd: root, env });
  await whenChanged(inputs, () => step('bundling the library', bundle));
}

async function bundleAgent(env) {
  if (!existsSync(join(root, 'packages/node-agent/src/cli/main.ts'))) return log('no agent yet');
  const script = join(root, 'scripts', 'build', 'bundleAgent.mjs');
  const bundles = PROGRAM_FILES.map((name) => join(dist, 'lib', name));
  const inputs = {
    stamp: join(dist, '.stamps', 'agent'),
    print: fingerprint(filesBelow(AGENT_SOURCES), [buildMetadata()]),
    outputs: [...bundles, AGENT_PACKAGES],
  };
  const launcher = join(dist, 'bin', 'hedgerow');
  writeLauncher(launcher, process.execPath);
  const bundle = async () => {
    await runQuietly(process.execPath, [script, join(dist, 'lib')], { cwd: root, env });
    await warmCodeCache(launcher, env);
  };
  await whenChanged(inputs, () => step('bundling the agent', bundle));
}

/** Makes the code cache from which each command's first run starts (see start.mjs). */
async function warmCodeCache(launcher, env) {
  rmSync(join(dist, 'lib', 'cache'), { recursive: true, force: true });
  await runQuietly(launcher, ['--version'], { cwd: root, env });
}

/** The plugin's script decides what has to be done again, as it depends on the machine's tools, and says what it does. */
async function buildPlugin(env, args) {
  const script = join(root, 'scripts', 'buildPlugin.mjs');
  if (!existsSync(script)) return log('no plugin yet');
  const code = await runAttached(process.execPath, [script, ...args], { cwd: root, env });
  if (code !== 0) throw new Failure('The plugin was not built; the reason is above.');
}
