/**
 * Address selection: the next address in a block, reserved addresses, and the shape of a result.
 * @module
 */

export { countAllocatable } from './allocatable.ts';
export { autoAllocatableSpans, rangeWarnings, usableBlocks, withheldSpans } from './automatic.ts';
export {
  candidates,
  defaultRestMs,
  excludedNear,
  isCandidate,
  isResting,
  lapSize,
  maxFullyProbedSize,
  reservedReason,
  searchOrder,
  usableCount,
} from './candidates.ts';
export { addAddressesAdvice, extendPoolAdvice } from './fullPoolAdvice.ts';
export {
  checkRequested,
  explainReserved,
  parseExcluded,
  parseRequested,
  type RequestRefusal,
} from './requested.ts';
export { blockOf, bookPool, gatewayOf, ipEntry } from './subnet.ts';
export type { BookPool, ReservedReason } from './types.ts';
