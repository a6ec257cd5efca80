/** Checks that an ADD can write. Only an attempt shows that a file system is full or read-only. */
import type { FileError, FileErrorCode, Files } from '../types.ts';
import { attachmentsPath, poolsPath, type RunPlace } from './paths.ts';

/** How many directories and links an ADD creates, not counting those per pool. */
const filesPerAdd = 4;

const filesPerPool = 3;

/**
 * The target of the links that `tryWriting` creates. It is as long as a typical claim record, because some file systems
 * store short targets without using space.
 */
const trialLinkTarget: string = 'x'.repeat(200);

/** Creates as many files as an ADD does, and removes them. Returns the errno on failure. Safe to run concurrently. */
export function tryWriting(files: Files, place: RunPlace, pools: number = 1): FileError {
  const path = `${place.boot}/trial`;
  const links = Array.from(
    { length: filesPerAdd + filesPerPool * pools },
    (_, at) => `${path}/${at}`,
  );
  const clear = (): FileError => {
    for (const link of links) if (files.unlink(link) === 'ENOENT') break;
    return files.rmdir(path);
  };
  // Clearing first detects a read-only file system even if a killed caller left its files here.
  let error = ignoreRace(clear()) ?? ignoreRace(files.mkdir(path));
  for (const link of links) error ??= ignoreRace(files.symlink(trialLinkTarget, link));
  // These directories may be separate mounts. Removing a missing directory changes nothing, but fails on a read-only
  // mount.
  for (const part of [attachmentsPath(place), poolsPath(place)])
    error ??= ignoreRace(files.rmdir(`${part}/_trial`));
  clear();
  return error;
}

/** Ignores the errors that a concurrent `tryWriting` can cause. */
function ignoreRace(error: FileError): FileError {
  const isRace = error === 'ENOENT' || error === 'EEXIST' || error === 'ENOTEMPTY';
  return isRace ? undefined : error;
}

const errnoMeanings: Readonly<Partial<Record<FileErrorCode, string>>> = {
  ENOSPC: 'no space or no inodes are left on its file system',
  EROFS: 'its file system is read-only',
  EACCES: 'this user has no write permission; run as root',
  EPERM: 'this user has no write permission; run as root',
  ENOTDIR: 'a file exists where a directory is required',
};

/** Formats an errno for a message, with its meaning if that is known. */
export function errnoText(error: FileErrorCode): string {
  const why = errnoMeanings[error];
  return why === undefined ? error : `${error}, ${why}`;
}

/** The message for a write to the run directory that failed with this errno. */
export function unwritableText(error: FileErrorCode): string {
  const why = errnoMeanings[error] ?? 'its file system failed';
  return `the run directory is not writable, so this host cannot allocate addresses: ${why} (${error})`;
}
