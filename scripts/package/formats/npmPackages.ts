// Tarballs for npm: the programs for one processor, the library alone, and the packages of the workspace.

import {
  copyFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { installEnvironment } from '../../setup/environment.mjs';
import { root } from '../../setup/paths.mjs';
import { runQuietly } from '../../setup/progress.mjs';
import { fetchNode } from '../../setup/tools.mjs';
import { installDocs } from '../contents/docs.ts';
import { writeNpmLibrary } from '../contents/npmLibrary.ts';
import { writeNpmPayload } from '../contents/npmPayload.ts';
import { builtProgram } from '../contents/payload.ts';
import { writeArchive } from './archive.ts';
import type { Build } from './build.ts';

/** Writes the package `hedgerow` with the programs. npm refuses to install it on another system or processor. */
export async function writeProgramsTarball(file: string, build: Build): Promise<void> {
  const { target, date, compression } = build;
  const packageRoot = join(build.work, 'package');
  writeNpmPayload(packageRoot, {
    node: await fetchNode('linux', target.arch, ''),
    programOf: (name) => builtProgram(name, target),
    parts: build.parts,
  });
  const { bin, engines } = manifestOf('.');
  await writeCommonFiles(packageRoot, {
    bin,
    engines,
    os: ['linux'],
    cpu: [target.arch],
    libc: ['glibc'],
  });
  await writeArchive(file, { folder: build.work, name: 'package', date, compression });
}

/** Packs the package `hedgerow` without the programs into `out`, and returns the path of the tarball. */
export async function packLibrary(out: string): Promise<string> {
  const { version, engines } = manifestOf('packages/node-agent');
  const file = join(out, `hedgerow-library-${version}.tgz`);
  const workDir = mkdtempSync(join(out, '.library-'));
  try {
    await writeCommonFiles(workDir, { engines });
    installDocs(join(workDir, 'dist/npm'));
    const [packed = ''] = await npmPack([workDir], workDir);
    renameSync(packed, file);
    return file;
  } finally {
    rmSync(workDir, { recursive: true });
  }
}

/** Packs the library and each folder of `packages/` into `out`, and returns the paths of the tarballs. */
export async function packLibraries(out: string): Promise<readonly string[]> {
  const folders = readdirSync(join(root, 'packages')).map((name) => `./packages/${name}`);
  return [await packLibrary(out), ...(await npmPack(folders, out))];
}

/** Writes what every package `hedgerow` has: the library, a README, the licence, and a manifest without scripts or dependencies. */
async function writeCommonFiles(packageRoot: string, moreFields: object): Promise<void> {
  await writeNpmLibrary(packageRoot);
  const { name, version, description, license, type, main, types } = manifestOf('.');
  const manifest = { name, version, description, license, type, main, types, ...moreFields };
  writeFileSync(join(packageRoot, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
  copyFileSync(join(root, 'LICENSE'), join(packageRoot, 'LICENSE'));
  copyFileSync(join(root, 'scripts/package/files/npm-readme.md'), join(packageRoot, 'README.md'));
}

function manifestOf(folder: string): Readonly<Record<string, unknown>> {
  return JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
}

async function npmPack(folders: readonly string[], out: string): Promise<readonly string[]> {
  const args = ['pack', '--silent', '--pack-destination', out, ...folders];
  const output: string = await runQuietly('npm', args, {
    cwd: root,
    env: installEnvironment(process.env),
  });
  return (output.match(/^\S+\.tgz$/gm) ?? []).map((name) => join(out, name));
}
