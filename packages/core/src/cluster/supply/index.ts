/**
 * Owns: how much spare space this node keeps, the search for a waiting container's address, and its offline blocks
 * with their pins.
 * May call: blocks, exchange, members, register, replication, writes.
 * Emits: the effect `persistOffline`.
 * Never: request space that its reserve can supply.
 */

export { usageEveryMs } from './allocationRate.ts';
export { hasUsableAddress, isOpeningBlock, pickUsableBlock } from './blockRequests.ts';
export {
  findChoosableBlock,
  onOfflineBlocksChosen,
  unchoosableBlocks,
  usableChosenBlocks,
} from './chosen.ts';
export { maxAutoOfflineBlocks, wantedOfflineBlockCount } from './offlineCount.ts';
export {
  initOfflineState,
  onOfflineRecordStored,
  updateOfflineRecord,
} from './offlineRecord.ts';
export {
  isServingOffline,
  lacksPeersToConfirm,
  offlineBlocksOf,
  offlineValidity,
  pinnedBlocksOf,
  updateOfflineUse,
} from './offlineUse.ts';
export {
  advancePinning,
  confirmedStatement,
  membersBlockingPins,
  onPinPollRequest,
  onPinsStored,
  pinsWakeMs,
  pollPinsSoon,
  publishDoubt,
  repeatPinPoll,
} from './pinning.ts';
export { hasFewFreeAddresses } from './plan.ts';
export { updateSmallPools } from './smallPools.ts';
export { acquireBlock, isBarredByNamedRanges, isTooFragmented } from './specificBlocks.ts';
export {
  hasOnlyStickyLeft,
  isOfferPending,
  onOfferRefused,
  onSurveyAnswer,
  searchesWakeMs,
} from './survey.ts';
export {
  dropPoolSupply,
  ensureSupply,
  onBlockPublished,
  onBlockUsage,
  onBlockWanted,
  onBlockWiped,
  onWithdrawnFromRunDir,
  takesAnyBlock,
  withdrawIdleBlocks,
} from './watermarks.ts';
export { shedOutOfZoneSpace } from './zones.ts';
