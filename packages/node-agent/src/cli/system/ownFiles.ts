/**
 * Writes and removes the files of `up`, without touching any that the user wrote or edited. A list of checksums records
 * what `up` put at each path. The list is updated before each file is written, so that an interrupted `up` leaves no
 * unlisted file.
 */

import { hash } from 'node:crypto';
import { ok, type Result } from '@hedgerow/core';
import type { FileContent, Host } from './host.ts';

/**
 * Lists the files that `up` wrote. Each version of a file has a line with its SHA-256 (of text or link target) and
 * path.
 */
const checksumsFile = '/etc/hedgerow/up.sums';

function checksumLine(path: string, content: FileContent): string {
  return `${hash('sha256', JSON.stringify(content))} ${path}`;
}

function recordedChecksums(host: Host): readonly string[] {
  return host.read(checksumsFile).match(/^[0-9a-f]{64} \/.+$/gm) ?? [];
}

/** True if something is at this path that `up` did not put there. */
export function isUserFile(host: Host, path: string): boolean {
  const content = host.contentAt(path);
  if (content === undefined) return false;
  return !recordedChecksums(host).includes(checksumLine(path, content));
}

/** The paths that `up` has written. */
export function ownPaths(host: Host): readonly string[] {
  return [...new Set(recordedChecksums(host).map((line) => line.slice(line.indexOf('/'))))];
}

/** Writes the files in order, except those of the user. Code: `install`. */
export function writeOwnFiles(
  host: Host,
  files: Readonly<Record<string, FileContent>>,
): Result<void> {
  for (const [path, content] of Object.entries(files)) {
    if (host.read(path) === content || warnIfUserFile(host, path)) continue;
    const lines = new Set([...recordedChecksums(host), checksumLine(path, content)]);
    const checksumsWritten = host.write(checksumsFile, `${[...lines].join('\n')}\n`);
    if (!checksumsWritten.ok) return checksumsWritten;
    const written = host.write(path, content);
    if (!written.ok) return written;
  }
  return ok(undefined);
}

/** Removes these files unless the user has edited them, and then `checksumsFile`, the list of what `up` wrote. */
export function removeOwnFiles(host: Host, paths: readonly string[]): void {
  for (const path of paths) if (!warnIfUserFile(host, path)) host.remove(path);
  host.remove(checksumsFile);
}

function warnIfUserFile(host: Host, path: string): boolean {
  if (!isUserFile(host, path)) return false;
  host.notify(`warning: kept ${path} as it is, because you wrote or edited it`);
  return true;
}
