// One file for the agent and its command line: it starts faster, and can be copied without node_modules. Beside it a small
// one for `hedgerow docker`, since whatever is in a file takes memory.
// Usage: bundleAgent.mjs OUTPUT DRIVER

import { join } from 'node:path';
import { build } from 'esbuild';
import { root } from '../setup/paths.mjs';
import { AGENT_PACKAGES, writePackages } from './bundledPackages.mjs';
import { bundlePage } from './bundlePage.mjs';

// Dependencies written for CommonJS call `require` for Node's own modules.
const BANNER = [
  "import { createRequire as hedgerowCreateRequire } from 'node:module';",
  'const require = hedgerowCreateRequire(import.meta.url);',
].join('\n');

const [output, driver] = process.argv.slice(2);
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
 * loads a WebSocket client of two megabytes. So each is fetched when a module that uses it is.
 */
const builtinsWhenUsed = {
  name: 'builtins when used',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:/ }, ({ kind, path }) =>
      kind === 'import-statement' ? { path, namespace: 'builtin' } : undefined,
    );
    onLoad({ filter: /.*/, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule('${path}');`,
    }));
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
  plugins: [oneLanguage, builtinsWhenUsed],
};
const folder = join(root, 'packages', 'node-agent', 'src', 'cli');
const { metafile } = await build({
  ...common,
  entryPoints: [join(folder, 'main.ts')],
  outfile: output,
  banner: { js: BANNER },
  define: { HEDGEROW_PAGE: JSON.stringify(page.text) },
  metafile: true,
});
await build({ ...common, entryPoints: [join(folder, 'dockerMain.ts')], outfile: driver });
writePackages({ outputs: { ...metafile.outputs, ...page.metafile.outputs } }, AGENT_PACKAGES);
