/** The option `offlineBlocks`, and the note in which the database keeps the marks of those blocks. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { OfflineMarks } from '@hedgerow/core/cluster';
import { maxOfflineBlocks } from '@hedgerow/core/internal/defaults';
import * as z from 'zod';
import type { AgentOptions } from '../../contract/agent.ts';
import type { Notes } from './lastStart.ts';

const marksNote = 'offline blocks';

const shape = z.object({
  blocks: z.array(z.object({ pool: z.string(), prefix: z.string() })),
  start: z.string(),
  confirmedAtMs: z.number().exactOptional(),
  seenAtMs: z.number(),
});

/** Code: `bad-option`. */
export function checkOfflineBlocks({ offlineBlocks = 0, tuning }: AgentOptions): Result<void> {
  if (!Number.isInteger(offlineBlocks) || offlineBlocks < 0 || offlineBlocks > maxOfflineBlocks) {
    const message = `offlineBlocks is ${offlineBlocks}, but must be a whole number from 0 to ${maxOfflineBlocks}.`;
    return refuse('bad-option', message);
  }
  if (offlineBlocks === 0 || (tuning?.forgetRestMs ?? tuning?.restMs) !== 0) return ok(undefined);
  return refuse(
    'bad-option',
    'offlineBlocks needs a hold-down, because offline blocks are usable for half of it. Set tuning.forgetRestMs above 0, or remove offlineBlocks.',
  );
}

/** A note that cannot be parsed marks nothing, so no block opens without a confirmation. */
export function loadOfflineMarks(notes: Notes): Result<OfflineMarks | undefined> {
  const note = notes.note(marksNote);
  if (!note.ok) return note;
  try {
    return ok(note.value === undefined ? undefined : shape.parse(JSON.parse(note.value)));
  } catch {
    return ok(undefined);
  }
}

/** Durable when it returns. */
export function storeOfflineMarks(notes: Notes, marks: OfflineMarks): Result<void> {
  return notes.putNotes({
    [marksNote]: marks.blocks.length === 0 ? undefined : JSON.stringify(marks),
  });
}
