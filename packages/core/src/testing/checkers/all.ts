/** All checkers, fresh for one run. */
import type { Checker } from '../contract/index.ts';
import { afterTheEnd } from './afterTheEnd.ts';
import { bounded } from './bounded.ts';
import { checkpointKeeps, endedStayEnded, oneCheckpoint } from './checkpointsSafe.ts';
import { coalesced } from './coalesced.ts';
import { convergence } from './convergence.ts';
import { givenByOwner } from './givenByOwner.ts';
import { grownSafely } from './grownSafely.ts';
import { guarded } from './guarded.ts';
import { handedOver } from './handedOver.ts';
import { keptAnswers } from './keptAnswers.ts';
import { liveCommitted } from './liveCommitted.ts';
import { liveOnce } from './liveOnce.ts';
import { namesKnown } from './namesKnown.ts';
import { noFalseAlarm } from './noFalseAlarm.ts';
import { noStorm } from './noStorm.ts';
import { notDeceived } from './notDeceived.ts';
import { notExcluded } from './notExcluded.ts';
import { notFenced } from './notFenced.ts';
import { notStarved } from './notStarved.ts';
import { offlineBounded, offlineKept } from './offlineSafe.ts';
import { offlineServed } from './offlineServed.ts';
import { ownedOnce } from './ownedOnce.ts';
import { quiet } from './quiet.ts';
import { reclaimed } from './reclaimed.ts';
import { requestServed } from './requestServed.ts';
import { risingVersions } from './risingVersions.ts';
import { sameViews } from './sameViews.ts';
import { served } from './served.ts';
import { unionLaws } from './unionLaws.ts';
import { withinRanges } from './withinRanges.ts';

/** One checker for each invariant. */
export function allCheckers(): readonly Checker[] {
  return [
    liveOnce(),
    afterTheEnd(),
    risingVersions(),
    ownedOnce(),
    givenByOwner(),
    liveCommitted(),
    handedOver(),
    offlineKept(),
    offlineBounded(),
    keptAnswers(),
    unionLaws(),
    sameViews(),
    checkpointKeeps(),
    endedStayEnded(),
    oneCheckpoint(),
    notDeceived(),
    notExcluded(),
    withinRanges(),
    notFenced(),
    grownSafely(),
    noFalseAlarm(),
    convergence(),
    served(),
    notStarved(),
    requestServed(),
    offlineServed(),
    namesKnown(),
    reclaimed(),
    coalesced(),
    bounded(),
    quiet(),
    noStorm(),
    guarded(),
  ];
}
