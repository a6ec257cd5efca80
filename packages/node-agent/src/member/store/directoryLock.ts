/**
 * Locks a state directory against other processes with flock(2). SQLite's own lock does not suffice: POSIX ends it when
 * the process closes any descriptor of the database, as a backup job does. This lock ends only with its own descriptor,
 * holds across namespaces, and leaves no file to copy.
 *
 * Node has no flock call, so the program `flock` locks a descriptor that it inherits, and exits. Where that is
 * impossible, SQLite's lock and `WalMonitor` remain.
 */
import { closeSync, fstatSync, openSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { fileErrorText } from '../../support/fileErrorText.ts';

/** Who needs the lock. One user of each kind may share it: a start opens and closes the store several times. */
type LockUser = 'store' | 'start';

interface Lock {
  readonly file: number;
  readonly users: Set<LockUser>;
}

/** The pauses before each attempt, in which a previous agent can finish its shutdown. */
const retryDelaysMs = [0, 50, 200];

/** The locks of this process, by device and inode. */
const locks = new Map<string, Lock>();

/** Locks an existing directory, and returns the function that unlocks it. Codes: `storage-busy`, `storage-io`. */
export function lockDirectory(directory: string, user: LockUser): Result<() => void> {
  const found = findOrAcquireLock(directory);
  if (!found.ok) return found;
  const [id, { file, users }] = found.value;
  if (users.has('store') || users.has(user)) return refuseAlreadyOpen(directory);
  users.add(user);
  let isHeld = true;
  return ok(() => {
    if (!isHeld) return;
    isHeld = false;
    users.delete(user);
    if (users.size > 0) return;
    locks.delete(id);
    closeSync(file);
  });
}

/** The refusal of a second open in one process. */
export function refuseAlreadyOpen(directory: string): Result<never> {
  return refuse(
    'storage-busy',
    `This process has already opened the state directory ${directory}. Share the result of the first call, or close it before you open it again.`,
  );
}

function findOrAcquireLock(directory: string): Result<readonly [string, Lock]> {
  let file: number;
  try {
    file = openSync(directory, 'r');
  } catch (error) {
    const why = fileErrorText(error);
    return refuse('storage-io', `Cannot lock the state directory ${directory}: ${why}.`);
  }
  const { dev, ino } = fstatSync(file, { bigint: true });
  const id = `${dev}:${ino}`;
  if (locks.has(id) || takeLock(file) === 'busy') closeSync(file);
  else locks.set(id, { file, users: new Set() });
  const lock = locks.get(id);
  if (lock !== undefined) return ok([id, lock]);
  return refuse(
    'storage-busy',
    `Cannot use ${directory}: another agent is running on this state directory, or is hung. Stop it, or give each process or worker its own directory with \`stateDir\`.`,
  );
}

type LockOutcome = 'locked' | 'busy' | 'unsupported';

function takeLock(file: number): LockOutcome {
  for (const pauseMs of retryDelaysMs) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
    const outcome = runFlock(file);
    if (outcome !== 'busy') return outcome;
  }
  return 'busy';
}

function runFlock(file: number): LockOutcome {
  try {
    const { spawnSync } = process.getBuiltinModule('node:child_process');
    const { status, stderr } = spawnSync('flock', ['-n', '3'], {
      stdio: ['ignore', 'ignore', 'pipe', file],
      env: { PATH: ['/usr/bin', '/bin', process.env['PATH']].filter(Boolean).join(':') },
    });
    if (status === 0) return 'locked';
    // BusyBox exits with 1 after any failure, but is silent only about a conflict.
    return status === 1 && stderr.length === 0 ? 'busy' : 'unsupported';
  } catch {
    // The runtime's permissions forbid child processes.
    return 'unsupported';
  }
}
