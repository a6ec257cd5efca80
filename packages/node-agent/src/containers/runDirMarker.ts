/** Tells a plugin that was pointed at the `runDir` of a library member that no retry can help. */
import { ok } from '@hedgerow/core';
import { libraryMarkerPath } from '@hedgerow/core/internal/claims';
import type { Parts } from '../member/runtime/parts.ts';
import type { FeatureSpec } from '../member/startMember.ts';
import { mkdirDurably } from '../support/disk.ts';
import { nodeFiles } from './rundir/nodeFiles.ts';

/** The feature writes only to a `runDir` that the program has named. Plugins ignore the file beside an agent's. */
export function runDirMarker(): FeatureSpec {
  return {
    open: (parts) => ok({ tasks: () => ({ afterReducer: [{ start: () => mark(parts) }] }) }),
  };
}

function mark({ options: { runDir }, blocks: { kind }, log }: Parts): void {
  if (kind === 'host' || runDir === undefined) return;
  try {
    mkdirDurably(runDir, 0o700);
    nodeFiles.writeText(libraryMarkerPath(runDir), `${kind}\n`);
  } catch (error) {
    log.debug({ problem: String(error) }, 'cannot create the run directory');
  }
}
