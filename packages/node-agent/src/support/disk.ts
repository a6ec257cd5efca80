/**
 * The only module that changes persistent files, apart from SQLite. When a function returns, its change survives a power
 * cut. A cut before that leaves the whole old or the whole new file. Each function throws the errors of `node:fs`.
 */
import {
  closeSync,
  existsSync,
  fchmodSync,
  fsyncSync,
  linkSync,
  mkdirSync,
  openSync,
  renameSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';

type Contents = string | Uint8Array;

/** Creates or replaces a file, with this mode whatever the umask is. A program that runs the old file is not disturbed. */
export function writeDurably(path: string, contents: Contents, mode: number): void {
  withDraft(path, (draft) => {
    writeNew(draft, contents, mode);
    renameSync(draft, path);
  });
}

/** Creates a file. Throws `EEXIST` instead of replacing one. */
export function createDurably(path: string, contents: Contents, mode: number): void {
  withDraft(path, (draft) => {
    writeNew(draft, contents, mode);
    try {
      linkSync(draft, path);
    } catch (error) {
      if (!hasCode(error, 'EPERM', 'ENOTSUP', 'ENOSYS')) throw error;
      // The file system has no hard links, like FAT on a stick for the authority key. Reserve the name, then fill it.
      closeSync(openSync(path, 'wx', mode));
      renameSync(draft, path);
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
  for (const directory of new Set([dirname(to), dirname(from)])) syncDirectory(directory);
}

/** Removes a file or link if it exists. With `recursive`, also a directory and its contents, which is not atomic. */
export function removeDurably(path: string, options: { readonly recursive?: true } = {}): void {
  rmSync(path, { ...options, force: true });
  // Sync even if nothing was there, because an earlier attempt may have been killed before its sync.
  if (existsSync(dirname(path))) syncDirectory(dirname(path));
}

/** Creates a directory and its missing parents. The umask applies to `mode`. */
export function mkdirDurably(path: string, mode: number): void {
  const first = mkdirSync(resolve(path), { recursive: true, mode });
  if (first === undefined) return;
  for (let made = resolve(path); made.startsWith(first); made = dirname(made))
    syncDirectory(dirname(made));
}

/** Removes an empty directory. */
export function rmdirDurably(path: string): void {
  rmdirSync(path);
  syncDirectory(dirname(path));
}

/** Lets `place` use a hidden name beside `path`, then removes that name and syncs the directory. */
function withDraft(path: string, place: (draft: string) => void): void {
  // Use the global `crypto`, which Node loads on first use. An import would load it for every command.
  const unique = Buffer.from(crypto.getRandomValues(new Uint8Array(6))).toString('hex');
  const draft = join(dirname(path), `.${basename(path)}.${unique}`);
  try {
    place(draft);
  } finally {
    discard(draft);
  }
  syncDirectory(dirname(path));
}

function discard(draft: string): void {
  try {
    rmSync(draft, { force: true });
  } catch {
    // Nothing reads a draft, and this error would hide the reason why the write failed.
  }
}

function writeNew(path: string, contents: Contents, mode: number): void {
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
