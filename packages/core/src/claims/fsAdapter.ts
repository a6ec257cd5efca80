/**
 * Implements `Files` on a synchronous file system like Node's, for the agent and the plugin. It follows no link in a
 * path's last component, reads only regular files within the size limit, and cleans up after a failed write. Never
 * throws.
 */
import type { FileError, FileErrorCode, FileStat, Files } from './types.ts';

interface Stat {
  readonly nlink: number;
  readonly dev: number;
  readonly ino: number;
  readonly mtimeMs: number;
  readonly mode: number;
  readonly uid: number;
  readonly size: number;
  isDirectory(): boolean;
  isSymbolicLink(): boolean;
  isFile(): boolean;
}

/** The functions of `node:fs` that this module uses. */
interface SyncFs {
  readonly constants: {
    readonly O_RDONLY: number;
    readonly O_NOFOLLOW: number;
    readonly O_NONBLOCK: number;
  };
  readdirSync(path: string): string[];
  readlinkSync(path: string): string;
  lstatSync(path: string): Stat;
  mkdirSync(path: string, mode: number): unknown;
  rmdirSync(path: string): void;
  symlinkSync(target: string, path: string): void;
  unlinkSync(path: string): void;
  renameSync(from: string, to: string): void;
  rmSync(path: string, options: { readonly force: true }): void;
  writeFileSync(path: string, text: string, options: { flag: string; mode: number }): void;
  lutimesSync(path: string, atime: number, mtime: number): void;
  openSync(path: string, flags: number): number;
  fstatSync(file: number): Stat;
  readFileSync(file: number, encoding: 'utf8'): string;
  closeSync(file: number): void;
}

const knownErrorCodes: ReadonlySet<string> = new Set<FileErrorCode>([
  'ENOENT',
  'EEXIST',
  'ENOTEMPTY',
  'ENOTDIR',
  'EISDIR',
  'ENOSPC',
  'EROFS',
  'EACCES',
  'EPERM',
  'ELOOP',
  'EINVAL',
  'EIO',
]);

/**
 * Implements `Files` on `fs`. Directories get mode 0755 and files 0644, less the umask. `pid` makes the names of
 * temporary files unique to this process. `wallMs` returns milliseconds since the epoch.
 */
export function filesOver(fs: SyncFs, pid: number, wallMs: () => number): Files {
  const nowSeconds = (): number => wallMs() / 1000;
  return {
    // `readdirSync` follows symbolic links, which could lead out of the run directory.
    readdir: (path) =>
      resultOrErrorCode(() =>
        fs.lstatSync(path).isSymbolicLink() ? 'ENOTDIR' : fs.readdirSync(path),
      ),
    readlink: (path) => resultOrErrorCode(() => ({ target: fs.readlinkSync(path) })),
    lstat: (path) => resultOrErrorCode(() => statOf(fs.lstatSync(path))),
    mkdir: (path) => captureError(() => fs.mkdirSync(path, 0o755)),
    rmdir: (path) => captureError(() => fs.rmdirSync(path)),
    symlink: (target, path) => captureError(() => fs.symlinkSync(target, path)),
    unlink: (path) => captureError(() => fs.unlinkSync(path)),
    rename: (from, to) => captureError(() => fs.renameSync(from, to)),
    readText: (path, maxBytes) => resultOrErrorCode(() => readText(fs, path, maxBytes)),
    writeText: (path, text) => captureError(() => writeText(fs, `${path}.${pid}.tmp`, path, text)),
    touch: (path) => captureError(() => fs.lutimesSync(path, nowSeconds(), nowSeconds())),
  };
}

function resultOrErrorCode<T>(action: () => T | FileErrorCode): T | FileErrorCode {
  try {
    return action();
  } catch (error) {
    const code = (error as { readonly code?: string }).code ?? '';
    return knownErrorCodes.has(code) ? (code as FileErrorCode) : 'OTHER';
  }
}

function captureError(action: () => unknown): FileError {
  return resultOrErrorCode<undefined>(() => {
    action();
    return undefined;
  });
}

function statOf(stat: Stat): FileStat {
  const { nlink, mtimeMs, uid, mode, dev, ino } = stat;
  return { kind: kindOf(stat), nlink, mtimeMs, uid, mode: mode & 0o7777, id: `${dev}:${ino}` };
}

function kindOf(stat: Stat): FileStat['kind'] {
  if (stat.isDirectory()) return 'directory';
  if (stat.isSymbolicLink()) return 'symlink';
  return stat.isFile() ? 'file' : 'other';
}

/** Reads a file of at most `maxBytes`. A longer file is refused with EINVAL, and not truncated. */
function readText(
  fs: SyncFs,
  path: string,
  maxBytes: number,
): { readonly text: string } | FileErrorCode {
  const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK } = fs.constants;
  // Without O_NONBLOCK, opening a pipe that has no writer would block.
  const file = fs.openSync(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  try {
    const stat = fs.fstatSync(file);
    if (stat.isDirectory()) return 'EISDIR';
    if (!stat.isFile() || stat.size > maxBytes) return 'EINVAL';
    return { text: fs.readFileSync(file, 'utf8') };
  } finally {
    fs.closeSync(file);
  }
}

/** Replaces a file atomically: readers see the old content or the new, never a part. */
function writeText(fs: SyncFs, tempPath: string, path: string, text: string): void {
  try {
    // Remove anything at the temporary path, so that the write cannot follow a link.
    fs.rmSync(tempPath, { force: true });
    fs.writeFileSync(tempPath, text, { flag: 'wx', mode: 0o644 });
    fs.renameSync(tempPath, path);
  } catch (error) {
    captureError(() => fs.unlinkSync(tempPath));
    throw error;
  }
}
