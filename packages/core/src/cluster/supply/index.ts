/**
 * Owns: how much spare space this node keeps, the search for a waiting container's address, and its offline blocks
 * with their pins.
 * May call: blocks, exchange, members, register, replication, writes.
 * Emits: the effect `persistOffline`.
 * Never: request space that its reserve can supply.
 */

export { usageEveryMs } from './allocationRate.ts';
export { isCommitting } from './blockRequests.ts';
export { eligibleBlock, ineligibleBlocks, onBlocksChosen, usableChosenBlocks } from './chosen.ts';
export { offlineCount } from './offlineCount.ts';
export {
  onOfflineStored,
  startOffline,
  updateOfflineRecord,
} from './offlineRecord.ts';
export {
  isCutOff,
  isServingOffline,
  offlineBlocksOf,
  offlineValidity,
  pinnedBlocksOf,
  updateOfflineUse,
} from './offlineUse.ts';
export {
  advancePinning,
  membersBlockingPins,
  onPins,
  onPinsStored,
  pinsWakeMs,
  pollPinsSoon,
} from './pinning.ts';
export { updateSmallPools } from './smallPools.ts';
export { acquireBlock, isTooFragmented } from './specificBlocks.ts';
export {
  hasOnlyStickyLeft,
  isOfferPending,
  onOfferRefused,
  onSurveyAnswer,
  searchesWakeMs,
} from './survey.ts';
export {
  ensureSupply,
  onBlockWanted,
  onPublished,
  onUsage,
  onWiped,
  onWithdrawn,
  withdrawIdleBlocks,
} from './watermarks.ts';
export { shedOutOfZoneSpace } from './zones.ts';
