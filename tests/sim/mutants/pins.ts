// Mutants of pinned blocks.
import type { Situation } from './situations.ts';
import { type Mutant, mutant, withSituation } from './types.ts';

const pinningFile = 'cluster/supply/pinning.ts';

const situationMutant = (situation: Situation, ...parts: Parameters<typeof mutant>): Mutant =>
  withSituation(situation, mutant(...parts));

export const pins: readonly Mutant[] = [
  situationMutant(
    'pinnedAndForgotten',
    'pinReused',
    'an heir ends the hold-down of a pinned block',
    'cluster/blocks/pinned.ts',
    'member !== state.member && !except.includes(member)',
    'false',
  ),
  situationMutant(
    'pinnedInPair',
    'pinReusedAfterCensus',
    'the hold-down of a prefix ends although it contains a pinned block',
    'cluster/blocks/pinned.ts',
    'subtract(prefixOf(prefix), pinsOfOthers(turn, pool))',
    'subtract(prefixOf(prefix), [])',
  ),
  situationMutant(
    'pinnedAlone',
    'pinNotOpened',
    'a start without a quorum does not open its pinned blocks',
    'cluster/supply/offlineUse.ts',
    'offline.pins && (hasWaited || offline.hasOpenedPins)',
    'false',
  ),
  situationMutant(
    'pinnedThroughHeirs',
    'pinKeepsHeir',
    'a leaving heir waits for the hold-down of a pinned block',
    'cluster/leaving/pinned.ts',
    'if (state.pinnedHoldDowns.size === 0) return;',
    'return;',
  ),
  situationMutant(
    'pinnedAndRetired',
    'pinDroppedByCheckpoint',
    'a checkpoint drops the pins of a forgotten member',
    'membership/pins.ts',
    'return blocks.length + doubted.length > 0 && !this.haveEnded',
    'return false && !this.haveEnded',
  ),
  situationMutant(
    'pinsEndedLater',
    'pinNeverEnds',
    'a later confirmation ends no pin',
    'cluster/recovery/confirmations.ts',
    'if (entryCount > 0) queueIntent(',
    'if (false) queueIntent(',
  ),
  situationMutant(
    'pinnedInPartition',
    'pinWithoutAll',
    'a node pins a block once one member has stored its statement',
    pinningFile,
    'poll.isComplete ||= membersBlockingPins(turn).length === 0;',
    'poll.isComplete = true;',
  ),
  situationMutant(
    'pinnedThroughHeirs',
    'pinWithTimer',
    'an inherited pinned block keeps a hold-down timer, for which `leave` waits',
    'cluster/blocks/holdDowns.ts',
    '      holdDownDeadlines.delete(key);\n',
    '',
  ),
  situationMutant(
    'pinnedInPart',
    'unpinnedOpened',
    'a node that has pins opens its other offline blocks too',
    'cluster/supply/offlineUse.ts',
    'pinned === undefined || listsBlock(pinned, block)',
    'true',
  ),
  situationMutant(
    'pinnedBesideCopy',
    'pinsClosedBesidePeer',
    'a connected peer that does not vote keeps the offline blocks closed',
    'cluster/supply/offlineUse.ts',
    ' && doPeersDoubtStart(turn)',
    '',
  ),
  situationMutant(
    'copyWithOffline',
    'rivalIgnored',
    'a start opens its offline blocks although its peers report another start',
    'cluster/supply/offlineUse.ts',
    ' || hasRecentCloneReport(turn)',
    '',
  ),
  situationMutant(
    'pinnedAfterRefusedNow',
    'refusedNowEndsPins',
    'a refused `--now` ends the pins when the member is forgotten later',
    'cluster/recovery/confirmations.ts',
    'if (isDone) confirmation',
    'if (true) confirmation',
  ),
  situationMutant(
    'fixedInStaticBlock',
    'staticNotOffline',
    'a static block never becomes an offline block',
    'cluster/supply/offlineRecord.ts',
    ', ...chooseStaticOfflineBlocks(turn, recorded)',
    '',
  ),
  situationMutant(
    'fixedInOrdinaryBlock',
    'fixedStaysOffline',
    'an empty offline block never moves for a fixed address',
    'cluster/blocks/movable.ts',
    'return firstNonStaticBlock?.prefix !== block.prefix;',
    'return false;',
  ),
  situationMutant(
    'fixedInFirstBlock',
    'firstPinMoves',
    'a request takes the only pinned block of a node',
    'cluster/blocks/movable.ts',
    'return firstNonStaticBlock?.prefix !== block.prefix;',
    'return true;',
  ),
  situationMutant(
    'fixedAbandoned',
    'staticStaysPinned',
    'an empty static block stays pinned',
    'cluster/supply/watermarks.ts',
    ' && !isStaticBlock(state, block)',
    '',
  ),
  {
    ...mutant(
      'pinRevived',
      'an ended pin counts again when the confirming operator is revoked',
      'membership/pins.ts',
      "order.by, 'ever'",
      'order.by',
    ),
    test: ['membership/pins.test.ts', 'after the operator is revoked'],
  },
];
