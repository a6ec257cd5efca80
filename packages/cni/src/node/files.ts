/** Implements the file operations of the run directory with Node's `fs` module. */
import * as fs from 'node:fs';
import { type Files, filesOver } from '@hedgerow/core/claims';
import { appendBounded } from '@hedgerow/core/internal/addNotes';

/** The file operations of the run directory, implemented on Node. They never throw. */
export const nodeFiles: Files = {
  ...filesOver(fs, process.pid, Date.now),
  appendTimed: (path, line) => appendBounded(fs, path, `${Date.now()} ${line}\n`),
};
