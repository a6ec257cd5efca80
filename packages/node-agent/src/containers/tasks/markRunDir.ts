/** Tells a plugin that was pointed at the `runDir` of a library member that no retry can help. */
import { libraryMarkerPath } from '@hedgerow/core/internal/claims';
import type { Parts } from '../../member/runtime/parts.ts';
import type { Task } from '../../member/runtime/tasks.ts';
import { mkdirDurably } from '../../support/disk.ts';
import { nodeFiles } from '../rundir/nodeFiles.ts';

/** Creates the task. It writes only to a `runDir` that the program has named. Plugins ignore the file beside an agent's. */
export function markRunDir({ options: { runDir }, library, host, log }: Parts): Task {
  if (host || library === undefined || runDir === undefined) return {};
  return {
    start() {
      try {
        mkdirDurably(runDir, 0o700);
        nodeFiles.writeText(libraryMarkerPath(runDir), `${library}\n`);
      } catch (error) {
        log.debug({ problem: String(error) }, 'cannot create the run directory');
      }
    },
  };
}
