/**
 * Recognizes a state directory that was copied or restored file by file. The database records the inode and birth time
 * of itself and of a marker file, which no copy preserves. Each start and stop replaces the marker, so a backup
 * of an earlier run is recognized even if it overwrites the files in place.
 *
 * Guarantee: a crash, a rename, a remount, a change of owner or a deleted marker never looks like a copy. Nor does a
 * disk image.
 */
import { randomBytes } from 'node:crypto';
import { statfsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { createDurably, removeDurably } from '../../support/disk.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { listDirectory } from '../../support/files.ts';
import { databasePath } from './store.ts';
import type { Store } from './types.ts';

type Notes = Pick<Store, 'note' | 'putNotes'>;

/** The note with the marker's file name and the identities of both files, separated by spaces. */
const markerNoteName = 'marker';
const markerNamePattern = /^marker\.[0-9a-f]{16}$/;

/** The marker is not empty, so that jobs which delete empty files leave it. */
const markerText = 'Hedgerow uses this file to recognize a copy of its state directory.\n';

/** The type of btrfs in statfs(2). Before Linux commit 1ef94169db09, a power cut can change the birth time of a synced file. */
const btrfsMagic = 0x9123683e;

/** File systems whose inodes or birth times can change under an untouched file, by their type in statfs(2). */
const unstableFsTypes: ReadonlySet<number> = new Set([
  0x794c7630, // overlay
  0x65735546, // FUSE and virtiofs
  0x01021997, // 9p
  0x4d44, // FAT
  0x2011bab0, // exFAT
  0xff534d42, // CIFS
  0xfe534d42, // SMB2
]);

/** True if the file system keeps inodes and birth times. */
function hasStableInodes(directory: string): boolean {
  try {
    if (unstableFsTypes.has(statfsSync(directory).type >>> 0)) return false;
    return showsBirthTime(databasePath(directory), statSync(directory, { bigint: true }).dev);
  } catch {
    return false;
  }
}

/**
 * True if this path or a directory above it on the same device has a birth time. Without one, Node reports 0 or the change
 * time. Both times are also equal in files that were copied within one tick of the clock, so the directories count too.
 */
function showsBirthTime(path: string, device: bigint): boolean {
  const { birthtimeNs, ctimeNs, dev } = statSync(path, { bigint: true });
  if (dev === device && birthtimeNs > 0n && birthtimeNs !== ctimeNs) return true;
  return dirname(path) !== path && showsBirthTime(dirname(path), device);
}

/** The names of the marker files in a directory. */
export function listMarkers(directory: string): readonly string[] {
  return listDirectory(directory).filter((name) => markerNamePattern.test(name));
}

function fileIdentityOf(path: string): string {
  const { ino, birthtimeNs } = statSync(path, { bigint: true });
  return `${ino}@${birthtimeNs}`;
}

function fingerprint(directory: string, name: string): string {
  return [
    name,
    fileIdentityOf(join(directory, name)),
    fileIdentityOf(databasePath(directory)),
  ].join(' ');
}

/** True if a file has the recorded identity, as far as a file system of this type keeps it. @internal */
export function isSameFile(path: string, recorded: string, type: number): boolean {
  const found = fileIdentityOf(path);
  return type === btrfsMagic ? found.split('@')[0] === recorded.split('@')[0] : found === recorded;
}

/** True if the files are not those that the database recorded. False if it recorded none. Codes: `storage-...`. */
export function wasCopied(directory: string, notes: Notes): Result<boolean> {
  const note = notes.note(markerNoteName);
  if (!note.ok) return note;
  if (note.value === undefined || !hasStableInodes(directory)) return ok(false);
  const [name = '', marker = '', database = ''] = note.value.split(' ');
  try {
    const type = statfsSync(directory).type >>> 0;
    if (!isSameFile(databasePath(directory), database, type)) return ok(true);
    // A restore in place leaves some marker, so a directory without any was only cleaned up.
    if (listMarkers(directory).length === 0) return ok(false);
    return ok(!isSameFile(join(directory, name), marker, type));
  } catch {
    // The directory has another marker, as when only the database was restored.
    return ok(true);
  }
}

/** Records the directory as current. The previous marker stays valid until that is stored. Codes: `state-io`, `storage-...`. */
export function renewMarker(directory: string, notes: Notes): Result<void> {
  if (!hasStableInodes(directory)) return notes.putNotes({ [markerNoteName]: undefined });
  const name = `marker.${randomBytes(8).toString('hex')}`;
  try {
    const previous = listMarkers(directory);
    createDurably(join(directory, name), markerText, 0o600);
    const stored = notes.putNotes({ [markerNoteName]: fingerprint(directory, name) });
    for (const each of stored.ok ? previous : [name]) removeDurably(join(directory, each));
    return stored;
  } catch (error) {
    return refuse('state-io', `Cannot write a marker in ${directory}: ${fileErrorText(error)}.`);
  }
}
