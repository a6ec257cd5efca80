// Builds of earlier releases, made from the history of this clone and kept in .cache/releases.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type * as Library from '@hedgerow/node-agent';
import { mustRun } from './run.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const cache = join(root, '.cache');

/** The last release. Tests upgrade from it, and go back to it. */
export const lastRelease = '1c030b0b';

/** A release as its own `npm run build` leaves it. */
export interface ReleaseBuild {
  /** Its sources, with dependencies installed. */
  readonly tree: string;
  readonly hedgerow: string;
  readonly hedgerowIpam: string;
}

/** False in a shallow clone that ends before the commit, and in a tree that is no clone. */
export function hasCommit(commit: string): boolean {
  return spawnSync('git', ['-C', root, 'cat-file', '-e', `${commit}^{commit}`]).status === 0;
}

/** What to do about that. */
export function missingReleaseMessage(commit: string): string {
  return `needs the release ${commit} from the git history, which this tree lacks (in a shallow clone: git fetch --unshallow)`;
}

/**
 * The launcher of a build names its own path, so the build is made in place and marked when it is complete. It shares the
 * downloaded Node and pnpm with this tree. The compiled QuickJS is copied, because a build rewrites paths in it.
 * The types of a release were checked when it was made. `noCheck` goes into files that do not affect its version.
 */
const script = `
  root=$1 commit=$2 tree=$3 node=$4
  [ -e "$tree/.built" ] && exit 0
  rm -rf "$tree"
  mkdir -p "$tree/.cache" "$root/.cache/tools" "$root/.cache/quickjs"
  git -C "$root" archive "$commit" | tar -x -C "$tree"
  ln -s "$root/.cache/tools" "$tree/.cache"
  cp -a "$root/.cache/quickjs" "$tree/.cache"
  cd "$tree"
  sed -i 's/"compilerOptions": {/& "noCheck": true,/' packages/*/tsconfig.json
  CI=1 "$node" scripts/run.mjs build
  touch .built
`;

/** Builds the release unless that was done before. Callers in several processes wait for one build. */
export async function releaseBuild(commit: string): Promise<ReleaseBuild> {
  const tree = join(cache, 'releases', commit);
  if (!existsSync(join(tree, '.built'))) {
    if (!hasCommit(commit)) throw new Error(`This ${missingReleaseMessage(commit)}.`);
    mkdirSync(join(cache, 'releases'), { recursive: true });
    const shell = ['bash', '-e', '-o', 'pipefail', '-c', script, 'build-release'];
    const args = [`${tree}.lock`, ...shell, root, commit, tree, process.execPath];
    await mustRun('flock', args, { timeoutMs: 1_800_000 });
  }
  const bin = join(tree, 'dist', 'bin');
  return { tree, hedgerow: join(bin, 'hedgerow'), hedgerowIpam: join(bin, 'hedgerow-ipam') };
}

/** Loads the release's library into this process. It has the types of this build, which may have more. */
export function releaseLibrary({ tree }: ReleaseBuild): typeof Library {
  // Vitest would transform a module that is imported.
  return createRequire(import.meta.url)(join(tree, 'packages/node-agent/dist/bundle/esm/index.js'));
}
