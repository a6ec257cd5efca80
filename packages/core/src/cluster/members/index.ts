/**
 * Owns: which members are reachable, the last contact with each, which are joining, and this node's announcement.
 * May call: writes.
 * Never: conclude from silence that an address is free.
 */
export { announce, onAnnounce, onMembership } from './announce.ts';
export {
  expectedLastingCount,
  expectedMemberCount,
  isInCrowd,
  stretchInCrowd,
  updateArrivals,
  watchArrivals,
} from './arrivals.ts';
export {
  activeMembers,
  hasActiveDrainOrder,
  isAbsentDuringDrain,
  isCordoned,
  isDraining,
  isDrainingOrDeleted,
  isMemberDeleted,
  isOnlyOneMemberStaying,
  reachesCordonedMember,
} from './drained.ts';
export { durableCountAnnounceAtMs } from './durable.ts';
export {
  hasEnoughLasting,
  isEphemeral,
  lastingAmong,
  mayGuard,
  minLastingMembers,
  possibleGuardians,
  preferLasting,
  reliesOnLasting,
} from './ephemeral.ts';
export {
  connectedPeers,
  connectedSinceMs,
  ensurePeer,
  markConnected,
  markDisconnected,
  markLeaving,
  markStandingDown,
  noteAwaitsOperator,
  pruneStalePeers,
  recordContact,
  recordNonMember,
  recordPeerStart,
  turnedAway,
} from './peerTable.ts';
export {
  answerTimeoutMs,
  awaitsOperator,
  currentMembers,
  hasRecentlyTimedOut,
  hasRecentMessage,
  isLongSilent,
  isOwnRegisterSealed,
  isReachable,
  isUnreachableFor,
  knownMembers,
  mayBeReachable,
  mayConnectSoon,
  msUntilPresumedStopped,
  type NodeContext,
  type NodeWithClock,
  ownersOf,
  probeContact,
  redialMs,
  seemsAlive,
  silentMs,
  unreachableMs,
} from './reachability.ts';
export { hasJustReconnected } from './reconnected.ts';
export { hasSynchronized } from './synchronized.ts';
