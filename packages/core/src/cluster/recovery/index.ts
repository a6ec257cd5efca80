/**
 * Owns: the remaining work on the registers of silent and departed members.
 * May call: exchange, guarding, members, proposing, register, replication, writes.
 * Notifies: the agent, with the event `forgotten`.
 * Never: take space without a decision of its owner's guardians.
 */

export { ensureInReplica } from './acceptTransfers.ts';
export { onBlockReclaimRequest, reclaimBlockFor } from './blockReclaim.ts';
export { dropRecovery, dropRetiredMembersState, knownGuardians, maxBackoffMs } from './cases.ts';
export {
  checkGuardedRegisters,
  onCollectNotice,
  onForget,
  settleGrantsWhileLeaving,
  signForgetOrder,
  withOwnGuardiansVotes,
} from './checkGuarded.ts';
export {
  awaitedConfirmations,
  formerOwnersOfHoldDowns,
  publishForgetConfirmations,
  recordForgetConfirmation,
} from './confirmations.ts';
export { recoverDuringDrain } from './duringDrain.ts';
export { handOverGuardedRegisters } from './duringLeave.ts';
export {
  type ForgetRefusal,
  forgetProblem,
  forgetRefusal,
  guardiansInContact,
} from './forgetProblems.ts';
export { onForwardedResult, sendForwardedRequests } from './forwardedRequests.ts';
export { advanceRecoveries, onRecoveryAnswer } from './rounds.ts';
export { emitForgotten, onForwardedRequest, resetFailedForgets } from './serving.ts';
export { publishedTakeBacks } from './settleGrants.ts';
export { publishOwnRecords } from './unpublished.ts';
