/**
 * Checks the root of the run directory. The plugin trusts its contents, so it must be a real directory that this user
 * owns and no other user can write to.
 */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { dirname, join } from 'node:path';
import { env } from 'node:process';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Files } from '@hedgerow/core/internal/claims';
import { fileErrorText } from '../../support/fileErrorText.ts';

/** Makes the root (0755) if it is missing, and checks it. Refusals: `run-directory`. */
export function prepareRoot(files: Files, root: string): Result<true> {
  try {
    mkdirSync(dirname(root), { recursive: true });
  } catch (error) {
    const why = fileErrorText(error);
    return refuse(
      'run-directory',
      `Cannot create ${dirname(root)}: ${why}. Choose another directory with \`runDir\`, or run as root.`,
    );
  }
  const mkdirError = files.mkdir(root);
  if (mkdirError !== undefined && mkdirError !== 'EEXIST') {
    const advice =
      mkdirError === 'EROFS'
        ? 'Its file system is read-only: mount it read-write, or choose another with `runDir`.'
        : 'Choose another with `runDir`, or run as root.';
    return refuse(
      'run-directory',
      `Cannot create the run directory ${root}: ${mkdirError}. ${advice}`,
    );
  }
  const problem = rootProblem(files, root);
  return problem === undefined
    ? ok(true)
    : refuse('run-directory', `The run directory ${root} ${problem}`);
}

/** What is wrong with an existing root, as text to append to its path. Undefined if it is safe. */
export function rootProblem(files: Files, root: string): string | undefined {
  const stat = files.lstat(root);
  if (typeof stat === 'string') return `cannot be read: ${stat}.`;
  if (stat.kind === 'symlink') {
    return 'is a symbolic link, which other users could redirect. Specify the directory itself with `runDir`.';
  }
  if (stat.kind !== 'directory')
    return 'is not a directory. Remove it, or choose another with `runDir`.';
  const uid = process.getuid?.();
  if (stat.uid !== uid) {
    // Advise `chown` only to root. Any other process may simply have been started as the wrong user.
    const advice =
      uid === 0
        ? `Run: chown root ${root}`
        : 'Run this as that user, or choose another with `runDir`.';
    return `belongs to user ${stat.uid}, and this is user ${uid}: its owner could allocate addresses. ${advice}`;
  }
  if ((stat.mode & 0o022) !== 0) {
    return `is writable by other users (mode ${stat.mode.toString(8)}). Run: chmod 0755 ${root}`;
  }
  return undefined;
}

/**
 * This machine's boot id. Throws without Linux's /proc. The systemd units pass it as a credential, because under
 * systemd-nspawn a service that may not change kernel settings would see the host's id instead of its machine's.
 */
export function readBootId(credentialsDir: string | undefined = env.CREDENTIALS_DIRECTORY): string {
  const credentialPath = credentialsDir && join(credentialsDir, 'boot-id');
  const path =
    credentialPath && existsSync(credentialPath)
      ? credentialPath
      : '/proc/sys/kernel/random/boot_id';
  return readFileSync(path, 'utf8').trim();
}

/** Seconds since boot, as plugins read them from /proc. Falls back to the kernel's clock if no file can be opened. */
export function readUptimeSeconds(): number {
  return uptime();
}
