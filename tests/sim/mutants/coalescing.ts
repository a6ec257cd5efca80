// Breakages of coalescing.
import { type Mutant, mutant, shownIn } from './types.ts';

const due = 'cluster/exchange/compaction.ts';
const pure = 'estate/coalesce.ts';

export const coalescing: readonly Mutant[] = [
  shownIn(
    'heirCoalesces',
    mutant(
      'coalesceNever',
      'owners never coalesce',
      'cluster/reducer/timetable.ts',
      '    coalesceDue(turn);\n',
      '',
    ),
  ),
  shownIn(
    'heirCoalesces',
    mutant(
      'coalesceForever',
      'a prefix of one piece is coalesced again',
      pure,
      'const mostPieces = 2;',
      'const mostPieces = 0;',
    ),
  ),
  shownIn(
    'heirCoalesces',
    mutant(
      'coalesceUnpublished',
      'the new record is not kept for publication',
      pure,
      '...toPublish(estate, [record])',
      '...estate',
    ),
  ),
  {
    name: 'coalesceHoldDown',
    says: 'blocks in hold-down are coalesced too',
    situation: 'heirCoalesces',
    patches: [
      { file: pure, search: "({ use }) => use !== 'resting'", replace: '() => true' },
      { file: pure, search: "({ use }) => use === 'resting'", replace: '() => false' },
    ],
  },
  shownIn(
    'oneGuardianIsOld',
    mutant(
      'coalesceWithOld',
      'one upgraded guardian is enough to coalesce',
      due,
      'guardians.every(',
      'guardians.some(',
    ),
  ),
  shownIn(
    'guardianBecomesOld',
    mutant(
      'coalesceAfterMove',
      'a queued coalescing is proposed to whatever guardians the register has by then',
      'cluster/commit/fold.ts',
      '|| mayCoalesce(turn)',
      '|| true',
    ),
  ),
  {
    name: 'coalesceStale',
    says: 'a coalescing applies although the holdings have changed',
    situation: 'reclaimedMeanwhile',
    patches: [
      { file: pure, search: '!isFilled || ', replace: '' },
      { file: pure, search: 'if (id !== recordId(', replace: 'if (false && id !== recordId(' },
    ],
  },
  shownIn(
    'decidedUnknown',
    mutant(
      'coalesceForgotten',
      'a register that a census returns ignores a coalescing that its owner did not know of',
      'cluster/register/givenBack.ts',
      'asCoalesced(view, estate.member, each)',
      'each',
    ),
  ),
  shownIn(
    'fragmentIsDisputed',
    mutant(
      'coalesceDisputed',
      'disputed holdings are coalesced with their neighbors',
      due,
      'return shown?.record === record && !shown.disputed;',
      'return true;',
    ),
  ),
  shownIn(
    'aloneAndRestored',
    mutant(
      'coalesceAlone',
      'a node without guardians coalesces',
      due,
      '  if (isKeptAlone(state)) return false;\n',
      '',
    ),
  ),
];
