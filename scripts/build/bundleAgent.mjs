// One file for the agent and its command line: it starts faster, and can be copied without node_modules. Beside it a small
// one for `hedgerow docker`, since whatever is in a file takes memory.
// Usage: bundleAgent.mjs FOLDER

import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { root } from '../setup/paths.mjs';
import { AGENT_PACKAGES, writePackages } from './bundledPackages.mjs';
import { commonOptions } from './bundleOptions.mjs';
import { bundlePage } from './bundlePage.mjs';

// A script whose value is one function, which start.mjs calls: V8 has no such code cache for modules. Dependencies written for
// CommonJS call `require` for Node's own modules.
const functionWrapper = {
  banner: { js: '(async function (require, hedgerowMeta) { "use strict";' },
  footer: { js: '})' },
};

const [lib] = process.argv.slice(2);
const page = await bundlePage();

const folder = join(root, 'packages', 'node-agent', 'src', 'cli');
const bundle = join(lib, 'hedgerow.bundle.js');
const { metafile } = await build({
  ...commonOptions,
  entryPoints: [join(folder, 'main.ts')],
  outfile: bundle,
  ...functionWrapper,
  define: { HEDGEROW_PAGE: JSON.stringify(page.text), 'import.meta': 'hedgerowMeta' },
  supported: { 'dynamic-import': false },
  metafile: true,
});
writeFileSync(bundle, withoutModuleNames(escapeNonAscii(readFileSync(bundle, 'utf8'))));
copyFileSync(join(import.meta.dirname, 'start.mjs'), join(lib, 'hedgerow.mjs'));
const driver = join(lib, 'hedgerow-docker.mjs');
await build({
  ...commonOptions,
  entryPoints: [join(folder, '../runtimes/commands/dockerMain.ts')],
  outfile: driver,
});
writePackages({ outputs: { ...metafile.outputs, ...page.metafile.outputs } }, AGENT_PACKAGES);

/** esbuild leaves regular expressions unescaped. The loader reads one byte a character, which halves the memory of the source. */
function escapeNonAscii(code) {
  const escaped = (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return code.replace(/[\x80-\uffff]/g, escaped);
}

/** esbuild keys each module's initializer by its path, and V8 makes a class for each key. Spaces keep the columns of the source map. */
function withoutModuleNames(code) {
  const keys = /(?<=\b__(?:esm|commonJS)\(\s*\{\s*)"[^"\n]+"(?=\()/g;
  return code.replace(keys, (key) => 'load'.padEnd(key.length));
}
