/**
 * Owns: true ownership, which members still count, the losses that guardians survive, and the documented limits.
 * May call: contract.
 * Tells by: the world's `News`: a register changed, or is no longer linearizable.
 * Never: trust a node's belief about ownership: only stored state counts.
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
