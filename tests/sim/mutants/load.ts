// Builds core's testing folder, or a test file, with one mutant in it: the sources stay untouched.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type * as testing from '@hedgerow/core/testing';
import { build, stop } from 'esbuild';
import type * as mainMixEntry from './mainMixEntry.ts';
import type { Mutant } from './types.ts';

const core = join(dirname(fileURLToPath(import.meta.url)), '../../../packages/core/src');

/** The text of a source file with the mutant's patches. Throws when a text is not there exactly once. */
export function mutatedSource(mutant: Mutant, file: string): string {
  let text = readFileSync(join(core, file), 'utf8');
  for (const { search, replace, file: patched } of mutant.patches) {
    if (patched !== file) continue;
    const parts = text.split(search);
    if (parts.length !== 2) {
      throw new Error(`${mutant.name}: ${file} has ${parts.length - 1} times: ${search}`);
    }
    text = parts.join(replace);
  }
  return text;
}

/** One module that contains `entry` and all its imports except vitest, Yjs and Zod. The path is relative to packages/core/src. */
export async function bundle(entry: string, mutant: Mutant | undefined): Promise<string> {
  const files = new Set(mutant?.patches.map(({ file }) => file));
  const result = await build({
    entryPoints: [join(core, entry)],
    conditions: ['hedgerow-source'],
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    plugins: [
      {
        name: 'mutant',
        setup({ onLoad, onResolve, resolve }) {
          // These are large, and Yjs must be loaded only once.
          onResolve({ filter: /^(yjs|zod)$/ }, async ({ path, kind, resolveDir, pluginData }) => {
            if (pluginData) return undefined;
            const found = await resolve(path, { kind, resolveDir, pluginData: true });
            return { path: pathToFileURL(found.path).href, external: true };
          });
          onResolve({ filter: /^vitest$/ }, ({ path }) => ({
            path: import.meta.resolve(path),
            external: true,
          }));
          onLoad(
            { filter: new RegExp(`/(${[...files].map((file) => basename(file)).join('|')})$`) },
            ({ path }) => {
              const file = relative(core, path);
              if (mutant === undefined || !files.has(file)) return undefined;
              return { contents: mutatedSource(mutant, file), loader: 'ts' };
            },
          );
        },
      },
    ],
  });
  return result.outputFiles[0]?.text ?? '';
}

/** `@hedgerow/core/testing` with this mutant, or as it is. */
export function loadTesting(mutant: Mutant | undefined): Promise<typeof testing> {
  return load('testing/index.ts', mutant);
}

/** The main mix and its simulator, with this mutant. */
export function loadMainMix(mutant: Mutant): Promise<typeof mainMixEntry> {
  return load('../../../tests/sim/mutants/mainMixEntry.ts', mutant);
}

async function load<Module>(entry: string, mutant: Mutant | undefined): Promise<Module> {
  const folder = mkdtempSync(join(tmpdir(), 'hedgerow-mutant-'));
  try {
    const path = join(folder, 'testing.mjs');
    writeFileSync(path, await bundle(entry, mutant));
    return (await import(pathToFileURL(path).href)) as Module;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Ends the compiler's process. It starts again when it is needed. */
export async function stopBundler(): Promise<void> {
  await stop();
}
