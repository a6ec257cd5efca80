/**
 * Runs a cluster member inside your program. `hedgerow agent` runs the same code.
 *
 * @module
 */
import './requireNode.ts';

export { must, type Refusal, RefusalError, type Result } from '@hedgerow/core';
export {
  type Agent,
  type AgentEvents,
  type AgentOptions,
  type AttachmentName,
  type Born,
  createAgent,
  type Founded,
  type InitOptions,
  initCluster,
  type JoinOptions,
  joinCluster,
  type Log,
  type MachineIds,
  type Prepared,
  type Unsafe,
} from './agent/index.ts';
export type { AddressWish, Allocation, AllocationRefusal } from './allocator/index.ts';
export type {
  AddressDetail,
  AddressHolder,
  AddressReport,
  DroppedName,
  GcReport,
  LeakReport,
  PodUse,
  ReleaseReport,
} from './report/addressTypes.ts';
export type {
  AuthoritiesPlan,
  AuthoritiesReport,
  KeyChangeReport,
  MemberReport,
  RevocationPlan,
  TokenReport,
} from './report/admittingTypes.ts';
export type { BlockAddress, BlockReport } from './report/blockTypes.ts';
export type { CheckpointReport } from './report/checkpoint.ts';
export type { Counts } from './report/counts.ts';
export type {
  DisputeReport,
  DisputesReport,
  NamedMember,
  RulingPlan,
} from './report/disputeTypes.ts';
export type { EntryCode, JournalEntry } from './report/journalTypes.ts';
export type { MigratingMember, MigrationReport, MigrationStep } from './report/migrationTypes.ts';
export type { BlockUse, NodeAlarm, NodeReport, NodeTold, PoolUse } from './report/nodeTypes.ts';
export type { AdditionPlan, GrowthPlan, PoolPlan, PoolReport } from './report/poolTypes.ts';
export type {
  ForeignStatus,
  ForgetReport,
  GuardianStatus,
  HoldingStatus,
  LeaveReport,
  LossReport,
  LostBlock,
  MapPiece,
  MapReport,
  MapShare,
  OfflineStatus,
  PeerStatus,
  PoolMap,
  PoolStatus,
  RecoveryStatus,
  Status,
  StatusAdvice,
  StatusAlarm,
} from './report/types.ts';
export type { TokenWish } from './token/index.ts';
