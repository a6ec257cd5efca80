// Builds QuickJS from Debian's source package, and musl to link it with. glibc asks the processor about its
// caches on every start, which takes 0.3 ms in a virtual machine: a third of what an ADD takes with musl.

import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { moveIntoCache } from '../setup/moveIntoCache.mjs';
import { cache } from '../setup/paths.mjs';
import { log, runQuietly } from '../setup/progress.mjs';
import { fetchSources } from './debianSources.mjs';

const SUITE = 'trixie';
const ARTIFACTS = ['qjsc', 'libquickjs.a', 'quickjs.h', 'quickjs-libc.h'];
/** Written last, so its folder is complete. */
const DONE_MARKER = 'built';
/** What the licences of the two are called here, and in their sources. */
const LICENCES = { quickjs: 'LICENSE', musl: 'COPYRIGHT' };

/** What an earlier build left, or undefined. */
export function findCachedQuickJs({ store }) {
  const dir = join(cache, store);
  if (!existsSync(dir)) return undefined;
  const version = readdirSync(dir).find((name) => existsSync(join(dir, name, DONE_MARKER)));
  if (version === undefined) return undefined;
  relocate(join(dir, version));
  return describeToolchain(dir, version);
}

function describeToolchain(dir, version) {
  const include = join(dir, version);
  const muslVersion = readFileSync(join(include, DONE_MARKER), 'utf8').trim();
  return {
    parts: [
      { name: 'quickjs', version, licence: join(include, 'quickjs.licence') },
      { name: 'musl', version: muslVersion, licence: join(include, 'musl.licence') },
    ],
    qjsc: join(include, 'qjsc'),
    cc: join(include, 'musl', 'bin', 'musl-gcc'),
    include,
    library: join(include, 'libquickjs.a'),
    isMusl: true,
    version,
  };
}

/**
 * Fetches, builds and keeps it, for a target `{ store, compiler, prefix, options }`. Throws a Failure that says
 * what went wrong.
 */
export async function buildQuickJs(target) {
  // Another process may build at the same time, so build in a temporary folder and rename it at the end.
  const tempDir = join(cache, `${target.store}.${process.pid}`);
  rmSync(tempDir, { recursive: true, force: true });
  try {
    log('  fetching the sources of QuickJS and musl from Debian');
    const quickjs = await unpack('quickjs', tempDir);
    const musl = await unpack('musl', tempDir);
    log('  building QuickJS and musl (some minutes, once)');
    const made = join(tempDir, 'made');
    await buildParts({ quickjs, musl, made, target });
    for (const [name, { folder }] of Object.entries({ quickjs, musl }))
      cpSync(join(folder, LICENCES[name]), join(made, `${name}.licence`));
    writeFileSync(join(made, DONE_MARKER), `${musl.version}\n`);
    const dir = join(cache, target.store);
    storeInCache(made, dir, quickjs.version);
    return describeToolchain(dir, quickjs.version);
  } finally {
    rmSync(tempDir, { recursive: true, force: true });
  }
}

async function buildParts({ quickjs, musl, made, target }) {
  mkdirSync(made, { recursive: true });
  const cc = await buildMusl(musl.folder, join(made, 'musl'), target);
  // Where the library is for another processor, qjsc of this one writes the bytecode for it.
  const parts = ARTIFACTS.filter((part) => part !== 'qjsc' || target.prefix === '');
  const makeTargets = parts.filter((part) => !part.endsWith('.h'));
  const tools = [`CROSS_PREFIX=${target.prefix}`, `CC=${cc}`, 'LDFLAGS=-static'];
  await runQuietly('make', ['-j2', ...makeTargets, ...tools], { cwd: quickjs.folder });
  for (const part of parts) cpSync(join(quickjs.folder, part), join(made, part));
}

/** musl's compiler wrapper has its own path in these. */
const FILES_WITH_PATHS = ['musl/bin/musl-gcc', 'musl/lib/musl-gcc.specs'];

/** A checkout may have been moved since it was built. */
function relocate(dir) {
  const [before] = /(?<=")[^"]*(?=\/musl\/lib\/musl-gcc\.specs")/.exec(
    readFileSync(join(dir, FILES_WITH_PATHS[0]), 'utf8'),
  ) ?? [dir];
  if (before !== dir) rewritePaths(dir, before, dir);
}

function rewritePaths(folder, before, after) {
  for (const path of FILES_WITH_PATHS.map((file) => join(folder, file)))
    writeFileSync(path, readFileSync(path, 'utf8').replaceAll(before, after));
}

function storeInCache(outputDir, store, version) {
  const dir = join(store, version);
  rewritePaths(outputDir, outputDir, dir);
  mkdirSync(store, { recursive: true });
  moveIntoCache(outputDir, dir, join(dir, DONE_MARKER));
}

async function unpack(name, tempDir) {
  const { archive, version } = await fetchSources(name, SUITE, join(tempDir, 'download', name));
  const folder = join(tempDir, name);
  mkdirSync(folder, { recursive: true });
  await runQuietly('tar', ['-xf', archive, '-C', folder, '--strip-components=1']);
  return { folder, version };
}

async function buildMusl(folder, prefix, { compiler, options: target }) {
  const options = [`--prefix=${prefix}`, '--disable-shared', ...target];
  await runQuietly('./configure', [...options, `CC=${compiler}`], { cwd: folder });
  await runQuietly('make', ['-j2'], { cwd: folder });
  await runQuietly('make', ['install'], { cwd: folder });
  return join(prefix, 'bin', 'musl-gcc');
}
