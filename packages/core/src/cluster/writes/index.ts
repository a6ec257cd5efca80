/**
 * Owns: the queue of pending writes, and queries about the writes in progress.
 * May call: no other module.
 * Never: perform a write: only commit does.
 */
export {
  dequeueIntents,
  dropQueue,
  hasOutstandingGrant,
  isAccepting,
  isAcknowledging,
  isChangePending,
  isEntryPending,
  isIntentPending,
  isPublishingRecord,
  isYielding,
  lastPendingAccept,
  queueIntent,
  requeueIntents,
  storedAcceptCounter,
} from './queue.ts';
