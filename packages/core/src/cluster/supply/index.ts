/**
 * Owns: how much spare space this node keeps, and its offline blocks.
 * May call: blocks, exchange, register, writes.
 * Tells by: the effect `persistOffline`.
 * Never: ask for what is at hand.
 */
export {
  maxOfflineBlocks,
  offlineMarksDue,
  onOfflineStored,
  startOffline,
} from './offlineMarks.ts';
export { isServingOffline, offlineBlocksOf, offlineTerm, offlineUseDue } from './offlineUse.ts';
export { usageEveryMs } from './pace.ts';
export { isCrumbled } from './sought.ts';
export {
  ensureAll,
  onPublished,
  onUsage,
  onWanted,
  onWiped,
  onWithdrawn,
  withdrawDue,
} from './watermarks.ts';
