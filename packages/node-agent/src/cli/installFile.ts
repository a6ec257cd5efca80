/** Installs files for commands, and explains failures. */
import { statSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { writeDurably } from '../support/disk.ts';
import { fileErrorText } from '../support/fileErrorText.ts';

/** Replaces `target` atomically and durably. Code: `install`. */
export function installFile(target: string, contents: Uint8Array, mode: number): Result<void> {
  try {
    writeDurably(target, contents, mode);
    return ok(undefined);
  } catch (error) {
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
