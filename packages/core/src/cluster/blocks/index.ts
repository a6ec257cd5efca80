/**
 * Owns: this node's blocks in the run directory, their rests, what a dispute closes, and what a ruling opens or takes.
 * May call: writes.
 * Tells by: nothing.
 * Never: open a block without the proof of a durable write, or its offline mark.
 */
export { heldDue } from './commitHeld.ts';
export { closeContradicted } from './contradicted.ts';
export { watchDisputes } from './disputes.ts';
export { allowedFor, estateFor } from './estateFor.ts';
export { onWithheld, recount } from './excluded.ts';
export { isHeld } from './held.ts';
export { yieldKept } from './kept.ts';
export { hasBlocks, learnSeal, letGo, letGoAtStart, noteFound } from './letGo.ts';
export {
  freeCommitted,
  hasOpen,
  openAgain,
  openAll,
  openBlock,
  openingDue,
  openingMs,
  openMissing,
  openUnconfirmed,
} from './open.ts';
export { onProbed, overdueHoldDowns } from './probed.ts';
export { endWiped, quarantine } from './quarantine.ts';
export {
  holdDownLeftMs,
  isHoldDownExtended,
  leastRestMs,
  postpone,
  restsDue,
  startHoldDowns,
  valueChanged,
} from './rests.ts';
export { rulingsDue } from './rulings.ts';
export { borrow, giveBack, keepBorrowed, lend, reopenShared } from './shared.ts';
export { isClosable, isServing, shut, shutAll, shutEmptiest, shutEmpty } from './shut.ts';
export { capacityOf, sharesIn, sizeIn, usableShares } from './usable.ts';
export { noteOpened, noteReleased, noteUse, noteWiped, noteWithdrawn } from './usage.ts';
