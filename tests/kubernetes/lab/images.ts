// The images of the lab, as archives that `ctr images import` reads.

import { createHash } from 'node:crypto';
import { copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makePackages } from '../../../scripts/package/makePackages.ts';
import { targets } from '../../../scripts/package/targets.ts';
import { mustRun } from '../../support/run.ts';

/** The image of sandboxes and of test pods. Its default command only waits. */
export const busyboxImage = 'localhost/busybox:lab';

/** Builds Hedgerow's image from the current build, uncompressed, in `folder`. */
export async function hedgerowArchive(folder: string): Promise<string> {
  const nativeTargets = targets.filter(({ arch }) => arch === process.arch);
  const [file = ''] = await makePackages({
    only: ['oci'],
    targets: nativeTargets,
    compression: 0,
    out: folder,
  });
  return file;
}

/** Builds `busyboxImage` from this machine's static BusyBox in `folder`. */
export async function busyboxArchive(folder: string): Promise<string> {
  const bin = join(folder, 'root/bin');
  mkdirSync(bin, { recursive: true });
  copyFileSync('/bin/busybox', join(bin, 'busybox'));
  for (const name of ['sh', 'sleep', 'ip', 'ping', 'httpd', 'wget', 'mkdir', 'chmod', 'timeout'])
    symlinkSync('busybox', join(bin, name));
  return imageArchive(folder, busyboxImage, {
    Cmd: ['sh', '-c', 'trap exit TERM; sleep 365d & wait'],
  });
}

/** Builds an image with this name and configuration from the files in `FOLDER/root`. */
export async function imageArchive(folder: string, name: string, config: object): Promise<string> {
  const layer = join(folder, 'layer.tar');
  await mustRun('tar', ['-cf', layer, '-C', join(folder, 'root'), '.']);
  const digest = createHash('sha256').update(readFileSync(layer)).digest('hex');
  const files = {
    'config.json': {
      os: 'linux',
      architecture: process.arch === 'x64' ? 'amd64' : process.arch,
      config: { Env: ['PATH=/bin'], ...config },
      rootfs: { type: 'layers', diff_ids: [`sha256:${digest}`] },
    },
    'manifest.json': [{ Config: 'config.json', RepoTags: [name], Layers: ['layer.tar'] }],
  };
  for (const [file, value] of Object.entries(files))
    writeFileSync(join(folder, file), JSON.stringify(value));
  const archive = join(folder, 'image.tar');
  await mustRun('tar', ['-cf', archive, '-C', folder, 'layer.tar', ...Object.keys(files)]);
  return archive;
}
