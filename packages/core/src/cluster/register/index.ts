/**
 * Owns: this node's own register: reading it at startup, choosing its guardians, and adopting other members' writes.
 * It also stops clones, and has peers confirm a copied state directory.
 * May call: blocks, guarding, members, proposing, replication, writes.
 * Notifies: other modules, with the internal event `guardians`.
 * Never: overwrite a value that it has not read.
 */

export {
  clearOtherStarts,
  disownedStarts,
  disownOtherStarts,
  dropFirstStart,
  hasRecentCloneReport,
  passesCloneCheck,
} from './clones.ts';
export {
  awaitedByCopy,
  confirmCopy,
  isUnconfirmedCopy,
  recordCopyHello,
  rewriteIfRequested,
  withholdsVote,
} from './copied.ts';
export {
  minGuardedMembers,
  pickOverloadedGuardian,
  planReplacement,
  planSubstitution,
} from './guardianChoice.ts';
export {
  ensureGuardians,
  isGuardianReviewDue,
  markGuardiansStale,
  onMemberReconnected,
} from './guardians.ts';
export { onHeartbeatReply, sendHeartbeatIfDue, sendLastHeartbeat } from './heartbeat.ts';
export {
  confirmIfOnlyMember,
  hasConfirmedQuorum,
  isIsolated,
  onIsolated,
  onSuspended,
  recoverFromIsolation,
} from './isolated.ts';
export { nonVotersIn } from './nonVoting.ts';
export {
  closeOwnRegister,
  mayWriteRegister,
  onOwnAnswer,
  onRegisterStored,
  onRegisterStoreFailed,
  openInitialAcceptor,
  openUnknownCommits,
  proposeChanges,
  proposeToSelf,
  readOwnRegister,
  retryOwnProposal,
  seedGuardians,
  takeDecided,
} from './own.ts';
export { type Guardians, guardiansOf, hasOwnQuorum, storesRegisterAlone } from './quorum.ts';
export { hasLostQuorum, resumeRestoredRegister, signLostQuorum } from './restored.ts';
export { checkLogForRollback, checkRecordsForRollback } from './rollback.ts';
export {
  awaitsConfirmation,
  boot,
  bootWhenReady,
  checkHelloCounters,
  confirmIfOthersDeleted,
  isConfirmed,
  onRegisterProof,
  requireConfirmation,
  rereadIfReclaimed,
  start,
  waiveConfirmation,
} from './start.ts';
export { isOnlyMachineChanged, needsOperator } from './unconfirmed.ts';
export { guardiansWaitMs, lacksGuardians, mayAcceptSpace, missingGuardians } from './unguarded.ts';
