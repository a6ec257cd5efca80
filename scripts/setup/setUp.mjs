// Brings a tree from "cloned" to "everything installed": pnpm and the dependencies. Quick when done before.

import { basename, join } from 'node:path';
import { environment, installEnvironment, isHomeWritable } from './environment.mjs';
import { filesBelow, fingerprint, whenChanged } from './fingerprint.mjs';
import { cache, root } from './paths.mjs';
import { runQuietly, step } from './progress.mjs';
import { findPnpm } from './tools.mjs';

const MANIFESTS = [
  'package.json',
  'pnpm-lock.yaml',
  'pnpm-workspace.yaml',
  'tests/package.json',
  'tools/hooks/package.json',
  'tools/mutants/package.json',
  'packages/cni/package.json',
  'packages/core/package.json',
  'packages/node-agent/package.json',
];

/** Returns the environment to run everything in. */
export async function setUp() {
  // What only one command needs is a third of all packages: the others need not wait for it.
  await installOnce('installed', '.', '!./tools/*');
  return { env: environment() };
}

/** Brings the packages of one folder of `tools/` as well. */
export async function setUpTool(folder) {
  await installOnce(`${basename(folder)}-installed`, folder, `./${folder}`);
}

async function installOnce(stamp, folder, filter) {
  // `npm install` in a checkout removes this link, because package.json does not name it.
  const link = join(root, 'node_modules', '@hedgerow', 'core');
  const inputs = {
    stamp: join(root, 'node_modules', `.hedgerow-${stamp}`),
    print: fingerprint(filesBelow(MANIFESTS), [process.platform, process.arch]),
    outputs: [
      join(root, 'node_modules', '.modules.yaml'),
      join(root, folder, 'node_modules'),
      link,
    ],
  };
  await whenChanged(inputs, () => installDependencies(filter));
}

async function installDependencies(filter) {
  const pnpm = await findPnpm();
  const env = installEnvironment(environment());
  // Nobody can answer a question here, and the lock file says all there is to say.
  const args = ['install', '--frozen-lockfile', '--config.confirm-modules-purge=false'];
  if (!isHomeWritable()) args.push('--store-dir', join(cache, 'pnpm-store'));
  args.push('--filter', filter);
  const what = filter.startsWith('!') ? 'dependencies' : `what ${filter} needs`;
  await step(`installing ${what}`, () => runQuietly(pnpm, args, { cwd: root, env }));
}
