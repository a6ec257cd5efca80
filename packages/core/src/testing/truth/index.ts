/**
 * Owns: the facts that checkers judge by: who really owns what, whether a member is off, forgotten or retired, which
 * failures a register must survive, and which outcomes the documented limits of the guarantee excuse.
 * May call: contract.
 * Notifies: the simulation, through the callbacks of `News`, when a register changes or is no longer linearizable.
 * Never: trust a node's belief about ownership: only stored state counts.
 */
export { changedHoldings, isCounterDropped, newEntries, removedPools } from './changes.ts';
export { grantsToRetired, SimGivenUp } from './forceForgotten.ts';
export {
  excusesDoubleGrant,
  followsUntold,
  givesWhatIsThere,
  hasNoGuardians,
  hasNoQuorum,
  hasShutOut,
  hasVoidAdmission,
  isBehindDoubleGrant,
  isKeptByLeavers,
  isMisledByFastClock,
  isQuorumLost,
  recordExcuse,
} from './limits.ts';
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
} from './memberStatus.ts';
export { OldAllocator, type OldMachine } from './oldAllocator.ts';
export { SimRegisters } from './registers.ts';
export { allowCopy, allowGoBack, allowGoBackAgain, canLose } from './survival.ts';
