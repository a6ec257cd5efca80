/**
 * Owns: the queue of what wants to be written, and the look at what is under way.
 * May call: nobody.
 * Tells by: nothing.
 * Never: write: that is for commit.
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
