/**
 * Owns: this node's blocks in the run directory, their hold-downs, and the effects of disputes and their resolutions.
 * May call: writes.
 * Never: open a block without the proof of a durable write, unless it is an offline block.
 */

export {
  beginCooldown,
  cooldownsDue,
  cooldownsWakeMs,
  onCooldowns,
  passOnCooldowns,
  remindOfCooldowns,
} from './cooldowns.ts';
export { closeContradicted, watchDisputes } from './disputes.ts';
export {
  hasDurable,
  hasEnded,
  isVacating,
  isWritingDurable,
  knowsDurable,
  onDurable,
} from './durable.ts';
export { allowedFor, estateFor } from './estateFor.ts';
export { onWithheld, recount } from './excluded.ts';
export { heldDue } from './held.ts';
export { hasBlocks, learnSeal, letGo, letGoAtStart, noteFound } from './letGo.ts';
export { isMovable, isStatic, stayingOffline } from './movable.ts';
export {
  freeCommitted,
  hasOpen,
  lateAtMs,
  openAgain,
  openAll,
  openBlock,
  openingDue,
  openMissing,
  openUnconfirmed,
} from './open.ts';
export { departedPins, pinsOfOthers, waiversDue } from './pinned.ts';
export { noteRequestedInHoldDown, wantedForProbe } from './probeOrder.ts';
export { endWiped, quarantine } from './quarantine.ts';
export { isStaleAnswer } from './requests.ts';
export {
  endExpiredHoldDowns,
  holdDownLeftMs,
  isHeldForPin,
  isHoldDownExtended,
  minHoldDownMs,
  onProbed,
  overdueHoldDowns,
  postpone,
  startHoldDowns,
  valueChanged,
} from './rests.ts';
export { applyResolutions } from './rulings.ts';
export { borrow, keepBorrowed, lend, reopenShared, withdrawHandoverBlock } from './shared.ts';
export {
  closeAllBlocks,
  closeBlock,
  isClosable,
  isClosableOnRequest,
  isHeld,
  isServing,
  withdrawIfEmpty,
  withdrawLongestEmpty,
  yieldStickyBlock,
} from './shut.ts';
export { closeUnlisted } from './unlisted.ts';
export { capacityOf, sharesIn, sizeIn, usableShares } from './usable.ts';
export { noteOpened, noteReleased, noteUse, noteWiped, noteWithdrawn } from './usage.ts';
