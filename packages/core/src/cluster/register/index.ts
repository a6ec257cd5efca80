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
  awaitsHellos,
  confirmCopiedStateDirectory,
  isUnconfirmedCopy,
  lacksVoucher,
  markCopyVouchedFor,
  membersAwaitedToConfirmCopy,
  recordHelloForCopyCheck,
  rewriteRegisterIfRequested,
  withholdsVote,
} from './copied.ts';
export {
  minMembersForGuardians,
  pickOverloadedGuardian,
  planGuardianReplacement,
  planGuardianSubstitution,
} from './guardianChoice.ts';
export {
  awaitsMoreGuardians,
  ensureGuardians,
  isGuardianReviewDue,
  markGuardiansStale,
  onMemberDisconnected,
  onMemberReconnected,
  onStandDown,
  repeatFirstRead,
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
export { hasLeavingRangeGuardian } from './lostGuardians.ts';
export { standDown } from './newcomers.ts';
export { nonVotersIn } from './nonVoting.ts';
export {
  closeOwnRegister,
  isEnlistDelayingWrites,
  mayWriteRegister,
  onOwnRegisterAnswer,
  onRegisterStored,
  onRegisterStoreFailed,
  openInitialAcceptor,
  openRediscoveredBlocks,
  proposeChanges,
  proposeToSelf,
  readOwnRegister,
  retryOwnProposal,
  seedGuardians,
  takeDecidedWrites,
} from './own.ts';
export { guardiansOf, hasOwnQuorum, storesRegisterAlone } from './quorum.ts';
export { hasLostQuorum, resumeRestoredRegister, signLostQuorumStatement } from './restored.ts';
export { checkLogForRollback, checkRecordsForRollback } from './rollback.ts';
export {
  awaitsConfirmation,
  boot,
  bootWhenReady,
  checkHelloCounters,
  confirmIfOthersDeleted,
  isStartConfirmed,
  onRegisterProof,
  requireConfirmation,
  rereadIfReclaimed,
  start,
  waiveConfirmation,
} from './start.ts';
export { isQuarantinedForMachineId, needsOperator } from './unconfirmed.ts';
export { guardiansWaitMs, lacksGuardians, mayAcceptSpace, missingGuardians } from './unguarded.ts';
