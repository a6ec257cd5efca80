/** A look into directories that may vanish at any moment. */
import type { Files } from '../types.ts';

/** Names in a directory; none where it is not there, or cannot be read. */
export function namesIn(files: Files, path: string): readonly string[] {
  const names = files.readdir(path);
  return typeof names === 'string' ? [] : names;
}
