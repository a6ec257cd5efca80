/** The kind of failure of a file operation, as errno names it. */
export type FileErrorCode =
  | 'ENOENT'
  | 'EEXIST'
  | 'ENOTEMPTY'
  | 'ENOTDIR'
  | 'EISDIR'
  | 'ENOSPC'
  | 'EROFS'
  | 'EACCES'
  | 'EPERM'
  | 'ELOOP'
  | 'EINVAL'
  | 'EIO'
  | 'OTHER';

/** Outcome of a file operation: undefined is success. */
export type FileError = FileErrorCode | undefined;

/** The result of `lstat`. */
export interface FileStat {
  readonly kind: 'directory' | 'symlink' | 'file' | 'other';
  /**
   * The number of hard links. For a directory, most file systems report the number of subdirectories plus 2, and the
   * others report 1.
   */
  readonly nlink: number;
  /** Milliseconds since the epoch, by the wall clock. */
  readonly mtimeMs: number;
  /** Permission bits, 0o777 and set-id bits. */
  readonly mode: number;
  readonly uid: number;
  /** `device:inode`: which file of which file system this is. Missing where files are simulated. */
  readonly id?: string;
}

/**
 * The synchronous file operations that the run directory needs, implemented on Node, on QuickJS and in memory. Paths
 * are absolute. No operation follows a symbolic link in the last component, except `readdir` on QuickJS. That finds
 * nothing behind the links of claims, whose targets are data and not paths.
 */
export interface Files {
  /** The names in a directory, unordered and without `.` and `..`, or an errno. */
  readdir(path: string): readonly string[] | FileErrorCode;
  readlink(path: string): { readonly target: string } | FileErrorCode;
  lstat(path: string): FileStat | FileErrorCode;
  mkdir(path: string): FileError;
  rmdir(path: string): FileError;
  symlink(target: string, path: string): FileError;
  unlink(path: string): FileError;
  rename(from: string, to: string): FileError;
  /**
   * Reads a whole file as text. Returns EINVAL, EISDIR or ELOOP if the file is longer than `maxBytes`, or is not a
   * regular file.
   */
  readText(path: string, maxBytes: number): { readonly text: string } | FileErrorCode;
  /** Creates or replaces a small file (by rename). */
  writeText(path: string, text: string): FileError;
  /** Sets a directory's mtime to now. Never changes the target of a symbolic link. */
  touch(path: string): FileError;
  /** Appends the wall clock in milliseconds, a space and the line to an existing file of less than 4 MiB. Ignores failures. */
  appendTimed?(path: string, line: string): void;
}
