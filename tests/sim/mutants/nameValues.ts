// Mutants of the values and updates in the name log.
import { bySeeds } from './nameLog.ts';
import { type Mutant, mutant } from './types.ts';

function byScript(test: string, ...parts: Parameters<typeof mutant>): Mutant {
  return { ...mutant(...parts), test: ['../../../tests/sim/nameLog/values.test.ts', test] };
}

export const nameValues: readonly Mutant[] = [
  bySeeds(
    'valueIgnoresRevision',
    'an update ignores its condition',
    'nameLog/update.ts',
    'ifRevision !== revision',
    'false',
  ),
  bySeeds(
    'releaseIgnoresRevision',
    'a release ignores its condition',
    'nameLog/release.ts',
    'revision !== ifRevision',
    'false',
  ),
  bySeeds(
    'valueKeepsRevision',
    'an update gets no new revision',
    'nameLog/update.ts',
    '++draft.revision',
    'draft.revision',
  ),
  bySeeds(
    'valueLostInRename',
    'a rename drops the value',
    'nameLog/update.ts',
    'value = held[0]?.value,',
    'value,',
  ),
  bySeeds(
    'valueUpdatesOnePool',
    'an update changes only one pool of the name',
    'nameLog/update.ts',
    'rewrite(space, command, held)',
    'rewrite(space, command, held.slice(0, 1))',
  ),
  bySeeds(
    'valueRenameUnrepeatable',
    'a repeated rename is refused',
    'nameLog/update.ts',
    'row.renameId === renameId',
    'false',
  ),
  bySeeds(
    'valueRenamesAnyName',
    'the rename of a missing name succeeds if the new name exists',
    'nameLog/update.ts',
    'row.renameId === renameId',
    'true',
  ),
  bySeeds(
    'valueSilentlyDropped',
    'an allocation confirms a value that it does not store',
    'nameLog/execute.ts',
    'otherValue(draft, request) ??',
    '',
  ),
  bySeeds(
    'valueSnapshotUnreported',
    'a snapshot does not report new values',
    'nameLog/apply.ts',
    'isUpdated && !isStillHeld',
    'false',
  ),
  bySeeds(
    'valueAllocatedTwice',
    'a snapshot reports a recreated name without its release',
    'nameLog/apply.ts',
    ' && twin?.value !== undefined',
    '',
  ),
  byScript(
    'in a snapshot',
    'valueWeighsNothing',
    'a chunk of a snapshot with values exceeds a frame',
    'nameLog/rows.ts',
    'value === undefined ? 1 : 2',
    '1',
  ),
  byScript(
    'stores no revision',
    'valueRevisionTooEarly',
    'older replicas receive revisions',
    'nameLog/execute.ts',
    'allReadValues?.()',
    'true',
  ),
];
