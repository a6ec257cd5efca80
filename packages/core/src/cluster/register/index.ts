/**
 * Owns: this node's own register: reading it at startup, choosing its guardians, and adopting other members' writes.
 * It also stops clones, and has peers confirm a copied state directory.
 * May call: blocks, guarding, members, proposing, replication, writes.
 * Notifies: other modules, with the internal event `guardians`.
 * Never: overwrite a value that it has not read.
 */

export { nonVotersIn } from './abstaining.ts';
export {
  disownedOf,
  disownRivals,
  dropFirstStart,
  dropPastRivals,
  hasRival,
  passesCloneCheck,
} from './clones.ts';
export {
  awaitedByCopy,
  confirmCopy,
  isUnconfirmedCopy,
  learnCopied,
  rewriteDue,
  withholdsVote,
} from './copied.ts';
export { checkRecordsForRollback, learnPublished } from './doubts.ts';
export { isStuck, ownStuck, resumeRestoredRegister } from './givenBack.ts';
export {
  ensureGuardians,
  isGuardianReviewDue,
  memberBack,
  membersChanged,
} from './guardians.ts';
export { beatWhenDue, lastHeartbeat, onHeartbeatReply } from './heartbeat.ts';
export { canTake, type Guardians, guardiansOf, storesRegisterAlone } from './inReach.ts';
export {
  doubtDue,
  hasConfirmedQuorum,
  isIsolated,
  isolationDue,
  onIsolated,
  stoodStill,
} from './isolated.ts';
export {
  endOwn,
  mayWriteOwn,
  notStored,
  onOwnAnswer,
  openInitialAcceptor,
  openUnknown,
  ownDue,
  proposeOwn,
  proposeToSelf,
  readOwn,
  seedAll,
  stored,
  takeDecided,
} from './own.ts';
export {
  awaitsConfirmation,
  boot,
  bootWhenReady,
  confirmIfOthersDeleted,
  isConfirmed,
  learnCounters,
  learnProof,
  learnReclaims,
  requireConfirmation,
  start,
  trustAlone,
} from './start.ts';
export { isOnlyMoved, needsOperator } from './unconfirmed.ts';
export { guardiansWaitMs, lacksGuardians, mayAccept, missingGuardians } from './unguarded.ts';
export { guardedFrom, relieve, replacement, substitution } from './wanted.ts';
