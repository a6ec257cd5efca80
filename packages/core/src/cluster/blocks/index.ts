/**
 * Owns: this node's blocks in the run directory, their hold-downs, and the effects of disputes and their resolutions.
 * May call: writes.
 * Never: open a block without the proof of a durable write, unless it is an offline block.
 */

export {
  announcedRanges,
  isRangeGateway,
  maxListedRanges,
  mayOmitRanges,
  withoutRangeGateways,
  withRangeGateways,
} from './announcedRanges.ts';
export {
  blocksWithRoom,
  closeAllBlocks,
  closeBlock,
  isClosable,
  isClosableOnRequest,
  isHeld,
  isServingAddresses,
  withdrawIfEmpty,
  withdrawLongestEmptyBlock,
  yieldStickyBlock,
} from './close.ts';
export {
  beginCooldown,
  cooldownsWakeMs,
  expireCooldowns,
  onCooldowns,
  resendCooldowns,
  sendGrantCooldowns,
} from './cooldowns.ts';
export { checkDisputes, closeContradictedBlocks } from './disputes.ts';
export {
  hasDurableAddress,
  hasSelfDeparted,
  isWithdrawingForLeave,
  isWritingDurable,
  mayChangeDurable,
  onDurableChanges,
} from './durable.ts';
export { onWithheldAddresses, recountUsableAddresses } from './excluded.ts';
export {
  addHandoverBlock,
  closeForHandover,
  keepHandoverBlock,
  reopenAfterHandover,
  withdrawHandoverBlock,
} from './handover.ts';
export { commitHeldBlocks } from './held.ts';
export {
  endExpiredHoldDowns,
  extendHoldDowns,
  holdDownLeftMs,
  isHoldDownExtended,
  isPinnedInHoldDown,
  minHoldDownMs,
  onHoldDownProbed,
  overdueHoldDowns,
  startHoldDowns,
  updateHoldDownTimers,
} from './holdDowns.ts';
export { isMovableOfflineBlock, isStaticBlock, retainedOfflineBlocks } from './movable.ts';
export {
  countFreeAddresses,
  hasOpenOrOpeningBlock,
  markLateBlocks,
  openAllBlocks,
  openBlock,
  openDeadlineMs,
  openMissingBlocks,
  openOfflineBlockEarly,
  reopenWithdrawnBlock,
} from './open.ts';
export {
  applyHoldDownWaivers,
  createPinCheck,
  departedPins,
  holdsPinnedBlock,
  pinsOfOthers,
} from './pinned.ts';
export { noteRequestedInHoldDown, prefixesToProbeFirst } from './probeOrder.ts';
export { clearWipedAlarm, quarantine } from './quarantine.ts';
export {
  closedRangesOf,
  isRangeInUse,
  isUnnamedRange,
  keepsRanges,
  missingRanges,
  namedRangesOf,
  openRangesOf,
  ownRanges,
  rangesIn,
  takesRanges,
} from './ranges.ts';
export { reopenClosedRanges, reopenWithdrawnRange } from './reopenRanges.ts';
export { isStaleAnswer } from './requests.ts';
export { applyResolutions } from './resolutions.ts';
export { seemsToHaveSpare, spareSpaceInView } from './spare.ts';
export { closeUnlistedBlocks } from './unlisted.ts';
export {
  closeAllIfSealed,
  closeUnownedAtStart,
  closeUnownedBlocks,
  hasBlocks,
  recordFoundBlocks,
} from './unowned.ts';
export { capacityOf, overlapSize, sharesWithin, usableShares } from './usable.ts';
export { allowedEstate, usableEstate } from './usableEstate.ts';
export {
  recordBlockOpened,
  recordBlockReleased,
  recordBlockWiped,
  recordBlockWithdrawn,
  recordUsage,
} from './usage.ts';
