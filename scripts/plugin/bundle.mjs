// One JavaScript file out of the sources of a program: the plugin, or the driver for Podman.

import { join } from 'node:path';
import { build } from 'esbuild';
import { withBuildVersion } from '../build/buildVersion.mjs';
import { PLUGIN_PACKAGES, writePackages } from '../build/bundledPackages.mjs';
import { root } from '../setup/paths.mjs';
import { Failure } from '../setup/progress.mjs';

/**
 * Bundles `{ name, entry }` for `quickjs` or `node`, and returns the number of bytes. Notes whose code is in the plugin; the
 * driver has no other.
 */
export async function bundleProgram(runtime, { name, entry }, outfile) {
  const path = join(root, 'packages', 'cni', 'src', runtime, entry);
  const { metafile, bytes } = await bundleFor(runtime, path, outfile);
  if (name === 'hedgerow-ipam') writePackages(metafile, PLUGIN_PACKAGES);
  return bytes;
}

/** The same for any program: `{ metafile, bytes }`. */
export async function bundleFor(runtime, entry, outfile) {
  const result = await build({
    entryPoints: [entry],
    absWorkingDir: root,
    bundle: true,
    minify: runtime === 'quickjs',
    format: 'esm',
    platform: runtime === 'quickjs' ? 'neutral' : 'node',
    target: 'es2023',
    conditions: ['hedgerow-source'],
    metafile: true,
    logLevel: 'silent',
    plugins: [builtInModules, withBuildVersion],
    outfile,
  }).catch((error) => {
    throw new Failure(`cannot bundle the plugin's sources:\n${error.message}`);
  });
  const bytes = Object.values(result.metafile.outputs)[0].bytes;
  return { metafile: result.metafile, bytes };
}

/** The sources name QuickJS's modules `quickjs:std` and `quickjs:os`, since Node has an `os` too. */
const builtInModules = {
  name: 'quickjs-modules',
  setup(setup) {
    setup.onResolve({ filter: /^quickjs:/ }, ({ path }) => ({
      path: path.slice('quickjs:'.length),
      external: true,
    }));
  },
};
