// A file system that a test can fill.

import { mkdirSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Cleanup } from './cleanup.ts';
import { mustRun } from './run.ts';

/** Mounts an empty file system of this size, such as `1m`, on a directory. Needs root. */
export async function mountSmallDisk(
  cleanup: Cleanup,
  directory: string,
  size: string,
): Promise<void> {
  mkdirSync(directory, { recursive: true });
  await mustRun('mount', [
    '-t',
    'tmpfs',
    '-o',
    `size=${size},mode=0700`,
    'hedgerow-test',
    directory,
  ]);
  cleanup.add(`mount ${directory}`, () => mustRun('umount', ['-l', directory]));
}

/** Fills a small disk to its last block. Returns the file to remove. */
export function fillDisk(directory: string): string {
  const ballast = join(directory, 'ballast');
  const { blocks, bsize } = statfsSync(directory);
  try {
    writeFileSync(ballast, Buffer.alloc(blocks * bsize));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  }
  return ballast;
}
