/**
 * The only module that changes persistent files, apart from SQLite. When a function returns, its change survives a power
 * cut. A cut before that leaves the whole old or the whole new file. Each function throws the errors of `node:fs`.
 *
 * A new file is first written under a hidden name, its draft. Writing, renaming or removing a file also removes the
 * drafts of it that a crash has left.
 */
import {
  closeSync,
  existsSync,
  fchmodSync,
  fdatasync,
  fdatasyncSync,
  fsyncSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readSync,
  renameSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { listDirectory } from './files.ts';

type Contents = string | Uint8Array;

/** Creates or replaces a file, with this mode whatever the umask is. A program that runs the old file is not disturbed. */
export function writeDurably(path: string, contents: Contents, mode: number): void {
  withDraft(path, (draft) => {
    writeNewFile(draft, contents, mode);
    renameSync(draft, path);
  });
}

/** Creates a file. Throws `EEXIST` instead of replacing one. */
export function createDurably(path: string, contents: Contents, mode: number): void {
  withDraft(path, (draft) => {
    writeNewFile(draft, contents, mode);
    try {
      linkSync(draft, path);
    } catch (error) {
      if (!hasCode(error, 'EPERM', 'ENOTSUP', 'ENOSYS')) throw error;
      // The file system has no hard links, like FAT on a stick for the authority key. Reserve the name, then fill it.
      closeSync(openSync(path, 'wx', mode));
      try {
        renameSync(draft, path);
      } catch (failure) {
        discard(path);
        throw failure;
      }
    }
  });
}

/** Makes `path` a symbolic link to `target`, in place of any file or link. */
export function symlinkDurably(target: string, path: string): void {
  withDraft(path, (draft) => {
    symlinkSync(target, draft);
    renameSync(draft, path);
  });
}

/** Gives a file, whose contents must be synced already, a second name. Throws `EEXIST` if that name is taken. */
export function linkDurably(existing: string, path: string): void {
  linkSync(existing, path);
  syncDirectory(dirname(path));
}

/** Renames a file, whose contents must be synced already, within one file system. */
export function renameDurably(from: string, to: string): void {
  renameSync(from, to);
  removeDrafts(dirname(from), basename(from));
  for (const directory of new Set([dirname(to), dirname(from)])) syncDirectory(directory);
}

/** Removes a file or link if it exists. With `recursive`, also a directory and its contents, which is not atomic. */
export function removeDurably(path: string, options: { readonly recursive?: true } = {}): void {
  rmSync(path, { ...options, force: true });
  removeDrafts(dirname(path), basename(path));
  // Sync even if nothing was there, because an earlier attempt may have been killed before its sync.
  if (existsSync(dirname(path))) syncDirectory(dirname(path));
}

/** Creates a directory and its missing parents. The umask applies to `mode`. */
export function mkdirDurably(path: string, mode: number): void {
  const first = mkdirSync(resolve(path), { recursive: true, mode });
  if (first === undefined) return;
  for (let directory = resolve(path); directory.startsWith(first); directory = dirname(directory))
    syncDirectory(dirname(directory));
}

/** Removes an empty directory. */
export function rmdirDurably(path: string): void {
  rmdirSync(path);
  syncDirectory(dirname(path));
}

/**
 * Overwrites an existing file, which on most file systems needs no free space if the file does not grow. This is not
 * atomic: a power cut can leave a mix of the old and the new contents.
 */
export function overwriteDurably(path: string, contents: Contents): void {
  const file = openSync(path, 'r+');
  try {
    writeFileSync(file, contents);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/**
 * Calls `mayRemove`. If that removes the file at `path`, puts the file back with `head` as its first bytes, so that no
 * other program can take its disk space. Where that fails, the file stays removed.
 */
export function keepDiskSpace(path: string, head: Uint8Array, mayRemove: () => void): void {
  const draft = newDraftPath(path);
  ignoreErrors(() => linkSync(path, draft));
  try {
    mayRemove();
    ignoreErrors(() => {
      // Write only to a file that has no other name, because another process may be using it otherwise.
      if (lstatSync(draft).nlink !== 1 || existsSync(path)) return;
      overwriteDurably(draft, head);
      linkSync(draft, path);
    });
  } finally {
    discard(draft);
    ignoreErrors(() => syncDirectory(dirname(path)));
  }
}

/** The name of a file during `whileRenamed`. */
export function renamedPathOf(path: string): string {
  return `${path}.aside`;
}

/** Calls `work` while the file is named `PATH.aside`, where a crash in that moment leaves it. */
export function whileRenamed(path: string, work: () => void): void {
  const renamedPath = renamedPathOf(path);
  renameSync(path, renamedPath);
  try {
    work();
  } finally {
    renameDurably(renamedPath, path);
  }
}

/** Syncs a file that SQLite has written. */
export function syncFile(path: string): void {
  const file = openSync(path, 'r');
  try {
    fdatasyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** An open file that SQLite writes, and that the caller syncs. */
export interface SyncedFile {
  /** Syncs on another thread. */
  sync(): Promise<void>;
  /** Syncs on this thread. */
  syncNow(): void;
  read(position: number, length: number): Buffer;
  close(): void;
}

/** Opens the file for each kind of sync. They can overlap, and Linux reports a failed write only once per descriptor. */
export function openForSyncs(path: string): SyncedFile {
  const [background, foreground] = [openSync(path, 'r'), openSync(path, 'r')];
  return {
    sync: () =>
      new Promise((done, fail) => fdatasync(background, (error) => (error ? fail(error) : done()))),
    syncNow: () => fdatasyncSync(foreground),
    read(position, length) {
      const bytes = Buffer.alloc(length);
      return bytes.subarray(0, readSync(foreground, bytes, { position }));
    },
    close() {
      closeSync(background);
      closeSync(foreground);
    },
  };
}

const draftNamePattern = /^\.(.+)\.[0-9a-f]{12}$/s;

/**
 * Removes the drafts in a directory, or only those of the file `name`. A crash leaves them, and they can hold a key.
 * A process that is still writing one of them starts its write again. Never throws.
 */
export function removeDrafts(directory: string, name?: string): void {
  const drafts = listDirectory(directory).filter((each) => {
    const target = draftNamePattern.exec(each)?.[1];
    return target !== undefined && (name === undefined || target === name);
  });
  for (const each of drafts) discard(join(directory, each));
  if (drafts.length > 0) ignoreErrors(() => syncDirectory(directory));
}

function newDraftPath(path: string): string {
  // Use the global `crypto`, which Node loads on first use. An import would load it for every command.
  const randomSuffix = Buffer.from(crypto.getRandomValues(new Uint8Array(6))).toString('hex');
  return join(dirname(path), `.${basename(path)}.${randomSuffix}`);
}

/** Lets `writeDraft` use a hidden name beside `path`, then removes that name and syncs the directory. */
function withDraft(path: string, writeDraft: (draft: string) => void): void {
  removeDrafts(dirname(path), basename(path));
  for (;;) {
    const draft = newDraftPath(path);
    try {
      writeDraft(draft);
      break;
    } catch (error) {
      if (!isLostDraft(error, draft)) throw error;
    } finally {
      discard(draft);
    }
  }
  syncDirectory(dirname(path));
}

/** True if a finished draft could not be put in place because another process has removed it. */
function isLostDraft(error: unknown, draft: string): boolean {
  const { syscall } = error as NodeJS.ErrnoException;
  if (!hasCode(error, 'ENOENT') || (syscall !== 'rename' && syscall !== 'link')) return false;
  return lstatSync(draft, { throwIfNoEntry: false }) === undefined;
}

/** Nothing reads a draft, and an error here would hide the reason why a write failed. */
function discard(draft: string): void {
  ignoreErrors(() => rmSync(draft, { force: true }));
}

function ignoreErrors(step: () => void): void {
  try {
    step();
  } catch {
    // The caller's result does not depend on this step.
  }
}

function writeNewFile(path: string, contents: Contents, mode: number): void {
  const file = openSync(path, 'wx', mode);
  try {
    writeFileSync(file, contents);
    setMode(file, mode);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** Restores the rights that the umask removed, unless the file system has fixed modes. */
function setMode(file: number, mode: number): void {
  try {
    fchmodSync(file, mode);
  } catch (error) {
    if (!hasCode(error, 'EPERM', 'ENOTSUP', 'ENOSYS')) throw error;
  }
}

function syncDirectory(directory: string): void {
  let file: number | undefined;
  try {
    file = openSync(directory, 'r');
    fsyncSync(file);
  } catch (error) {
    // Accept a directory that this user cannot read, or that its file system cannot sync.
    if (!hasCode(error, 'EACCES', 'EINVAL')) throw error;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

function hasCode(error: unknown, ...codes: readonly string[]): boolean {
  return codes.includes((error as NodeJS.ErrnoException).code ?? '');
}
