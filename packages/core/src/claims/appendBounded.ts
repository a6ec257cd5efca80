/** Appends to the bounded files of the run directory, over a file system like Node's. */
import { maxAppendFileBytes } from './messages/addTiming.ts';

interface AppendingFs {
  readonly constants: Record<'O_WRONLY' | 'O_APPEND' | 'O_NOFOLLOW' | 'O_NONBLOCK', number>;
  openSync(path: string, flags: number): number;
  fstatSync(file: number): { readonly size: number };
  writeSync(file: number, text: string): number;
  closeSync(file: number): void;
}

/** Appends `text` to a file. Does nothing if the file is missing, at its size limit or a link. Never throws. */
export function appendBounded(fs: AppendingFs, path: string, text: string): void {
  try {
    const { O_APPEND, O_NOFOLLOW, O_NONBLOCK, O_WRONLY } = fs.constants;
    const file = fs.openSync(path, O_WRONLY | O_APPEND | O_NOFOLLOW | O_NONBLOCK);
    try {
      if (fs.fstatSync(file).size < maxAppendFileBytes) fs.writeSync(file, text);
    } finally {
      fs.closeSync(file);
    }
  } catch {
    // Ignore the error, because a missing log line must not fail the allocation.
  }
}
