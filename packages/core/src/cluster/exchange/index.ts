/**
 * Owns: requesting, granting and accepting space.
 * May call: blocks, guarding, members, register, replication, writes.
 * Never: open a block.
 */
export { deferIfUnable, endDeferral, whyNotAccepting } from './ability.ts';
export { addWanted } from './addPool.ts';
export {
  endPause,
  forgetAnswers,
  onDonorDisconnected,
  onRefusal,
  postponeRefill,
  requestSpace,
  resetPause,
  roundSucceeded,
  roundsDue,
} from './asker.ts';
export { isBatched, joinGrants, minBatchSize, postponedUntilMs } from './batches.ts';
export { requestSpecificBlock } from './certain.ts';
export { coalesceDue, mayCoalesce, pruneDue } from './compaction.ts';
export {
  grantEarmarkedBlock,
  isQuotaWaived,
  onRequest,
  refuseGrant,
  refuseRequest,
  whyNoHandOut,
  whyNotReady,
} from './donor.ts';
export { fitted, hasCapacityFor, validBindings } from './durable.ts';
export { isPremature, lowerTooOld, ownStamp, refuseTooOld } from './generations.ts';
export { mayResend, onAck, resendDue, resendNow, resendTo, sendGrant } from './outbox.ts';
export { dropPastPartners } from './partners.ts';
export { graceMs, isOutOfReserve } from './scarce.ts';
export { isStalled } from './stalled.ts';
export { blocksFor, bounded, buildSurveyAnswer, onSurvey } from './stock.ts';
export { acknowledge, dropPassedOn, isTakeable, onGrant, retryWaiting } from './taker.ts';
