/** Access to directories and links that another process may create or remove at any moment. */
import type { FileError, Files } from '../types.ts';

/** Lists the names in a directory. The list is empty if the directory is missing or cannot be read. */
export function namesIn(files: Files, path: string): readonly string[] {
  const names = files.readdir(path);
  return typeof names === 'string' ? [] : names;
}

/** Reads the target of a link. Undefined if the link is missing or cannot be read. */
export function readLinkTarget(files: Files, path: string): string | undefined {
  const read = files.readlink(path);
  return typeof read === 'string' ? undefined : read.target;
}

/** Treats `EEXIST` as success. */
export function ignoreExists(error: FileError): FileError {
  return error === 'EEXIST' ? undefined : error;
}
