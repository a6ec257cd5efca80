/**
 * Replaces files atomically. Readers see the whole old or the whole new file, and a running program is not disturbed.
 */
import {
  closeSync,
  fchmodSync,
  fsyncSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { fileErrorText } from '../support/fileErrorText.ts';

/** Writes a temporary file and renames it to `target`. A refusal changes nothing. Code: `install`. */
export function placeFile(target: string, contents: Uint8Array, mode: number): Result<void> {
  // Use the global `crypto`, which Node loads on first use. An import would load it for every command.
  const unique = Buffer.from(crypto.getRandomValues(new Uint8Array(6))).toString('hex');
  const beside = join(dirname(target), `.${basename(target)}.${unique}`);
  try {
    const file = openSync(beside, 'wx', mode);
    try {
      writeFileSync(file, contents);
      // Set the mode again, because the umask applied to `openSync`.
      fchmodSync(file, mode);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    renameSync(beside, target);
    return ok(undefined);
  } catch (error) {
    rmSync(beside, { force: true });
    return refuse(
      'install',
      `Cannot write ${target}: ${fileErrorText(error)}. The file was not changed.`,
    );
  }
}

/**
 * Refuses to install into a missing directory. Creating the directory could hide a mistyped path, which no container
 * runtime would read. Code: `install`.
 */
export function checkDirectory(directory: string): Result<void> {
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory()) return ok(undefined);
  return refuse(
    'install',
    `There is no directory ${directory}, so nothing was installed. Pass the directory that your container runtime uses, or ` +
      'create it first.',
  );
}
