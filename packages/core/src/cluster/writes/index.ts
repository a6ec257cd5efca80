/**
 * Owns: the queue of pending writes, and queries about the writes in progress.
 * May call: no other module.
 * Never: perform a write: only commit does.
 */
export {
  acceptedFrom,
  dropQueue,
  intend,
  isAccepting,
  isAcknowledging,
  isChangeOnItsWay,
  isEntryOnItsWay,
  isOnItsWay,
  isOutstanding,
  isPublishingRecord,
  isYielding,
  lastAccepting,
  putBack,
  takeOut,
} from './queue.ts';
