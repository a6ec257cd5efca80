/**
 * Owns: running a proposer for any register, with its timeouts and retries.
 * May call: guarding, members.
 * Returns: the proposer's outcome, to the calling module.
 * Never: know what the change is for.
 */
export {
  applyAnswer,
  beginGoal,
  checkTimeout,
  createProposingState,
  fetchPreviousSeed,
  type GoalOutcome,
  hasNewerGuardians,
  initialCell,
  isBusy,
  repeatRequest,
  shortenBackoff,
  switchGuardians,
  switchToLatestGuardians,
} from './proposing.ts';
