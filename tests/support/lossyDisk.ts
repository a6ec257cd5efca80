// An ext4 file system in an image file. A power cut keeps only what has reached the image, so it loses unsynced writes.

import { chmodSync, mkdirSync, renameSync, rmdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Cleanup } from './cleanup.ts';
import { mustRun } from './run.ts';
import { until } from './until.ts';

export interface LossyDisk {
  /** Stores everything that was written so far, such as a test's own set-up. */
  sync(): Promise<void>;
  /**
   * Replaces the file system with what a power cut would leave. Its writers must be dead or frozen. A mount namespace
   * that exists already sees the new one only if `enter` has the words that run a command there.
   */
  cutPower(enter?: readonly string[]): Promise<void>;
}

/** The journal is committed only on request, and ext4 does not make up for a missing sync before a rename. */
const mountOptions = 'loop,commit=3600,noauto_da_alloc,noinit_itable';

/** Mounts an empty disk with mode 0700 on `directory`, and keeps its image beside that. Needs root and `mkfs.ext4`. */
export async function mountLossyDisk(
  cleanup: Cleanup,
  directory: string,
  size = '64M',
): Promise<LossyDisk> {
  const [image, copy] = [`${directory}.img`, `${directory}.cut`];
  const mount = (enter: readonly string[] = []) =>
    mustRun('env', [...enter, 'mount', '-t', 'ext4', '-o', mountOptions, image, directory]);
  const unmount = () => mustRun('umount', ['--lazy', directory]);
  const lastWrite = () => statSync(image, { bigint: true }).mtimeNs;
  const disk: LossyDisk = {
    async sync() {
      await mustRun('sync', ['--file-system', directory]);
    },
    async cutPower(enter) {
      await until('the kernel leaves the image alone while it is copied', async () => {
        const before = lastWrite();
        await mustRun('cp', ['--sparse=always', image, copy]);
        return lastWrite() === before;
      });
      await unmount();
      renameSync(copy, image);
      await mount();
      if (enter !== undefined) await mount(enter);
    },
  };
  mkdirSync(directory, { recursive: true });
  await mustRun('mkfs.ext4', ['-q', '-b', '4096', '-m', '0', image, size]);
  cleanup.add(image, () => rmSync(image, { force: true }));
  await mount();
  cleanup.add(`mount ${directory}`, unmount);
  rmdirSync(join(directory, 'lost+found'));
  chmodSync(directory, 0o700);
  await disk.sync();
  return disk;
}
