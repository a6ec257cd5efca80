/** Checks that an ADD can write. Only an attempt shows that a file system is full or read-only. */
import type { FileError, FileErrorCode, Files } from '../types.ts';
import { attachmentsPath, poolsPath, type RunPlace } from './paths.ts';

/** Directories and links that an ADD makes before it answers, beside those for each pool. */
const always = 4;

const forEachPool = 3;

/** As long as a record may well be: some file systems keep short targets without taking space. */
const target: string = 'x'.repeat(200);

/**
 * Makes as much as an ADD does and removes it; the errno when that does not work. Several at once do each other no harm.
 */
export function tryWriting(files: Files, place: RunPlace, pools: number = 1): FileError {
  const path = `${place.boot}/trial`;
  const links = Array.from({ length: always + forEachPool * pools }, (_, at) => `${path}/${at}`);
  const clear = (): FileError => {
    for (const link of links) if (files.unlink(link) === 'ENOENT') break;
    return files.rmdir(path);
  };
  // Of a read-only file system also this says so, whatever a killed caller left there.
  let error = realError(clear()) ?? realError(files.mkdir(path));
  for (const link of links) error ??= realError(files.symlink(target, link));
  // These may be mounts of their own. To remove what is not there changes nothing, and fails where nothing may change.
  for (const part of [attachmentsPath(place), poolsPath(place)])
    error ??= realError(files.rmdir(`${part}/_trial`));
  clear();
  return error;
}

/** Others may be at it. */
function realError(error: FileError): FileError {
  const isOthers = error === 'ENOENT' || error === 'EEXIST' || error === 'ENOTEMPTY';
  return isOthers ? undefined : error;
}

const whys: Readonly<Partial<Record<FileErrorCode, string>>> = {
  ENOSPC: 'no space or no inodes are left on its file system',
  EROFS: 'its file system is read-only',
  EACCES: 'this user has no write permission; run as root',
  EPERM: 'this user has no write permission; run as root',
  ENOTDIR: 'a file exists where a directory is required',
};

/** An errno with what it means, where that can be told. */
export function errnoText(error: FileErrorCode): string {
  const why = whys[error];
  return why === undefined ? error : `${error}, ${why}`;
}

/** What it means for a run directory that an operation failed so, in words. */
export function unwritableText(error: FileErrorCode): string {
  const why = whys[error] ?? 'its file system failed';
  return `the run directory is not writable, so this node cannot allocate addresses: ${why} (${error})`;
}
