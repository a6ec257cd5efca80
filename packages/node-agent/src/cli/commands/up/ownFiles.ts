/**
 * Writes and removes files without touching one that the user wrote or edited. A record lists what `up` put at each path. It is
 * written before the file, so that a kill between the two leaves nothing unaccounted for.
 */
import { hash } from 'node:crypto';
import { lstatSync, mkdirSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { ok, type Result } from '@hedgerow/core';
import { textOrEmpty } from '../../../support/files.ts';
import type { Io } from '../../io.ts';
import { placeFile } from '../../placeFile.ts';

/** One line for each version of a file: a SHA-256 of its text or link target, and its path. */
const recordFile = '/etc/hedgerow/up.sums';

/** The text of a file, or the target of a symbolic link. */
export type Content = string | { readonly link: string };

function lineOf(path: string, content: Content): string {
  return `${hash('sha256', JSON.stringify(content))} ${path}`;
}

function recorded(): readonly string[] {
  return textOrEmpty(recordFile).match(/^[0-9a-f]{64} \/.+$/gm) ?? [];
}

/** True if something is at this path that `up` did not put there. */
export function isUsers(path: string): boolean {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return false;
  const content = stat.isSymbolicLink() ? { link: readlinkSync(path) } : textOrEmpty(path);
  return !recorded().includes(lineOf(path, content));
}

/** The paths that `up` has written. */
export function ownPaths(): readonly string[] {
  return [...new Set(recorded().map((line) => line.slice(line.indexOf('/'))))];
}

/** Writes the files in order, except those of the user. Code: `install`. */
export function writeOwn(io: Io, files: Readonly<Record<string, Content>>): Result<void> {
  for (const [path, content] of Object.entries(files)) {
    if (textOrEmpty(path) === content || keeps(io, path)) continue;
    const lines = new Set([...recorded(), lineOf(path, content)]);
    const noted = write(recordFile, `${[...lines].join('\n')}\n`);
    const written = noted.ok ? write(path, content) : noted;
    if (!written.ok) return written;
  }
  return ok(undefined);
}

function write(path: string, content: Content): Result<void> {
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
  if (typeof content === 'string') return placeFile(path, Buffer.from(content), 0o644);
  rmSync(path, { force: true });
  symlinkSync(content.link, path);
  return ok(undefined);
}

/** Removes these files unless the user has edited them, and then the record. */
export function removeOwn(io: Io, paths: readonly string[]): void {
  for (const path of paths) if (!keeps(io, path)) rmSync(path, { force: true });
  rmSync(recordFile, { force: true });
}

function keeps(io: Io, path: string): boolean {
  if (!isUsers(path)) return false;
  io.err(`warning: kept ${path} as it is, because you wrote or edited it`);
  return true;
}
