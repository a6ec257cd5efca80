/**
 * Owns: the queue of pending writes, and queries about the writes in progress.
 * May call: no other module.
 * Never: perform a write: only commit does.
 */
export {
  dequeueIntents,
  dropQueue,
  hasOutstandingGrant,
  isAcceptancePending,
  isAcknowledgementPending,
  isChangePending,
  isEntryPending,
  isIntentPending,
  isPublishingRecord,
  isYielding,
  lastPendingAcceptCounter,
  queueIntent,
  requeueIntents,
  storedAcceptCounter,
} from './queue.ts';
