/**
 * Owns: requesting, granting and accepting space.
 * May call: blocks, guarding, members, register, replication, writes.
 * Never: open a block.
 */

export { addRequestedPool } from './addPool.ts';
export { isBatched, mergeGrants, minBatchSize, writesPostponedUntilMs } from './batches.ts';
export { coalesceHoldings, mayCoalesce, pruneGrantCounters } from './compaction.ts';
export {
  grantEarmarkedBlock,
  isQuotaWaived,
  lengthWithinQuota,
  onRequest,
  refuseGrant,
  refuseRequest,
  whyNoBlockReclaim,
  whyNotReady,
} from './donor.ts';
export { fitGrantToCapacity, hasCapacityFor, validBindings } from './durable.ts';
export {
  clearGrantTooOldAlarms,
  generationStamp,
  refuseGrantIfTooOld,
} from './generations.ts';
export { awaitsGrant, keepsNoSpare, opensOnRequestOnly, pendingRequest } from './noSpare.ts';
export {
  mayResend,
  onAck,
  resendGrantsNow,
  resendGrantsTo,
  resendOverdueGrants,
  sendGrant,
} from './outbox.ts';
export { pruneDepartedPartners } from './partners.ts';
export {
  deferIfNotAcceptingGrants,
  endExchangeDeferral,
  whyNotAcceptingGrants,
} from './readiness.ts';
export {
  acknowledge,
  ackReturnedGrants,
  isAcceptableRecord,
  onGrant,
  retryDeferredGrants,
} from './recipient.ts';
export {
  clearDonorAnswers,
  completeRound,
  dropPoolDemand,
  endBackoff,
  expireDonorRequests,
  onDonorDisconnected,
  onRefusal,
  postponeRefill,
  requestSpace,
  resetBackoff,
} from './requester.ts';
export { requestSpecificBlock } from './specificBlock.ts';
export { hasStalledGrant } from './stalled.ts';
export { emptyBlockGraceMs, foundNoReserve, isOutOfReserve } from './starvation.ts';
export { buildSurveyAnswer, onSurvey, pickReserveBlocks, toSafeNumber } from './surveyAnswer.ts';
