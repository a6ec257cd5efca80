/**
 * Owns: which members are reachable, the last contact with each, and this node's announcement.
 * May call: writes.
 * Never: conclude from silence that an address is free.
 */
export { announce, onAnnounce, onMembership } from './announce.ts';
export {
  activeMembers,
  hasDrains,
  isAbsentDuringDrain,
  isCordoned,
  isDeleted,
  isDraining,
  isDrainingOrDeleted,
  isOnlyOneStaying,
  reachesCordoned,
} from './drained.ts';
export { durableAnnounceAtMs, isDurableInheritable } from './durable.ts';
export {
  connectedPeers,
  connectedSinceMs,
  ensurePeer,
  markConnected,
  markDisconnected,
  markLeaving,
  noteAwaitsOperator,
  pruneStalePeers,
  recordContact,
  recordNonMember,
  turnedAway,
} from './peerTable.ts';
export {
  answerTimeoutMs,
  awaitsOperator,
  contactLeftMs,
  currentMembers,
  hasJustReconnected,
  hasRecentlyTimedOut,
  hasRecentMessage,
  isLongSilent,
  isOwnSealed,
  isReachable,
  isUnreachableFor,
  knownMembers,
  type Moment,
  mayBeReachable,
  mayConnectSoon,
  type NodeContext,
  ownersOf,
  probeContact,
  redialMs,
  seemsAlive,
  silentMs,
  unreachableMs,
} from './reachability.ts';
export { hasSynchronized } from './synchronized.ts';
