// Breakages of coalescing.
import { type Mutant, mutant, withSituation } from './types.ts';

const compactionFile = 'cluster/exchange/compaction.ts';
const coalesceFile = 'estate/coalesce.ts';

export const coalescingMutants: readonly Mutant[] = [
  withSituation(
    'heirCoalesces',
    mutant(
      'coalesceNever',
      'owners never coalesce',
      'cluster/reducer/timers.ts',
      '    coalesceHoldings(turn);\n',
      '',
    ),
  ),
  withSituation(
    'heirCoalesces',
    mutant(
      'coalesceForever',
      'a prefix of one piece is coalesced again',
      coalesceFile,
      'const maxUncoalescedPieces = 2;',
      'const maxUncoalescedPieces = 0;',
    ),
  ),
  withSituation(
    'heirCoalesces',
    mutant(
      'coalesceUnpublished',
      'the new record is not kept for publication',
      coalesceFile,
      '...withUnpublishedRecords(estate, [record])',
      '...estate',
    ),
  ),
  {
    name: 'coalesceHoldDown',
    says: 'blocks in hold-down are coalesced too',
    situation: 'heirCoalesces',
    patches: [
      { file: coalesceFile, search: "({ use }) => use !== 'resting'", replace: '() => true' },
      { file: coalesceFile, search: "({ use }) => use === 'resting'", replace: '() => false' },
    ],
  },
  {
    name: 'coalesceStale',
    says: 'a coalescing applies although the holdings have changed',
    situation: 'reclaimedMeanwhile',
    patches: [
      { file: coalesceFile, search: '!isFilled || ', replace: '' },
      {
        file: coalesceFile,
        search: 'if (id !== recordId(',
        replace: 'if (false && id !== recordId(',
      },
    ],
  },
  withSituation(
    'decidedUnknown',
    mutant(
      'coalesceForgotten',
      'a register that a census returns ignores a coalescing that its owner did not know of',
      'cluster/register/restored.ts',
      'withCoalescedRecord(view, estate.member, each)',
      'each',
    ),
  ),
  withSituation(
    'fragmentIsDisputed',
    mutant(
      'coalesceDisputed',
      'disputed holdings are coalesced with their neighbors',
      compactionFile,
      'return viewEntry?.record === record && !viewEntry.disputed;',
      'return true;',
    ),
  ),
  withSituation(
    'aloneAndRestored',
    mutant(
      'coalesceAlone',
      'a node without guardians coalesces',
      compactionFile,
      'return !storesRegisterAlone(state);',
      'return true;',
    ),
  ),
];
