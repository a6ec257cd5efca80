// Tarballs for npm: the programs for one processor, and the three libraries.

import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installEnvironment } from '../../setup/environment.mjs';
import { root } from '../../setup/paths.mjs';
import { quiet } from '../../setup/progress.mjs';
import { fetchNode } from '../../setup/tools.mjs';
import { layNpmPayload } from '../contents/npmPayload.ts';
import { builtProgram } from '../contents/payload.ts';
import { writeArchive } from './archive.ts';
import type { Build } from './build.ts';

/** Writes the package `hedgerow`. npm refuses to install it on another system or processor. */
export async function writeProgramsTarball(file: string, build: Build): Promise<void> {
  const { target, date, compression } = build;
  const top = join(build.work, 'package');
  layNpmPayload(top, {
    node: await fetchNode('linux', target.arch, ''),
    programOf: (name) => builtProgram(name, target),
    parts: build.parts,
  });
  const { name, version, description, license, bin } = JSON.parse(
    readFileSync(join(root, 'package.json'), 'utf8'),
  );
  const runsOn = { os: ['linux'], cpu: [target.arch], libc: ['glibc'] };
  const manifest = { name, version, description, license, bin, ...runsOn };
  writeFileSync(join(top, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);
  copyFileSync(join(root, 'LICENSE'), join(top, 'LICENSE'));
  await writeArchive(file, { folder: build.work, name: 'package', date, compression });
}

/** Packs each folder of `packages/` into `out`, and returns the paths of the tarballs. */
export async function packLibraries(out: string): Promise<readonly string[]> {
  const folders = readdirSync(join(root, 'packages')).map((name) => `./packages/${name}`);
  const args = ['pack', '--silent', '--pack-destination', out, ...folders];
  const output: string = await quiet('npm', args, {
    cwd: root,
    env: installEnvironment(process.env),
  });
  return (output.match(/^\S+\.tgz$/gm) ?? []).map((name) => join(out, name));
}
