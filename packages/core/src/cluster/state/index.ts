/**
 * Owns: the types of a node's state and of a running step, the alarms, and the unanswered on-demand dials.
 * May call: contract.
 * Notifies: the agent, with the event `alarm`.
 * Never: change another module's slice.
 */

export type {
  AddressRequest,
  Census,
  Counting,
  ForwardedRequest,
  Proposing,
  RecoveryCase,
  RecoveryKind,
} from './cases.ts';
export {
  type CheckpointWork,
  type Computed,
  type Download,
  isSetOutdated,
  type Job,
  mayBeOutdated,
  type Offered,
  type Report,
} from './checkpoints.ts';
export type { Cooldown, Drains } from './drains.ts';
export type { Handovers, Standing } from './handovers.ts';
export { isAwaitedHere, isSticky, type Names, type VmLookup } from './names.ts';
export {
  type AllocationRate,
  type Applied,
  type BlockPhase,
  type BlockRequest,
  type BlockState,
  type Decided,
  type Demand,
  type InFlight,
  type Intent,
  idleRate,
  type Offline,
  type Partner,
  type Peer,
  type PeerCounters,
  type Round,
  type Search,
  type Shortage,
  type Survey,
} from './parts.ts';
export type { ReadOnly, Slices } from './slices.ts';
export {
  backlogOf,
  blockKey,
  createNode,
  estateOf,
  fencedIn,
  isClone,
  isLargeCluster,
  isOfflineBlock,
  isOutsideZone,
  mayOpen,
  type NodeOptions,
  type NodeState,
  newDemand,
  recordedOfflineBlocks,
  type State,
  sliceOf,
  stateOf,
  unusableIn,
  watermarksOf,
} from './state.ts';
export {
  alarmOf,
  broken,
  carriesCheckpointId,
  type Durable,
  deliver,
  dialExpiryHeartbeats,
  endCall,
  type InternalEvent,
  isCallDue,
  type Local,
  lower,
  lowerAll,
  raise,
  send,
  stillUsed,
  type Turn,
  withLiveCount,
} from './turn.ts';
