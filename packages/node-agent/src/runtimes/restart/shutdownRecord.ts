/**
 * Stores which runs of Podman containers the last shutdown interrupted, one per line. Empty lines pad the file, so that
 * a shutdown can overwrite it on a full disk.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { overwriteDurably, writeDurably } from '../../support/disk.ts';

const fileName = 'podman-running';
/** Room for 800 containers. */
const minFileBytes = 64 * 1024;

/**
 * Reads the list of container runs that the last shutdown interrupted. A missing file reads as an empty list. Code:
 * `install`.
 */
export function readInterruptedRuns(stateDir: string): Result<readonly string[]> {
  try {
    return ok(readFileSync(join(stateDir, fileName), 'utf8').match(/.+/g) ?? []);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return ok([]);
    return refuse('install', `Cannot read which Podman containers ran at shutdown: ${error}`);
  }
}

/** Replaces the list of container runs that the shutdown interrupts. Code: `install`. */
export function writeInterruptedRuns(stateDir: string, runs: readonly string[]): Result<undefined> {
  const path = join(stateDir, fileName);
  try {
    if (runs.length > 0 || existsSync(stateDir)) replacePaddedFile(path, runs.join('\n'));
    return ok(undefined);
  } catch (error) {
    return refuse(
      'install',
      `Cannot record which Podman containers run: ${error}. After the boot, start them with "podman start".`,
    );
  }
}

function replacePaddedFile(path: string, text: string): void {
  try {
    writeDurably(path, text.padEnd(minFileBytes, '\n'), 0o600);
  } catch (error) {
    if (!existsSync(path)) throw error;
    // If a power cut interrupts this, a torn line matches no run, and an old line only a run that has not resumed yet.
    overwriteDurably(path, text.padEnd(statSync(path).size, '\n'));
  }
}
