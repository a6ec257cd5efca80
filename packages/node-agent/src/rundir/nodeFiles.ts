/** Files on Node, as the run directory needs them. */
import fs from 'node:fs';
import { type Files, filesOver } from '@hedgerow/core/claims';
import { appendOver } from '@hedgerow/core/internal/addNotes';

/** The files of the run directory on Node. Never throws. */
export const nodeFiles: Files = {
  ...filesOver(fs, process.pid, Date.now),
  appendTimed: (path, line) => appendOver(fs, path, `${Date.now()} ${line}\n`),
};
