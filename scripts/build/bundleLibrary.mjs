// Bundles `@hedgerow/node-agent` with the code that it uses of its dependencies. As separate modules they take several times the CPU
// to import, and most of their installed files are never loaded.
// Usage: bundleLibrary.mjs FOLDER

import { rmSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { build } from 'esbuild';
import { root } from '../setup/paths.mjs';
import { writePackages } from './bundledPackages.mjs';
import { commonOptions } from './bundleOptions.mjs';
import { bundledPackages, licenceTexts } from './licences.ts';

const [outdir] = process.argv.slice(2);
const source = join(root, 'packages', 'node-agent', 'src');

/** `instanceof RefusalError` must hold whichever package the class is imported from. */
const sharedResult = {
  name: 'shared result',
  setup({ onResolve }) {
    const core = { path: '@hedgerow/core', external: true };
    onResolve({ filter: /^@hedgerow\/core$/ }, () => core);
    onResolve({ filter: /\/result\.ts$/ }, ({ resolveDir, path }) =>
      resolve(resolveDir, path) === join(root, 'packages/core/src/result.ts') ? core : undefined,
    );
  },
};

/**
 * esbuild makes a chunk for each combination of `import()` targets that share code, and Node pays for each file. A target
 * that also imports the entry point, which has been loaded by then, does not divide the entry point's code. The member's
 * few targets still divide it, because a single chunk takes 4 MB more to parse.
 */
const fewFirstChunks = {
  name: 'few first chunks',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^\./ }, ({ kind, path, resolveDir }) => {
      const target = relative(source, resolve(resolveDir, path));
      if (kind !== 'dynamic-import' || target.startsWith('member/')) return undefined;
      return { path: target, namespace: 'later' };
    });
    onLoad({ filter: /.*/, namespace: 'later' }, ({ path }) => ({
      contents: `import './index.ts'; export * from './${path}';`,
      resolveDir: source,
    }));
  },
};

const options = {
  ...commonOptions,
  outdir,
  metafile: true,
  plugins: [sharedResult, ...commonOptions.plugins],
  // Dependencies written for CommonJS call `require`. An old Node without `getBuiltinModule` must get as far as the version check.
  // They load only Node's own modules, so any base path works. `import.meta` is empty once a program bundles this as CommonJS.
  banner: {
    js: "import { createRequire as makeRequire } from 'node:module'; const require = makeRequire(process.execPath), loadBuiltin = require;",
  },
  define: { 'process.getBuiltinModule': 'loadBuiltin' },
  // A program that also imports Yjs, directly or through core, must get the same copy: Yjs reports a second one as an error.
  // Likewise, `instanceof` must hold for the objects of ip-num that the library returns.
  external: ['yjs', 'ip-num'],
};
rmSync(outdir, { recursive: true, force: true });
const inject = ['realClock.mjs', 'inertChannel.mjs'].map((name) => join(import.meta.dirname, name));
const library = await build({
  ...options,
  entryPoints: { index: join(source, 'index.ts') },
  splitting: true,
  inject,
  plugins: [fewFirstChunks, ...options.plugins],
});
// In a shared chunk, the allocator would load all that the library uses of zod.
await build({
  ...options,
  entryPoints: { allocator: join(source, 'containers/allocator/index.ts') },
  inject,
});
const program = await build({
  ...options,
  entryPoints: { cli: join(source, 'cli/main.ts') },
});
const list = join(outdir, 'packages.json');
writePackages({ outputs: { ...library.metafile.outputs, ...program.metafile.outputs } }, list);
writeFileSync(join(outdir, 'third-party-licences'), licenceTexts(bundledPackages([list])));
// The bill of materials of the package `hedgerow` needs the library's part of the list.
writePackages(library.metafile, list);
