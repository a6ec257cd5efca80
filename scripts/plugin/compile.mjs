// JavaScript to bytecode to one static executable.

import { readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { root } from '../setup/paths.mjs';
import { Failure, runQuietly } from '../setup/progress.mjs';
import { freeze } from './freeze.mjs';

/**
 * Parts of the language that the plugin does without: quicker, smaller, and without `eval` and a module
 * loader nothing but the bytecode inside can run. Promises stay, since modules are evaluated with them.
 */
const DISABLED_FEATURES = ['eval', 'string-normalize', 'proxy', 'module-loader', 'weakref'];

/**
 * A call ends before garbage in cycles could matter: they are looked for when this much is in use, instead
 * of several times while the program is being loaded.
 */
const GC_THRESHOLD_BYTES = 16 * 1024 * 1024;

/**
 * Compiles a bundle with `{ qjsc, cc, include, library, isMusl }` into an executable at `out`. The program
 * leaves its work to the global function `run`. With musl it is loaded here once and for all; `runner` is
 * what runs it here: nothing, an emulator, or undefined when there is none.
 */
export async function compile({ qjsc, cc, include, library, isMusl }, bundle, out, runner = []) {
  const source = join(dirname(out), 'plugin.c');
  const disableFlags = DISABLED_FEATURES.map((part) => `-fno-${part}`);
  // The bytecode keeps the name that the bundle is given by, so that name has no directory.
  const args = ['-e', '-m', '-s', ...disableFlags, '-o', source, basename(bundle)];
  await runQuietly(qjsc, args, { cwd: dirname(bundle) });
  patchMain(source);
  const nativeFiles = [
    'addresses.c',
    'allocator.c',
    'events.c',
    'freeze.c',
    'prefault.c',
    'system.c',
  ];
  const sources = nativeFiles.map((name) => join(root, 'packages/cni/native', name));
  // Without -fno-builtin the compiler makes calloc of malloc and memset, also inside calloc.
  const flags = ['-O2', '-fno-builtin', '-static', '-s', '-Wl,--gc-sections', '-I', include];
  const libraries = [library, '-lm', '-lpthread', '-ldl'];
  await runQuietly(cc, [...flags, '-o', out, source, ...sources, ...libraries]);
  if (isMusl && runner !== undefined) await freeze(out, runner);
}

/** Sets up the runtime in the generated `main`, and renames it: the real `main` is in freeze.c. */
function patchMain(source) {
  const start = '  rt = JS_NewRuntime();';
  const changes = [
    ['int main(', 'void add_system(JSContext *), freeze(JSContext *);\n\nint load('],
    [start, `${start}\n  JS_SetGCThreshold(rt, ${GC_THRESHOLD_BYTES});`],
    ['  js_std_loop(ctx);', '  add_system(ctx);\n  freeze(ctx);'],
  ];
  let text = readFileSync(source, 'utf8');
  for (const [old, replacement] of changes) text = replaceOnce(text, old, replacement);
  writeFileSync(source, text);
}

function replaceOnce(text, old, replacement) {
  const parts = text.split(old);
  if (parts.length !== 2) throw new Failure('this qjsc generates an unsupported main()');
  return parts.join(replacement);
}
