/** Creates the directory of the local API's socket. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { mkdirDurably } from './disk.ts';
import { fileErrorText } from './fileErrorText.ts';

/** Creates the run directory for the socket, which an agent without containers lacks. Code: `socket`. */
export function createSocketDir(runDir: string): Result<void> {
  try {
    mkdirDurably(runDir, 0o700);
    return ok(undefined);
  } catch (error) {
    return refuse(
      'socket',
      `Cannot create ${runDir} for the socket of the local API: ${fileErrorText(error)}. Set \`runDir\` to a directory that this user may write.`,
    );
  }
}
