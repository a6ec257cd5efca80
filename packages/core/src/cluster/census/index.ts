/**
 * Owns: members whose registers have no quorum left: who counts, who answers, who inherits.
 * May call: blocks, guarding, members, recovery, register, replication, writes.
 * Tells by: the event `forgotten`.
 * Never: take anything before every living member has answered.
 */
export {
  answerOwn,
  censusDue,
  censusWakeMs,
  onCensusAnswer,
  onGiveUp,
  takeLeftovers,
} from './heir.ts';
export { canBeForgotten, isCensusRunning, isStranded } from './mayTake.ts';
export { overruledDue } from './overruled.ts';
export { countDue, onCensus } from './witness.ts';
