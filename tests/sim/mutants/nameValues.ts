// Mutants of the values and updates in the name log.
import { killedBySeeds } from './nameLog.ts';
import { type Mutant, mutant } from './types.ts';

function killedByScript(test: string, ...parts: Parameters<typeof mutant>): Mutant {
  return { ...mutant(...parts), test: ['../../../tests/sim/nameLog/values.test.ts', test] };
}

export const nameValues: readonly Mutant[] = [
  killedBySeeds(
    'valueIgnoresRevision',
    'an update ignores its condition',
    'nameLog/update.ts',
    'ifRevision !== revision',
    'false',
  ),
  killedBySeeds(
    'releaseIgnoresRevision',
    'a release ignores its condition',
    'nameLog/release.ts',
    'revision !== ifRevision',
    'false',
  ),
  killedBySeeds(
    'valueKeepsRevision',
    'an update gets no new revision',
    'nameLog/update.ts',
    '++draft.revision',
    'draft.revision',
  ),
  killedBySeeds(
    'valueLostInRename',
    'a rename drops the value',
    'nameLog/update.ts',
    'value = current[0]?.value,',
    'value,',
  ),
  killedBySeeds(
    'valueUpdatesOnePool',
    'an update changes only one pool of the name',
    'nameLog/update.ts',
    'rewriteRows(workspace, command, current)',
    'rewriteRows(workspace, command, current.slice(0, 1))',
  ),
  killedBySeeds(
    'valueRenameUnrepeatable',
    'a repeated rename is refused',
    'nameLog/update.ts',
    'row.renameId === renameId',
    'false',
  ),
  killedBySeeds(
    'valueRenamesAnyName',
    'the rename of a missing name succeeds if the new name exists',
    'nameLog/update.ts',
    'row.renameId === renameId',
    'true',
  ),
  killedBySeeds(
    'valueSilentlyDropped',
    'an allocation confirms a value that it does not store',
    'nameLog/execute.ts',
    'refuseConflictingValue(draft, request) ??',
    '',
  ),
  killedBySeeds(
    'valueSnapshotUnreported',
    'a snapshot does not report new values',
    'nameLog/apply.ts',
    'isUpdated && !isStillHeld',
    'false',
  ),
  killedBySeeds(
    'valueAllocatedTwice',
    'a snapshot reports a recreated name without its release',
    'nameLog/apply.ts',
    ' && otherRow?.value !== undefined',
    '',
  ),
  killedByScript(
    'in a snapshot',
    'valueWeighsNothing',
    'a chunk of a snapshot with values exceeds a frame',
    'nameLog/rows.ts',
    'value === undefined ? 1 : 2',
    '1',
  ),
];
