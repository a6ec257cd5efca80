/**
 * Owns: running a proposer for any register, with its timeouts and retries.
 * May call: guarding, members.
 * Returns: the proposer's outcome, to the calling module.
 * Never: know what the change is for.
 */
export {
  answered,
  begin,
  type Ended,
  goBack,
  goTo,
  goToLatest,
  hurry,
  initialCell,
  isBusy,
  openProposing,
  timeoutDue,
  wereReplaced,
} from './proposing.ts';
