/** All checkers, fresh for one run. */

import type { Checker } from '../contract/index.ts';
import { allocationsSurvive } from './allocationsSurvive.ts';
import { boundedStorage } from './boundedStorage.ts';
import {
  checkpointPreservesState,
  noCheckpointFork,
  noForgedCheckpoint,
  removalsArePermanent,
} from './checkpointsSafe.ts';
import { spaceCoalesced } from './coalesced.ts';
import { convergence, sameViews } from './convergence.ts';
import { durableKept } from './durableKept.ts';
import { grantedByOwner } from './grantedByOwner.ts';
import { poolGrowthChecker } from './grownSafely.ts';
import { deadGuardiansReplaced } from './guardiansReplaced.ts';
import { vmKeepsAddress } from './guestAddress.ts';
import { safeHandover } from './handedOver.ts';
import { hostRangesKept, noNeedlessRange } from './hostRanges.ts';
import { liveInOpenBlocks } from './liveCommitted.ts';
import { liveOnce } from './liveOnce.ts';
import { stickyNameChecker } from './namesKnown.ts';
import { noFalseAlarm } from './noFalseAlarm.ts';
import { noEndlessRegranting } from './notCirculating.ts';
import { unacceptedGrantsBounded } from './notDrained.ts';
import { noFencedAllocation } from './notFenced.ts';
import { noStarvedNode } from './notStarved.ts';
import { offlineBlocksExpire, offlineBlocksRetained, offlineBlocksServed } from './offline.ts';
import { offlineServedWithPeers } from './offlineWithPeers.ts';
import { oneOwnerPerBlock } from './ownerCounts.ts';
import { onlyPinsOpened, pinsRespected } from './pins.ts';
import { noExcludedAllocation, withinRanges } from './poolRules.ts';
import { idleTrafficBounded, noWriteStorm } from './quiet.ts';
import { freeRangeWithinReach } from './rangeInReach.ts';
import { rangeListsConverge, rangesDisjoint, rangesInherited, rangesKept } from './ranges.ts';
import { deadSpaceReclaimed } from './reclaimed.ts';
import { requestServed } from './requestServed.ts';
import { risingVersions } from './risingVersions.ts';
import { spaceRequestsServed } from './served.ts';
import { stopsAfterRemoval } from './stopsAfterRemoval.ts';
import { unconfirmedDiskChecker } from './unconfirmedDisk.ts';
import { unionLaws } from './unionLaws.ts';
import { movedToZone, withinZone } from './zones.ts';

function rangeSafetyCheckers(): readonly Checker[] {
  return [rangesDisjoint(), rangesKept(), rangesInherited()];
}

/** One checker for each invariant. */
export function allCheckers(): readonly Checker[] {
  return [
    liveOnce(),
    stopsAfterRemoval(),
    unconfirmedDiskChecker(),
    risingVersions(),
    oneOwnerPerBlock(),
    grantedByOwner(),
    liveInOpenBlocks(),
    safeHandover(),
    vmKeepsAddress(),
    offlineBlocksRetained(),
    offlineBlocksExpire(),
    pinsRespected(),
    onlyPinsOpened(),
    ...rangeSafetyCheckers(),
    hostRangesKept(),
    noNeedlessRange(),
    allocationsSurvive(),
    unionLaws(),
    sameViews(),
    checkpointPreservesState(),
    removalsArePermanent(),
    noCheckpointFork(),
    noForgedCheckpoint(),
    noExcludedAllocation(),
    withinRanges(),
    withinZone(),
    noFencedAllocation(),
    poolGrowthChecker(),
    durableKept(),
    noFalseAlarm(),
    convergence(),
    spaceRequestsServed(),
    noStarvedNode(),
    unacceptedGrantsBounded(),
    noEndlessRegranting(),
    requestServed(),
    offlineBlocksServed(),
    offlineServedWithPeers(),
    stickyNameChecker(),
    deadSpaceReclaimed(),
    movedToZone(),
    spaceCoalesced(),
    boundedStorage(),
    idleTrafficBounded(),
    noWriteStorm(),
    deadGuardiansReplaced(),
    rangeListsConverge(),
    freeRangeWithinReach(),
  ];
}
