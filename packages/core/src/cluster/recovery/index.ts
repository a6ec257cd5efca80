/**
 * Owns: the remaining work on the registers of silent and departed members.
 * May call: exchange, guarding, members, proposing, register, replication, writes.
 * Notifies: the agent, with the event `forgotten`.
 * Never: take space without a decision of its owner's guardians.
 */
export { recoverDuringDrain } from './away.ts';
export { dropRecovery, dropRetired, knownGuardians, maxBackoffMs } from './cases.ts';
export { holdDownFormerOwners, noteConfirmation, publishConfirmations } from './confirming.ts';
export { publishedTakeBacks } from './endGrants.ts';
export { onForwardedResult, sendForwardedRequests } from './errands.ts';
export { forgetProblem, guardiansInContact } from './forgetProblems.ts';
export { onBlockReclaimRequest, reclaimBlockFor } from './handOut.ts';
export { emitForgotten, onForwardedRequest, resetFailedForgets } from './serving.ts';
export { ensureInReplica } from './takeIn.ts';
export { publishOwnRecords } from './unpublished.ts';
export {
  checkGuardedRegisters,
  onCollect,
  onForget,
  settleLeavingGrants,
  withOwnVotes,
} from './watchKept.ts';
export { advanceRecoveries, onRecoveryAnswer } from './work.ts';
