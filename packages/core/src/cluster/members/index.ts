/**
 * Owns: which members are reachable, the last contact with each, and this node's announcement.
 * May call: writes.
 * Never: conclude from silence that an address is free.
 */
export { announce, onAnnounce, onMembership } from './announce.ts';
export {
  activeMembers,
  hasDrains,
  isAway,
  isCordoned,
  isDeleted,
  isDraining,
  isOneStaying,
  isOutgoing,
  reachesCordoned,
} from './drained.ts';
export { durableDueMs, isDurableInheritable } from './durable.ts';
export {
  answerMs,
  awaitsOperator,
  contactLeftMs,
  contactWith,
  isInReach,
  isMissedFor,
  isOwnSealed,
  isReachable,
  isSilent,
  isTalking,
  type Knowledge,
  knownMembers,
  livingMembers,
  type Moment,
  mayCome,
  mayLive,
  missedMs,
  ownersOf,
  redialMs,
  seemsAlive,
  silentMs,
  wasCutOff,
} from './heard.ts';
export {
  connected,
  connectedPeers,
  disconnected,
  dropPastPeers,
  estranged,
  inCompanySinceMs,
  leaves,
  meet,
  noteAwaitsOperator,
  recordContact,
  turnedAway,
} from './meet.ts';
export { hasSynchronized } from './synchronized.ts';
