// A build between releases has semver build metadata in its version. The content of the sources decides, so a full clone, a shallow
// one and an archive without .git all build the same version, and uncommitted changes count.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { filesBelow, fingerprint } from '../setup/fingerprint.mjs';
import { root } from '../setup/paths.mjs';

const RELEASED_HASH_FILE = join(root, 'scripts/release/sources.sha256');

/** One list for agent and plugin, because `hedgerow doctor` expects them to have the same version. */
const SOURCES = [
  ...['cni', 'core', 'node-agent'].flatMap((name) =>
    ['package.json', 'bin', 'native', 'page', 'src'].map((part) => `packages/${name}/${part}`),
  ),
  'pnpm-lock.yaml',
  'scripts/build',
  'scripts/buildPlugin.mjs',
  'scripts/package',
  'scripts/plugin',
  'tsconfig.base.json',
];

function sourcesHash() {
  // Editors and file managers leave hidden files and backups.
  return fingerprint(filesBelow(SOURCES).filter((file) => !/^\.|~$/.test(basename(file))));
}

/** Declares the sources, as they are now, to be those of a release. */
export function recordReleasedSources() {
  writeFileSync(RELEASED_HASH_FILE, `${sourcesHash()}\n`);
}

/** Empty for a release, otherwise like `+dev.5f3a9c1e`. It must stay short: peers accept a version of at most 32 characters. */
export function buildMetadata() {
  const hash = sourcesHash();
  const isRelease =
    existsSync(RELEASED_HASH_FILE) && readFileSync(RELEASED_HASH_FILE, 'utf8').trim() === hash;
  return isRelease ? '' : `+dev.${hash.slice(0, 8)}`;
}

/** The text of a module that declares the version, with the metadata of this build in place of any other. */
function readWithBuildVersion(path) {
  const constant = /^(export const version = '[\d.]+)[^']*/m;
  const text = readFileSync(path, 'utf8');
  if (!constant.test(text)) throw new Error(`${path} no longer declares the version.`);
  return text.replace(constant, `$1${buildMetadata()}`);
}

/** An esbuild plugin that appends the metadata to the version of the agent and of the plugin. */
export const withBuildVersion = {
  name: 'with build version',
  setup({ onLoad }) {
    const filter = /(node-agent.src.support.version|cni.src.contract.versions)\.ts$/;
    onLoad({ filter }, ({ path }) => ({ contents: readWithBuildVersion(path), loader: 'ts' }));
  },
};

/** Does the same for `@hedgerow/cni`, whose program is the compiler's output and not a bundle. */
export function stampCompiledPlugin() {
  const path = join(root, 'packages/cni/dist/contract/versions.js');
  const text = readWithBuildVersion(path);
  if (text !== readFileSync(path, 'utf8')) writeFileSync(path, text);
}
