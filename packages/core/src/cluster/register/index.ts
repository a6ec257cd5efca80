/**
 * Owns: this node's own register: its start, its guardians, what others put there.
 * May call: blocks, guarding, members, proposing, replication, writes.
 * Tells by: the happening `guardians`.
 * Never: write over what it has not read.
 */

export { abstainingOf } from './abstaining.ts';
export { learnGiven, learnPublished } from './doubts.ts';
export { isStuck, ownStuck, takeBackGiven } from './givenBack.ts';
export {
  ensureGuardians,
  isLookDue,
  mayAccept,
  memberBack,
  membersChanged,
  missingGuardians,
} from './guardians.ts';
export { beatWhenDue, lastHeartbeat, onHeartbeatReply } from './heartbeat.ts';
export { canTake, type Guardians, guardiansOf, isKeptAlone } from './inReach.ts';
export { hasConfirmedQuorum, isIsolated, isolationDue, onIsolated } from './isolated.ts';
export { endOwn } from './overruled.ts';
export { mayWriteOwn, onOwnAnswer, openBorn, ownDue, proposeOwn, readOwn, seedAll } from './own.ts';
export { relieve } from './relieve.ts';
export { replacement, substitution } from './replacement.ts';
export {
  awaitsConfirmation,
  boot,
  bootWhenReady,
  isConfirmed,
  learnCounters,
  learnProof,
  learnReclaims,
  requireConfirmation,
  start,
  trustAlone,
} from './start.ts';
export { doubtDue, stoodStill } from './stoodStill.ts';
export { notStored, openUnknown, proposeToSelf, stored, takeDecided } from './storing.ts';
export { guardedFrom } from './wanted.ts';
