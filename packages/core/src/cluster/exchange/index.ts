/**
 * Owns: requesting, granting and accepting space.
 * May call: blocks, guarding, members, register, replication, writes.
 * Never: open a block.
 */
export { deferIfNotAccepting, endDeferral, whyNotAccepting } from './ability.ts';
export { addRequestedPool } from './addPool.ts';
export {
  clearDonorAnswers,
  completeRound,
  endBackoff,
  expireDonorRequests,
  onDonorDisconnected,
  onRefusal,
  postponeRefill,
  requestSpace,
  resetBackoff,
} from './asker.ts';
export { isBatched, mergeGrants, minBatchSize, postponedUntilMs } from './batches.ts';
export { requestSpecificBlock } from './certain.ts';
export { coalesceHoldings, mayCoalesce, pruneGrantCounters } from './compaction.ts';
export {
  grantEarmarkedBlock,
  isQuotaWaived,
  onRequest,
  refuseGrant,
  refuseRequest,
  whyNoBlockReclaim,
  whyNotReady,
} from './donor.ts';
export { fitToCapacity, hasCapacityFor, validBindings } from './durable.ts';
export { clearTooOldAlarms, generationStamp, isPremature, refuseIfTooOld } from './generations.ts';
export { mayResend, onAck, resendNow, resendOverdueGrants, resendTo, sendGrant } from './outbox.ts';
export { pruneDepartedPartners } from './partners.ts';
export { emptyBlockGraceMs, isOutOfReserve } from './scarce.ts';
export { hasStalledGrant } from './stalled.ts';
export { buildSurveyAnswer, onSurvey, pickReserveBlocks, toSafeNumber } from './stock.ts';
export {
  acknowledge,
  ackReturnedGrants,
  isAcceptableRecord,
  onGrant,
  retryDeferredGrants,
} from './taker.ts';
