/**
 * A deterministic in-memory file system with Linux semantics, for tests and the simulator. A hook before each operation
 * lets a test observe it, kill the caller by throwing, or run a concurrent operation.
 */
import { add, type Disk, directory, type Entry, find, list, remove, rename } from './memoryDisk.ts';
import type { FileStat, Files } from './types.ts';

/** One file operation, as it is passed to the hook `MemoryFilesOptions.before`. */
interface FileOperation {
  readonly name: keyof Files;
  readonly path: string;
  /** Where a rename goes to. */
  readonly to?: string;
}

/** How a file system in memory behaves. */
export interface MemoryFilesOptions {
  /** Wall clock, milliseconds since the epoch. */
  readonly nowMs: () => number;
  /** Called before each operation. If it throws, the caller gets the exception and the operation does not run. */
  readonly before?: (operation: FileOperation) => void;
  /** False: directories always have one link, as on overlayfs and btrfs. Default true. */
  readonly countsLinks?: boolean;
  /**
   * The number of files, links and directories that fit on the disk before writes fail with `ENOSPC`. Default: no
   * limit.
   */
  readonly capacity?: number;
}

/** An in-memory file system with helpers for tests. It starts with an empty root directory. */
export interface MemoryFiles extends Files {
  /** Paths of everything, sorted; a symlink as `path -> target`. */
  tree(): readonly string[];
  /** Returns another handle to the same disk, with a different hook or different limits. */
  with(options: Partial<MemoryFilesOptions>): MemoryFiles;
}

/** Creates an empty in-memory file system. */
export function createMemoryFiles(options: MemoryFilesOptions): MemoryFiles {
  return createHandle({ root: directory(options.nowMs()), entries: 0 }, options);
}

function createHandle(disk: Disk, options: MemoryFilesOptions): MemoryFiles {
  const unhooked: Files = { ...readMethods(disk, options), ...writeMethods(disk, options) };
  const { before = () => undefined } = options;
  const runHooked = <R>(name: keyof Files, path: string, run: () => R): R => {
    before({ name, path });
    return run();
  };
  return {
    tree: () => list(disk.root, ''),
    with: (changed) => createHandle(disk, { ...options, ...changed }),
    readdir: (path) => runHooked('readdir', path, () => unhooked.readdir(path)),
    readlink: (path) => runHooked('readlink', path, () => unhooked.readlink(path)),
    lstat: (path) => runHooked('lstat', path, () => unhooked.lstat(path)),
    mkdir: (path) => runHooked('mkdir', path, () => unhooked.mkdir(path)),
    rmdir: (path) => runHooked('rmdir', path, () => unhooked.rmdir(path)),
    symlink: (target, path) => runHooked('symlink', path, () => unhooked.symlink(target, path)),
    unlink: (path) => runHooked('unlink', path, () => unhooked.unlink(path)),
    rename(from, to) {
      before({ name: 'rename', path: from, to });
      return unhooked.rename(from, to);
    },
    readText: (path, bytes) => runHooked('readText', path, () => unhooked.readText(path, bytes)),
    writeText: (path, text) => runHooked('writeText', path, () => unhooked.writeText(path, text)),
    touch: (path) => runHooked('touch', path, () => unhooked.touch(path)),
  };
}

function readMethods(
  disk: Disk,
  { countsLinks = true }: MemoryFilesOptions,
): Pick<Files, 'readdir' | 'readlink' | 'lstat' | 'readText'> {
  return {
    readdir(path) {
      const entry = find(disk, path);
      if (typeof entry === 'string') return entry;
      if (entry.kind === 'directory') return [...entry.children.keys()];
      return 'ENOTDIR';
    },
    readlink(path) {
      const entry = find(disk, path);
      if (typeof entry === 'string') return entry;
      return entry.kind === 'symlink' ? { target: entry.target } : 'EINVAL';
    },
    lstat(path) {
      const entry = find(disk, path);
      return typeof entry === 'string' ? entry : statOf(entry, countsLinks);
    },
    readText(path, maxBytes) {
      const entry = find(disk, path);
      if (typeof entry === 'string') return entry;
      if (entry.kind !== 'file') return entry.kind === 'directory' ? 'EISDIR' : 'ELOOP';
      return entry.text.length > maxBytes ? 'EINVAL' : { text: entry.text };
    },
  };
}

function writeMethods(
  disk: Disk,
  options: MemoryFilesOptions,
): Omit<Files, 'readdir' | 'readlink' | 'lstat' | 'readText'> {
  const { nowMs, capacity = Number.POSITIVE_INFINITY } = options;
  const put = (path: string, entry: Entry) => add(disk, path, entry, capacity, nowMs());
  return {
    mkdir: (path) => put(path, directory(nowMs())),
    symlink: (target, path) => put(path, { kind: 'symlink', target, mtimeMs: nowMs() }),
    rename: (from, to) => rename(disk, from, to, nowMs()),
    rmdir(path) {
      const entry = find(disk, path);
      if (typeof entry === 'string') return entry;
      if (entry.kind !== 'directory') return 'ENOTDIR';
      return entry.children.size > 0 ? 'ENOTEMPTY' : remove(disk, path, nowMs());
    },
    unlink(path) {
      const entry = find(disk, path);
      if (typeof entry === 'string') return entry;
      return entry.kind === 'directory' ? 'EISDIR' : remove(disk, path, nowMs());
    },
    writeText(path, text) {
      const old = find(disk, path);
      if (typeof old !== 'string') {
        if (old.kind === 'directory') return 'EISDIR';
        remove(disk, path, nowMs());
      }
      return put(path, { kind: 'file', text, mtimeMs: nowMs() });
    },
    touch(path) {
      const entry = find(disk, path);
      if (typeof entry === 'string') return entry;
      if (entry.kind !== 'directory') return 'ENOTDIR';
      entry.mtimeMs = nowMs();
      return undefined;
    },
  };
}

function statOf(entry: Entry, countsLinks: boolean): FileStat {
  const { kind, mtimeMs } = entry;
  const mode = kind === 'directory' ? 0o755 : 0o644;
  if (kind !== 'directory' || !countsLinks) return { kind, nlink: 1, mtimeMs, mode, uid: 0 };
  const subdirectories = [...entry.children.values()].filter((child) => child.kind === 'directory');
  return { kind, nlink: 2 + subdirectories.length, mtimeMs, mode, uid: 0 };
}
