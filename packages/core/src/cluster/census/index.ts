/**
 * Owns: force-forgets: who must answer a census, this node's answer, and what the heir takes.
 * May call: blocks, guarding, members, recovery, register, replication, writes.
 * Notifies: the agent, with the event `forgotten`.
 * Never: take anything before every remaining member has answered.
 */

export {
  canBeForgotten,
  censusProblem,
  hasSpaceNeedingCensus,
  isCensusRunning,
  seemsToHaveQuorum,
} from './conditions.ts';
export { stopIfForceForgotten } from './forceForgotten.ts';
export {
  advanceCensus,
  censusWakeMs,
  onCensusAnswer,
  onForceForget,
  reclaimLeftoverSpace,
  recordOwnAnswer,
} from './heir.ts';
export { onRelayedGrant, relayGrants } from './lostRecords.ts';
export { answerCensusIfReady, onCensus } from './participant.ts';
