// Checks that only this user can access the state directory. It holds the key and the register, so write access would
// let an attacker make this node use other members' space.
import {
  accessSync,
  chmodSync,
  constants,
  existsSync,
  lstatSync,
  readdirSync,
  type Stats,
  statSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { geteuid, getgroups } from 'node:process';
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import { mkdirDurably } from '../../support/disk.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';

/** Why a state directory cannot be used. */
export type StateDirectoryFault =
  'state-missing' | 'state-permissions' | 'state-owner' | 'state-unwritable' | 'state-io';

/** The names of the keys and the database files in a state directory. */
const secretFilePattern = /^(key|key\.\w+\.new|prepared-key|authority\.key|hedgerow\.db.*)$/;

/** Advice by error code, for failures that creating the directory by hand would not fix. */
const remedies: Readonly<Record<string, string>> = {
  EROFS:
    'Its file system is read-only: mount it read-write, or choose a directory on another one with `stateDir`',
  ENOSPC:
    'The disk is full, or has no inodes left: free some space, or choose another with `stateDir`',
  EDQUOT: 'The quota on this disk is used up: free some space, or choose another with `stateDir`',
  ENOTDIR: 'A part of this path is a file: choose another with `stateDir`',
  EEXIST: 'There is a file of that name: choose another with `stateDir`',
  EACCES: 'This user has no write permission: run as root, or choose another with `stateDir`',
};

/**
 * Creates the directory (0700) and its parents if necessary, then checks it. An existing empty directory of this user
 * is first set to 0700, because container runtimes create mounted host directories as 0755.
 */
export function prepareStateDirectory(path: string): Result<void, Refusal<StateDirectoryFault>> {
  try {
    mkdirDurably(path, 0o700);
    restrictIfEmpty(path);
  } catch (error) {
    const { code = '', message } = mkdirFailureCause(path, error as NodeJS.ErrnoException);
    const advice = remedies[code] ?? 'Create it (mode 0700), or choose another with `stateDir`';
    return refuse(
      'state-io',
      `The state directory ${path} could not be created: ${message}. ${advice}.`,
    );
  }
  return checkStateDirectory(path);
}

/** Removes other users' access to an empty directory. Never adds rights for the owner, whose lack may be deliberate. */
function restrictIfEmpty(path: string): void {
  const { uid, mode } = statSync(path);
  const isShared = (mode & 0o077) !== 0 && (mode & 0o700) === 0o700;
  if (isShared && uid === geteuid?.() && readdirSync(path).length === 0) chmodSync(path, 0o700);
}

/**
 * Finds why a directory could not be created, by testing write access to its nearest existing parent. Node's own error
 * can mislead: on a read-only file system, it is ENOENT.
 */
function mkdirFailureCause(path: string, error: NodeJS.ErrnoException): NodeJS.ErrnoException {
  let ancestor = path;
  while (!existsSync(ancestor)) ancestor = dirname(ancestor);
  try {
    accessSync(ancestor, constants.W_OK);
    return error;
  } catch (cause) {
    return cause as NodeJS.ErrnoException;
  }
}

/**
 * Refuses a directory that this user cannot write to. Also refuses one that another user owns or can access, unless it
 * is a volume that Kubernetes shares through `fsGroup`.
 */
export function checkStateDirectory(path: string): Result<void, Refusal<StateDirectoryFault>> {
  let stat: Stats;
  try {
    stat = statSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') return refuseUnusable(path, error);
    return refuse(
      'state-missing',
      `There is no state directory ${path}: this host is not in a cluster yet. Create one with \`hedgerow ` +
        'init`, or join one with `hedgerow join TOKEN`.',
    );
  }
  if (!stat.isDirectory()) return notADirectory(path);
  const accessCheck = isGroupVolume(stat) ? restrictSecretFiles(path) : checkPrivate(path);
  return accessCheck.ok ? (checkWritable(path) ?? accessCheck) : accessCheck;
}

/**
 * Refuses an existing directory that another user owns or can access. An agent that serves containers makes no
 * exception for a volume that Kubernetes shares through `fsGroup`.
 */
export function checkPrivate(path: string): Result<void, Refusal<StateDirectoryFault>> {
  const stat = statSync(path);
  return checkOwner(path, stat) ?? checkMode(path, stat) ?? ok(undefined);
}

/**
 * True for a directory as Kubernetes' `fsGroup` leaves it: it has the setgid bit, a group of this process has full access, and
 * other users cannot write. The top directory of such a volume belongs to root.
 */
function isGroupVolume({ mode, uid, gid }: Stats): boolean {
  const isOurs = (uid === 0 || uid === geteuid?.()) && getgroups?.().includes(gid) === true;
  return isOurs && (mode & 0o2072) === 0o2070;
}

/** Removes the group's access to the keys and the database, which Kubernetes grants again at each mount. */
function restrictSecretFiles(path: string): Result<void, Refusal<StateDirectoryFault>> {
  try {
    for (const name of readdirSync(path).filter((each) => secretFilePattern.test(each))) {
      const file = join(path, name);
      const stat = lstatSync(file);
      if (stat.isFile() && stat.uid === geteuid?.()) chmodSync(file, stat.mode & 0o707);
    }
    return ok(undefined);
  } catch (error) {
    return refuseUnusable(path, error);
  }
}

/** Refuses a path that is not a directory and cannot become one. A missing path is accepted. Code: `state-io`. */
export function checkStatePath(path: string): Result<void, Refusal<StateDirectoryFault>> {
  try {
    const stat = statSync(path, { throwIfNoEntry: false });
    return stat === undefined || stat.isDirectory() ? ok(undefined) : notADirectory(path);
  } catch (error) {
    return refuseUnusable(path, error);
  }
}

function notADirectory(path: string): Result<never, Refusal<StateDirectoryFault>> {
  return refuse(
    'state-io',
    `The state directory ${path} is a file. Specify a directory with \`stateDir\`; nothing was changed.`,
  );
}

function refuseUnusable(path: string, error: unknown): Result<never, Refusal<StateDirectoryFault>> {
  const why = fileErrorText(error);
  return refuse(
    'state-io',
    `The state directory ${path} cannot be used: ${why}. Choose another with \`stateDir\`.`,
  );
}

type OptionalRefusal = ReturnType<typeof refuse<StateDirectoryFault>> | undefined;

function checkOwner(path: string, stat: Stats): OptionalRefusal {
  const user = geteuid?.();
  if (user === undefined || stat.uid === user) return undefined;
  return refuse(
    'state-owner',
    `The state directory ${path} belongs to user ${stat.uid}, and this process runs as user ${user}. Run it as the ` +
      `owner, or change the owner: chown -R ${user} ${path}`,
  );
}

function checkMode(path: string, stat: Stats): OptionalRefusal {
  const mode = (stat.mode & 0o777).toString(8).padStart(4, '0');
  if ((stat.mode & 0o077) !== 0) {
    return refuse(
      'state-permissions',
      `The state directory ${path} has mode ${mode}: other users can access it, and it holds this host's key. ` +
        `Run: chmod 700 ${path}`,
    );
  }
  if ((stat.mode & 0o700) === 0o700) return undefined;
  return refuse(
    'state-unwritable',
    `The state directory ${path} has mode ${mode}: its owner cannot write to it. Run: chmod 700 ${path}`,
  );
}

function checkWritable(path: string): OptionalRefusal {
  try {
    accessSync(path, constants.R_OK | constants.W_OK | constants.X_OK);
    return undefined;
  } catch (error) {
    return refuse(
      'state-unwritable',
      `The state directory ${path} cannot be written: ${(error as Error).message}. Mount it read-write, or choose another with \`stateDir\`.`,
    );
  }
}
