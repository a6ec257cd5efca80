/**
 * Owns: receiving entries into the replicated set, gossip and anti-entropy.
 * May call: members, writes.
 * Notifies: other modules, with the internal events `proof`, `members`, `records` and `joined`.
 * Never: let an entry's validity depend on what this node happens to know.
 */

export { GossipBatches } from './batches.ts';
export {
  finishFirstSync,
  firstSyncDeadlineMs,
  pruneSyncState,
  requestDiff,
  syncIfDifferent,
  syncNextPeer,
} from './compare.ts';
export {
  gossipUnsentIfDue,
  gossipUpdate,
  scheduleSyncNotice,
  sendSyncNoticeIfDue,
  unsentGossipAtMs,
} from './gossip.ts';
export {
  isCompleteRecord,
  isInReplica,
  isPublished,
  isValidlySignedRecord,
  unprovenReclaims,
} from './published.ts';
export { applyUpdate, receiveUpdate } from './receive.ts';
export {
  initSync,
  onSyncIds,
  onSyncSlice,
  onSyncUpdate,
  onSyncVector,
  sendMissingEntries,
  syncIfDue,
} from './sync.ts';
