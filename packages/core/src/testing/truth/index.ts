/**
 * Owns: what members own in truth, which members still count, what guardians survive, and which limits are documented.
 * May call: contract.
 * Tells by: the world's `News`: a register changed, or is not one any more.
 * Never: take a node's word for what is owned: what is stored counts.
 */
export { changedHoldings, isCounterDropped, newEntries } from './changes.ts';
export { grantsToRetired, SimGivenUp } from './givenUp.ts';
export {
  followsUntold,
  givesWhatIsThere,
  hasNoGuardians,
  hasNoQuorum,
  hasShutOut,
  hearsTooFew,
  isBehindDoubleGrant,
  isKeptByLeavers,
} from './limits.ts';
export { OldAllocator, type OldMachine } from './oldAllocator.ts';
export { SimRegisters } from './registers.ts';
export {
  isFenced,
  isLost,
  isNamedInCensus,
  isOff,
  isRemoved,
  isRetiredIn,
  isSealed,
  isStopped,
  isWrittenOff,
  wasGivenUp,
} from './standing.ts';
export { allowCopy, allowGoBack, allowGoBackAgain, canLose } from './survival.ts';
