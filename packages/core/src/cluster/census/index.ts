/**
 * Owns: force-forgets: who must answer a census, this node's answer, and what the heir takes.
 * May call: blocks, guarding, members, recovery, register, replication, writes.
 * Notifies: the agent, with the event `forgotten`.
 * Never: take anything before every remaining member has answered.
 */
export {
  answerOwn,
  censusDue,
  censusWakeMs,
  onCensusAnswer,
  onForceForget,
  takeLeftovers,
} from './heir.ts';
export { onRelayedGrant, relayGrants } from './lostRecords.ts';
export {
  canBeForgotten,
  censusProblem,
  isCensusRunning,
  isStranded,
  seemsToHaveQuorum,
} from './mayTake.ts';
export { overruledDue } from './overruled.ts';
export { countDue, onCensus } from './witness.ts';
