/** Stores which runs of Podman containers the last shutdown interrupted, one per line. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { removeDurably, writeDurably } from '../../support/disk.ts';

const fileName = 'podman-running';

/**
 * Reads the list of container runs that the last shutdown interrupted. A missing file reads as an empty list. Code:
 * `install`.
 */
export function readRecord(stateDir: string): Result<readonly string[]> {
  try {
    return ok(readFileSync(join(stateDir, fileName), 'utf8').split('\n'));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return ok([]);
    return refuse('install', `Cannot read which Podman containers ran at shutdown: ${error}`);
  }
}

/** Atomically replaces the list of container runs that the shutdown interrupts. Code: `install`. */
export function writeRecord(stateDir: string, runs: readonly string[]): Result<undefined> {
  const path = join(stateDir, fileName);
  try {
    if (runs.length === 0) removeDurably(path);
    else writeDurably(path, runs.join('\n'), 0o600);
    return ok(undefined);
  } catch (error) {
    return refuse(
      'install',
      `Cannot record which Podman containers run: ${error}. After the boot, start them with "podman start".`,
    );
  }
}
