// One file for the agent and its command line: it starts faster, and can be copied without node_modules. Beside it a small
// one for `hedgerow docker`, since whatever is in a file takes memory.
// Usage: bundleAgent.mjs FOLDER

import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import { build } from 'esbuild';
import { root } from '../setup/paths.mjs';
import { AGENT_PACKAGES, writePackages } from './bundledPackages.mjs';
import { bundlePage } from './bundlePage.mjs';

// A script whose value is one function, which start.mjs calls: V8 has no such code cache for modules. Dependencies written for
// CommonJS call `require` for Node's own modules.
const asFunction = {
  banner: { js: '(async function (require, hedgerowMeta) { "use strict";' },
  footer: { js: '})' },
};

const [lib] = process.argv.slice(2);
const page = await bundlePage();

/** Messages of zod in fifty languages are a tenth of the bundle. Ours are English, and our own. */
const oneLanguage = {
  name: 'one language',
  setup({ onLoad }) {
    onLoad({ filter: /[/\\]zod[/\\]v4[/\\]locales[/\\]index\.js$/ }, () => ({
      contents: "export { default as en } from './en.js';",
    }));
  },
};

/**
 * An `import` of a module of Node happens at the start, whichever command runs, and reads all that the module exports: for node:http that
 * loads a WebSocket client of two megabytes. So each is fetched when a module that uses it is, and only the exports that
 * the bundle uses are read.
 */
const builtinsWhenUsed = {
  name: 'builtins when used',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^(node:.*|[a-z_/]+)$/ }, ({ kind, path }) =>
      kind === 'import-statement' && isBuiltin(path) ? { path, namespace: 'builtin' } : undefined,
    );
    onLoad({ filter: /.*/, namespace: 'builtin' }, ({ path }) => {
      const fetched = `const all = /* @__PURE__ */ process.getBuiltinModule('${path}'); export default all;`;
      const names = Object.keys(process.getBuiltinModule(path)).sort();
      const named = names.map(
        (name) => `export const ${name} = /* @__PURE__ */ Reflect.get(all, '${name}');`,
      );
      return { contents: [fetched, ...named].join('\n') };
    });
  },
};

/** Compiling WebAssembly and optimizing a hash in JavaScript cost every agent CPU at its start, and memory. */
const withNativeCrypto = {
  name: 'with native crypto',
  setup({ onResolve }) {
    const path = join(import.meta.dirname, 'nativeCrypto.mjs');
    onResolve({ filter: /^@chainsafe\/as-(sha256|chacha20poly1305)$/ }, () => ({ path }));
    onResolve({ filter: /^node:crypto$/ }, ({ importer }) =>
      importer.endsWith('/multiformats/dist/src/hashes/sha2.js') ? { path } : undefined,
    );
    onResolve({ filter: /^@noble\/hashes\/sha2\.js$/ }, ({ importer }) =>
      importer.startsWith(join(root, 'packages', 'core', 'src')) ? { path } : undefined,
    );
  },
};

const common = {
  bundle: true,
  platform: 'node',
  target: 'node22',
  format: 'esm',
  conditions: ['hedgerow-source'],
  sourcemap: 'linked',
  sourcesContent: false,
  legalComments: 'linked',
  // A third less to read at each start, and ten megabytes less in memory. Names stay, for stack traces.
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: 160,
  logLevel: 'warning',
  plugins: [oneLanguage, withNativeCrypto, builtinsWhenUsed],
};
const folder = join(root, 'packages', 'node-agent', 'src', 'cli');
const bundle = join(lib, 'hedgerow.bundle.js');
const { metafile } = await build({
  ...common,
  entryPoints: [join(folder, 'main.ts')],
  outfile: bundle,
  ...asFunction,
  define: { HEDGEROW_PAGE: JSON.stringify(page.text), 'import.meta': 'hedgerowMeta' },
  supported: { 'dynamic-import': false },
  metafile: true,
});
writeFileSync(bundle, withoutModuleNames(inAscii(readFileSync(bundle, 'utf8'))));
copyFileSync(join(import.meta.dirname, 'start.mjs'), join(lib, 'hedgerow.mjs'));
const driver = join(lib, 'hedgerow-docker.mjs');
await build({ ...common, entryPoints: [join(folder, 'dockerMain.ts')], outfile: driver });
writePackages({ outputs: { ...metafile.outputs, ...page.metafile.outputs } }, AGENT_PACKAGES);

/** esbuild leaves regular expressions unescaped. The loader reads one byte a character, which halves the memory of the source. */
function inAscii(code) {
  const escaped = (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return code.replace(/[\x80-\uffff]/g, escaped);
}

/** esbuild keys each module's initializer by its path, and V8 makes a class for each key. Spaces keep the columns of the source map. */
function withoutModuleNames(code) {
  const keys = /(?<=\b__(?:esm|commonJS)\(\s*\{\s*)"[^"\n]+"(?=\()/g;
  return code.replace(keys, (key) => 'load'.padEnd(key.length));
}
