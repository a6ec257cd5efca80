/**
 * Owns: the remaining work on the registers of silent and departed members.
 * May call: exchange, guarding, members, proposing, register, replication, writes.
 * Notifies: the agent, with the event `forgotten`.
 * Never: take space without a decision of its owner's guardians.
 */
export { watchAway } from './away.ts';
export { dropRecovery, dropRetired, guardiansKnown, maxBackoffMs } from './cases.ts';
export { confirmationsDue, heldDownFor, noteConfirmation } from './confirming.ts';
export { publishedTakeBacks } from './endGrants.ts';
export { onForwardedResult, sendForwardedRequests } from './errands.ts';
export { forgetProblem, hearers } from './forgetProblems.ts';
export { handOut, onHandOut } from './handOut.ts';
export { forgetsMayWork, onForwardedRequest, reportEnd } from './serving.ts';
export { ensureInSet } from './takeIn.ts';
export { unpublishedDue } from './unpublished.ts';
export {
  checkGuardedRegisters,
  leavingGrantsDue,
  onCollect,
  onForget,
  withOwnVotes,
} from './watchKept.ts';
export { onRecoveryAnswer, recoveriesDue } from './work.ts';
