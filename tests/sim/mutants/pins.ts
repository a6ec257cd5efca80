// Mutants of pinned blocks.
import type { Situation } from './situations.ts';
import { type Mutant, mutant, shownIn } from './types.ts';

const pinning = 'cluster/supply/pinning.ts';

const one = (situation: Situation, ...parts: Parameters<typeof mutant>): Mutant =>
  shownIn(situation, mutant(...parts));

export const pins: readonly Mutant[] = [
  one(
    'pinnedAndForgotten',
    'pinReused',
    'an heir ends the hold-down of a pinned block',
    'cluster/blocks/pinned.ts',
    'member !== state.member && !except.includes(member)',
    'false',
  ),
  one(
    'pinnedInPair',
    'pinReusedAfterCensus',
    'the hold-down of a prefix ends although it contains a pinned block',
    'cluster/blocks/pinned.ts',
    'subtract(prefixOf(prefix), pinsOfOthers(turn, pool))',
    'subtract(prefixOf(prefix), [])',
  ),
  one(
    'pinnedAlone',
    'pinNotOpened',
    'a start without a quorum does not open its pinned blocks',
    'cluster/supply/offlineUse.ts',
    'offline.pins && (hasWaited || offline.hasOpenedPins)',
    'false',
  ),
  one(
    'pinnedThroughHeirs',
    'pinKeepsHeir',
    'a leaving heir waits for the hold-down of a pinned block',
    'cluster/leaving/pinned.ts',
    'if (state.pinnedRests.size === 0) return;',
    'return;',
  ),
  one(
    'pinnedAndRetired',
    'pinDroppedByCheckpoint',
    'a checkpoint drops the pins of a forgotten member',
    'membership/pins.ts',
    'return blocks.length > 0 && !this.confirmations()',
    'return false && !this.confirmations()',
  ),
  one(
    'pinsEndedLater',
    'pinNeverEnds',
    'a later confirmation ends no pin',
    'cluster/recovery/confirming.ts',
    'if (count > 0) intend(',
    'if (false) intend(',
  ),
  one(
    'pinnedWhileApart',
    'pinWithoutAll',
    'a node pins a block once one member has stored its statement',
    pinning,
    'poll.isComplete ||= awaitedByPins(turn).length === 0;',
    'poll.isComplete = true;',
  ),
  one(
    'pinnedBesideOlder',
    'pinBesideOlder',
    'a node pins blocks although an older agent would reuse them',
    pinning,
    'if (latest === undefined && tooOld(turn).length > 0) return;',
    '',
  ),
];
