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
import { quiet } from '../../setup/progress.mjs';
import { fetchNode } from '../../setup/tools.mjs';
import { layDocs } from '../contents/docs.ts';
import { layNpmLibrary } from '../contents/npmLibrary.ts';
import { layNpmPayload } from '../contents/npmPayload.ts';
import { builtProgram } from '../contents/payload.ts';
import { writeArchive } from './archive.ts';
import type { Build } from './build.ts';

/** Writes the package `hedgerow` with the programs. npm refuses to install it on another system or processor. */
export async function writeProgramsTarball(file: string, build: Build): Promise<void> {
  const { target, date, compression } = build;
  const top = join(build.work, 'package');
  layNpmPayload(top, {
    node: await fetchNode('linux', target.arch, ''),
    programOf: (name) => builtProgram(name, target),
    parts: build.parts,
  });
  const { bin } = manifestOf('.');
  await layPackage(top, { bin, os: ['linux'], cpu: [target.arch], libc: ['glibc'] });
  await writeArchive(file, { folder: build.work, name: 'package', date, compression });
}

/** Packs the package `hedgerow` without the programs into `out`, and returns the path of the tarball. */
export async function packLibrary(out: string): Promise<string> {
  const { version, engines } = manifestOf('packages/node-agent');
  const file = join(out, `hedgerow-library-${version}.tgz`);
  const work = mkdtempSync(join(out, '.library-'));
  try {
    await layPackage(work, { engines });
    layDocs(join(work, 'dist/npm'));
    const [packed = ''] = await npmPack([work], work);
    renameSync(packed, file);
    return file;
  } finally {
    rmSync(work, { recursive: true });
  }
}

/** Packs the library and each folder of `packages/` into `out`, and returns the paths of the tarballs. */
export async function packLibraries(out: string): Promise<readonly string[]> {
  const folders = readdirSync(join(root, 'packages')).map((name) => `./packages/${name}`);
  return [await packLibrary(out), ...(await npmPack(folders, out))];
}

/** Writes what every package `hedgerow` has: the library, a README, the licence, and a manifest without scripts or dependencies. */
async function layPackage(top: string, moreFields: object): Promise<void> {
  await layNpmLibrary(top);
  const { name, version, description, license, type, main, types } = manifestOf('.');
  const manifest = { name, version, description, license, type, main, types, ...moreFields };
  writeFileSync(join(top, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
  copyFileSync(join(root, 'LICENSE'), join(top, 'LICENSE'));
  copyFileSync(join(root, 'scripts/package/files/npm-readme.md'), join(top, 'README.md'));
}

function manifestOf(folder: string): Readonly<Record<string, unknown>> {
  return JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
}

async function npmPack(folders: readonly string[], out: string): Promise<readonly string[]> {
  const args = ['pack', '--silent', '--pack-destination', out, ...folders];
  const output: string = await quiet('npm', args, {
    cwd: root,
    env: installEnvironment(process.env),
  });
  return (output.match(/^\S+\.tgz$/gm) ?? []).map((name) => join(out, name));
}
