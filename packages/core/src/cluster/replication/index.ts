/**
 * Owns: receiving entries into the replicated set, gossip and anti-entropy.
 * May call: members, writes.
 * Notifies: other modules, with the internal events `proof`, `members`, `records` and `joined`.
 * Never: let an entry's validity depend on what this node happens to know.
 */

export { GossipBatches } from './batches.ts';
export {
  compareDue,
  compareWith,
  dropPastDiffs,
  endNew,
  firstSyncDeadlineMs,
  requestDiff,
} from './compare.ts';
export { isInSet, isPublished, isSigned, isWhole, unprovenReclaims } from './published.ts';
export { absorb, receiveUpdate } from './receive.ts';
export {
  onSyncIds,
  onSyncSlice,
  onSyncUpdate,
  onSyncVector,
  planSync,
  sendLacking,
  syncNow,
} from './sync.ts';
export {
  gossipUnsentIfDue,
  gossipUpdate,
  noteNews,
  sendSyncNoticeIfDue,
  unsentGossipAtMs,
} from './tell.ts';
