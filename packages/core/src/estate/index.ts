/**
 * What one member owns, and every change that can happen to it.
 * @module
 */

export { isShut } from './census.ts';
export { applyChange } from './change.ts';
export type {
  Change,
  DurableBinding,
  DurableChange,
} from './changes.ts';
export { coalesceBodies } from './coalesce.ts';
export {
  applyDurableChange,
  bindingsOf,
  durableAddressCount,
  durableKey,
  escapeName,
  estateWeight,
  isReleaseConfirmed,
  maxDurableAddresses,
  maxEstateWeightForNames,
  nameHashOf,
  namesOf,
} from './durable.ts';
export { acknowledgedCounter, firstEstate } from './estate.ts';
export { floorFor, isBelowFloor, lastGeneration, stamp } from './floor.ts';
export {
  containing,
  heldPrefixes,
  normalise,
  ofUse,
  overlapping,
  reserveBlocks,
  without,
} from './holdings.ts';
export { isTradedOut, mayTrade, mostTraded } from './partnerLimit.ts';
export {
  grantBody,
  pickCommit,
  pickGrant,
  pickOutside,
  reservedBlock,
  wholeReserve,
} from './pick.ts';
export { reclaimBodies } from './recovery.ts';
export type { Estate, Guardian, GuardianSet, Holding, OutboxEntry, Stamped, Use } from './types.ts';
