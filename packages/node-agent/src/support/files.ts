// Reads of files that several parts share.
import { readdirSync, readFileSync } from 'node:fs';

/** The text of a file that may be absent or unreadable, such as one in /proc. Empty in that case. */
export function textOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/** The sorted names in a directory; none if it cannot be read. */
export function listDirectory(folder: string): readonly string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}
