/**
 * Owns: the types of a node's state and of a running step, the alarms, and the unanswered on-demand dials.
 * May call: contract.
 * Notifies: the agent, with the event `alarm`.
 * Never: change another module's slice.
 */

export { blocksAmong, blocksWith, blocksWithout, listsBlock } from './blockLists.ts';
export type {
  AddressRequest,
  Census,
  CensusPoll,
  ForwardedRequest,
  FreeRangeSearch,
  FreeRangeTarget,
  ProposerWithTimer,
  RecoveryCase,
  RecoveryKind,
} from './cases.ts';
export {
  type CheckpointDownload,
  type CheckpointJob,
  type CheckpointReport,
  type CheckpointState,
  type ComputedProposalBase,
  hasUnadoptedCheckpoint,
  isSetOutdated,
  type OfferedCheckpoint,
} from './checkpoints.ts';
export type { BlockCooldown, DrainState } from './drains.ts';
export type { Earmark, HandoverState } from './handovers.ts';
export { isSticky, isStickyAwaited, type NameState, type VmLookup } from './names.ts';
export {
  type AddressSearch,
  type AllocationRate,
  type AppliedIntent,
  type BlockPhase,
  type BlockRequest,
  type BlockState,
  type DecidedWrite,
  type GrantPartner,
  type InFlightWrite,
  type Intent,
  type OfflineState,
  type Peer,
  type PeerCounters,
  type PoolDemand,
  type RequestRound,
  type Shortage,
  type Survey,
  zeroAllocationRate,
} from './parts.ts';
export type { ReadOnly, StateSlices } from './slices.ts';
export {
  backlogBlocks,
  blockKey,
  createNode,
  estateOf,
  fencedPrefixes,
  isBeingRemoved,
  isBeingReturned,
  isClone,
  isLargeCluster,
  isOfflineBlock,
  isOutsideZone,
  localPools,
  mayCompact,
  mayOpenBlocks,
  type NodeState,
  newPoolDemand,
  recordedOfflineBlocks,
  sliceOf,
  unusablePrefixes,
  watermarksOf,
} from './state.ts';
export {
  carriesCheckpointId,
  clearAlarm,
  clearAlarms,
  clearDial,
  dialExpiryHeartbeats,
  failInvariant,
  findAlarm,
  type InternalEvent,
  isRedialDue,
  type LocalMessage,
  type ProofOfPersist,
  raiseAlarm,
  send,
  sendRegisterMessage,
  stillUsed,
  type Turn,
  withInUseAddressCount,
} from './turn.ts';
