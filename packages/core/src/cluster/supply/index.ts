/**
 * Owns: how much spare space this node keeps, the search for a waiting container's address, and its offline blocks
 * with their pins.
 * May call: blocks, exchange, members, register, replication, writes.
 * Emits: the effect `persistOffline`.
 * Never: request space that its reserve can supply.
 */
export { eligibleBlock, ineligibleBlocks, onChosen, usableChosen } from './chosen.ts';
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
  offlineTerm,
  offlineUseDue,
  pinnedBlocksOf,
} from './offlineUse.ts';
export { usageEveryMs } from './pace.ts';
export {
  awaitedByPins,
  onPins,
  onPinsStored,
  pinsDue,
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
export { smallPoolsDue } from './small.ts';
export { isCrumbled, seek } from './sought.ts';
export {
  ensureAll,
  onPublished,
  onUsage,
  onWanted,
  onWiped,
  onWithdrawn,
  withdrawDue,
} from './watermarks.ts';
export { isCommitting } from './wishes.ts';
export { zonesDue } from './zones.ts';
