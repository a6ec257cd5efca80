/** Implements the file operations of the run directory with Node's `fs` module. */
import fs from 'node:fs';
import { appendBounded, type Files, filesOver } from '@hedgerow/core/internal/claims';

/** The file operations of the run directory, implemented on Node. They never throw. */
export const nodeFiles: Files = {
  ...filesOver(fs, process.pid, Date.now),
  appendTimed: (path, line) => appendBounded(fs, path, `${Date.now()} ${line}\n`),
};
