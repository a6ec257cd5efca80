/** All checkers, fresh for one run. */

import type { Checker } from '../contract/index.ts';
import { afterTheEnd } from './afterTheEnd.ts';
import { servedBesidePeers } from './besidePeers.ts';
import { bounded } from './bounded.ts';
import { checkpointKeeps, endedStayEnded, notDeceived, oneCheckpoint } from './checkpointsSafe.ts';
import { coalesced } from './coalesced.ts';
import { convergence, sameViews } from './convergence.ts';
import { durableKept } from './durableKept.ts';
import { grantedByOwner } from './givenByOwner.ts';
import { grownSafely } from './grownSafely.ts';
import { guarded } from './guarded.ts';
import { guestAddress } from './guestAddress.ts';
import { handedOver } from './handedOver.ts';
import { allocationsSurvive } from './keptAnswers.ts';
import { liveCommitted } from './liveCommitted.ts';
import { liveOnce } from './liveOnce.ts';
import { namesKnown } from './namesKnown.ts';
import { noFalseAlarm } from './noFalseAlarm.ts';
import { notCirculating } from './notCirculating.ts';
import { notDrained } from './notDrained.ts';
import { notFenced } from './notFenced.ts';
import { notStarved } from './notStarved.ts';
import { offlineBlocksRetained, offlineBounded, offlineServed } from './offline.ts';
import { ownedOnce } from './ownerCounts.ts';
import { onlyPinsOpened, pinsRespected } from './pins.ts';
import { notExcluded, withinRanges } from './poolRules.ts';
import { noStorm, quiet } from './quiet.ts';
import { reclaimed } from './reclaimed.ts';
import { requestServed } from './requestServed.ts';
import { risingVersions } from './risingVersions.ts';
import { served } from './served.ts';
import { unconfirmedDisk } from './unconfirmedDisk.ts';
import { unionLaws } from './unionLaws.ts';
import { movedToZone, withinZone } from './zones.ts';

/** One checker for each invariant. */
export function allCheckers(): readonly Checker[] {
  return [
    liveOnce(),
    afterTheEnd(),
    unconfirmedDisk(),
    risingVersions(),
    ownedOnce(),
    grantedByOwner(),
    liveCommitted(),
    handedOver(),
    guestAddress(),
    offlineBlocksRetained(),
    offlineBounded(),
    pinsRespected(),
    onlyPinsOpened(),
    allocationsSurvive(),
    unionLaws(),
    sameViews(),
    checkpointKeeps(),
    endedStayEnded(),
    oneCheckpoint(),
    notDeceived(),
    notExcluded(),
    withinRanges(),
    withinZone(),
    notFenced(),
    grownSafely(),
    durableKept(),
    noFalseAlarm(),
    convergence(),
    served(),
    notStarved(),
    notDrained(),
    notCirculating(),
    requestServed(),
    offlineServed(),
    servedBesidePeers(),
    namesKnown(),
    reclaimed(),
    movedToZone(),
    coalesced(),
    bounded(),
    quiet(),
    noStorm(),
    guarded(),
  ];
}
