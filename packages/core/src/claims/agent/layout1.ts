/**
 * Turns a run directory of layout 1, which release 0.1.0 wrote, into the current layout while containers run. Claims
 * stay where they are; what layout 1 lacked is added beside them.
 *
 * The plugin of 0.1.0 allocates until the pool files are replaced, and the current plugin allocates once `agent.json`
 * is replaced, which is the last step. Every step may be repeated, so a conversion that was killed is completed by the
 * next.
 */
import type { Pool } from '../../pool/types.ts';
import { ignoreExists } from '../layout/access.ts';
import { addIdOf, recordOutcome, writeAnsweredMarker } from '../layout/addOutcome.ts';
import { markBlock, unmarkedBlocks } from '../layout/blockMarkers.ts';
import { isAbsent } from '../layout/entry.ts';
import { listAttachments } from '../layout/list.ts';
import { notesPath, type RunPlace } from '../layout/paths.ts';
import { completeRecords } from '../layout/records.ts';
import { type AgentFile, writeAgentFile } from '../messages/agentFile.ts';
import type { FileError, Files } from '../types.ts';
import { publishPool } from './publish.ts';

/** A pool with its cooldown in milliseconds, as read from a run directory of layout 1. */
export interface PoolOfLayout1 {
  readonly pool: Pool;
  readonly restMs: number;
}

/** Converts the run directory, and returns the first error. No agent may be running. */
export function convertLayout1(
  files: Files,
  place: RunPlace,
  pools: readonly PoolOfLayout1[],
  agent: Omit<AgentFile, 'layout'>,
): FileError {
  let error: FileError;
  for (const { pool, restMs } of pools) {
    error ??= publishPool(files, place, pool, restMs);
    for (const block of unmarkedBlocks(files, place, pool.name))
      error ??= markBlock(files, place, pool.name, block);
  }
  error ??= markAllAnswered(files, place) ?? completeRecords(files, place);
  // Set the run directory's count of block journal entries to 1, which is one more than the new database has. The agent
  // then trusts the blocks that it finds in the run directory.
  error ??= ignoreExists(files.symlink('1', notesPath(place)));
  return error ?? writeAgentFile(files, place.root, agent);
}

/**
 * Marks existing allocations as answered. Otherwise a repeated ADD would mistake the claims of a running container for
 * those of a killed ADD, and release them.
 */
function markAllAnswered(files: Files, place: RunPlace): FileError {
  const listed = listAttachments(files, place);
  if (typeof listed === 'string') return listed;
  for (const { attachment, claims } of listed) {
    for (const { claim } of claims.filter(({ held }) => held !== undefined)) {
      const outcome =
        ignoreExists(writeAnsweredMarker(files, place, attachment)) ??
        recordOutcome(files, place, attachment, addIdOf(claim), 'answered');
      // A missing path is not an error, because a DEL may have removed the attachment meanwhile.
      if (outcome !== 'answered' && outcome !== 'undone' && !isAbsent(outcome)) return outcome;
    }
  }
  return undefined;
}
