/**
 * Owns: how much spare space this node keeps, the search for a waiting container's address, and its offline blocks
 * with their pins.
 * May call: blocks, exchange, members, register, replication, writes.
 * Emits: the effect `persistOffline`.
 * Never: request space that its reserve can supply.
 */
export { eligibleBlock, ineligibleBlocks, onBlocksChosen, usableChosenBlocks } from './chosen.ts';
export { offlineCount } from './offlineCount.ts';
export {
  onOfflineStored,
  startOffline,
  updateOfflineRecord,
} from './offlineMarks.ts';
export {
  isCutOff,
  isServingOffline,
  offlineBlocksOf,
  offlineValidity,
  pinnedBlocksOf,
  updateOfflineUse,
} from './offlineUse.ts';
export { usageEveryMs } from './pace.ts';
export {
  advancePinning,
  membersBlockingPins,
  onPins,
  onPinsStored,
  pinsWakeMs,
  pollPinsSoon,
} from './pinning.ts';
export {
  hasOnlyStickyLeft,
  isOfferPending,
  onOfferRefused,
  onSurveyAnswer,
  searchesWakeMs,
} from './search.ts';
export { updateSmallPools } from './small.ts';
export { acquireBlock, isTooFragmented } from './sought.ts';
export {
  ensureSupply,
  onBlockWanted,
  onPublished,
  onUsage,
  onWiped,
  onWithdrawn,
  withdrawIdleBlocks,
} from './watermarks.ts';
export { isCommitting } from './wishes.ts';
export { shedOutOfZoneSpace } from './zones.ts';
