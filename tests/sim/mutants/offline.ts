// Mutants of offline blocks.
import type { Situation } from './situations.ts';
import { type Mutant, mutant, withSituation } from './types.ts';

const recordFile = 'cluster/supply/offlineRecord.ts';
const useFile = 'cluster/supply/offlineUse.ts';

const situationMutant = (situation: Situation, ...parts: Parameters<typeof mutant>): Mutant =>
  withSituation(situation, mutant(...parts));

export const offline: readonly Mutant[] = [
  situationMutant(
    'rebootedUntilIsolated',
    'offlineOpenedLate',
    'a node that is cut off waits ten minutes before it opens its offline blocks',
    useFile,
    'offlineDelayMs = 5_000',
    'offlineDelayMs = 600_000',
  ),
  situationMutant(
    'rebootedAlone',
    'offlineNotFilled',
    'a node opens no block just to have its offline blocks',
    recordFile,
    'return count < wantedOfflineBlockCount(state, name);',
    'return false;',
  ),
  situationMutant(
    'rebootedAlone',
    'offlineNotOpened',
    'a start without a quorum does not open its offline blocks',
    useFile,
    'openOfflineBlockEarly(turn, block);\n  return foundBlockKeys().length > 0;',
    ';\n  return foundBlockKeys().length > 0;',
  ),
  situationMutant(
    'rebootedOften',
    'offlineRenewedUnconfirmed',
    'a start without a quorum renews the confirmation',
    recordFile,
    '{ ...stored, seenAtMs:',
    '{ ...stored, confirmedAtMs: wallMs, seenAtMs:',
  ),
  situationMutant(
    'rebootedOften',
    'offlineWholeHoldDown',
    'offline blocks serve for the whole hold-down',
    useFile,
    'state.tuning.forgetRestMs / 2',
    'state.tuning.forgetRestMs',
  ),
  situationMutant(
    'clockBehind',
    'offlineClockSetBack',
    'a clock that is set back extends the time',
    useFile,
    'wallMs < seenAtMs || isClockUnset',
    'isClockUnset',
  ),
  situationMutant(
    'clockBehind',
    'offlineClockCatchesUp',
    'an unset clock counts once it has run long enough',
    useFile,
    'wallMs < seenAtMs || isClockUnset',
    'wallMs < seenAtMs',
  ),
  situationMutant(
    'leftUnstored',
    'offlineReleasedMarked',
    'a block returns to the reserve before its mark is gone',
    recordFile,
    'if (isOfflineBlock(turn.state, pool, prefix))',
    'if (false)',
  ),
  situationMutant(
    'leftUnstored',
    'offlineFailureIgnored',
    'a failed write of the marks counts as stored',
    recordFile,
    'if (failure === undefined) offline.stored',
    'if (true) offline.stored',
  ),
  situationMutant(
    'leftUnstored',
    'offlineKeptOnLeave',
    'a leaving node keeps its marks',
    recordFile,
    'state.isLeaving ? [] : chooseOfflineBlocks(',
    'chooseOfflineBlocks(',
  ),
  {
    name: 'offlineClosedForOthers',
    says: 'an empty offline block is closed for a starved node',
    situation: 'offlineInFullPool',
    // A waiting node names the block that it wants, so the offer and the closing must both allow it.
    patches: [
      {
        file: 'cluster/blocks/close.ts',
        search: '!isOfflineBlock(turn.state, pool, prefix) && ',
        replace: '',
      },
      {
        file: 'cluster/exchange/surveyAnswer.ts',
        search: ' || isOfflineBlock(turn.state, pool, prefix)',
        replace: '',
      },
    ],
  },
  situationMutant(
    'offlineInFullPool',
    'offlineWithdrawn',
    'an offline block is withdrawn when it stays empty',
    'cluster/supply/watermarks.ts',
    'if (isOfflineBlock(state, pool.name, block.prefix) && !isStaticBlock(state, block)) continue;',
    '',
  ),
  {
    name: 'offlineClosedOnRequest',
    says: 'an empty offline block is closed when another node requests an address in it',
    situation: 'offlineBlockRequested',
    // Either check alone keeps the block open.
    patches: [
      {
        file: 'cluster/blocks/close.ts',
        search: 'if (isOpen && isOfflineBlock(state, pool, prefix)) return [];',
        replace: '',
      },
      {
        file: 'cluster/exchange/specificBlock.ts',
        search: 'if (isOfflineBlock(turn.state, pool.name, block))',
        replace: 'if (false)',
      },
    ],
  },
  situationMutant(
    'disownedWithOffline',
    'offlineDoubtForgotten',
    'a quarantine leaves the confirmation on disk',
    recordFile,
    '{ blocks, start, seenAtMs, ...(pinned && !state.isInDoubt && { pinned }) }',
    'stored',
  ),
  situationMutant(
    'copyWithOffline',
    'offlineBesideQuorum',
    'a start that its guardians refuse uses its offline blocks',
    useFile,
    'return reachable < quorum;',
    'return true;',
  ),
  situationMutant(
    'downgraded',
    'offlineStaleMarks',
    'marks count although a later start has not kept them',
    useFile,
    'bootNonce === start || bootNonce === state.bootNonce',
    'true',
  ),
  situationMutant(
    'closedAndReopened',
    'offlineNotReopened',
    'an offline block that was closed stays out of use',
    recordFile,
    'if (!state.isLeaving && retained.some((each) => isSameBlock(each, block)))\n      reopenWithdrawnBlock(turn, block);',
    'if (false);',
  ),
];
