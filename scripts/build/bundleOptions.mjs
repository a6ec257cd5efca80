// The esbuild options that the bundles of the agent and of its library share.

import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import { root } from '../setup/paths.mjs';
import { withBuildVersion } from './buildVersion.mjs';

/** Messages of zod in fifty languages are a tenth of the bundle. Ours are English, and our own. */
const englishOnlyPlugin = {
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
const lazyBuiltinsPlugin = {
  name: 'builtins when used',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^(node:.*|[a-z_/]+)$/ }, ({ kind, path }) =>
      kind === 'import-statement' && isBuiltin(path) ? { path, namespace: 'builtin' } : undefined,
    );
    onLoad({ filter: /.*/, namespace: 'builtin' }, ({ path }) => {
      const defaultExport = `const all = /* @__PURE__ */ process.getBuiltinModule('${path}'); export default all;`;
      const names = Object.keys(process.getBuiltinModule(path)).sort();
      const namedExports = names.map(
        (name) => `export const ${name} = /* @__PURE__ */ Reflect.get(all, '${name}');`,
      );
      return { contents: [defaultExport, ...namedExports].join('\n') };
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

/** Modules that take long to load and that most runs never use, with the exports that the bundle imports: objects, functions or classes. */
const lazyExports = {
  '@noble/ciphers/chacha.js': ['chacha20', 'chacha20poly1305'],
  '@noble/curves/ed25519.js': ['ed25519', 'x25519'],
  '@noble/curves/secp256k1.js': ['secp256k1'],
  yaml: ['CST', 'isScalar', 'Lexer', 'parse', 'parseAllDocuments', 'stringify', 'YAMLParseError'],
};

/** Stands in for an export. A bound function can be called and constructed, and has no `prototype` that a proxy would have to report. */
function deferred(load) {
  return new Proxy(Object.bind(), {
    get: (_, key) => load()[key],
    apply: (_, self, args) => Reflect.apply(load(), self, args),
    construct: (_, args) => Reflect.construct(load(), args),
  });
}

const lazyModulesPlugin = {
  name: 'loaded at first use',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^(@noble\/c|yaml$)/ }, ({ kind, path, resolveDir }) =>
      kind === 'import-statement' && path in lazyExports
        ? { path, namespace: 'deferred', pluginData: resolveDir }
        : undefined,
    );
    onLoad({ filter: /.*/, namespace: 'deferred' }, ({ path, pluginData }) => {
      const namedExports = lazyExports[path].map(
        (name) =>
          `export const ${name} = /* @__PURE__ */ deferred(() => require('${path}').${name});`,
      );
      return { contents: [deferred, ...namedExports].join('\n'), resolveDir: pluginData };
    });
  },
};

export const commonOptions = {
  bundle: true,
  platform: 'node',
  target: 'node26',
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
  plugins: [
    englishOnlyPlugin,
    withNativeCrypto,
    lazyModulesPlugin,
    withBuildVersion,
    lazyBuiltinsPlugin,
  ],
};
