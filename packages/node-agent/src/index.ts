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
  BlockAddress,
  BlockReport,
  DroppedName,
  GcReport,
  LeakReport,
  LossReport,
  LostBlock,
  PodUse,
  ReleaseReport,
} from './contract/addresses.ts';
export type { CheckpointReport } from './contract/checkpoints.ts';
export type { ForgetReport, LeaveReport } from './contract/departures.ts';
export type { DisputeReport, DisputesReport, RulingPlan } from './contract/disputes.ts';
export type { EntryCode, JournalEntry } from './contract/journal.ts';
export type {
  AuthoritiesPlan,
  AuthoritiesReport,
  KeyChangeReport,
  MemberReport,
  NamedMember,
  RevocationPlan,
} from './contract/members.ts';
export type { MigratingMember, MigrationReport, MigrationStep } from './contract/migrations.ts';
export type { AdditionPlan, GrowthPlan, PoolPlan, PoolReport } from './contract/pools.ts';
export type {
  BlockUse,
  Counts,
  ForeignStatus,
  GuardianStatus,
  HoldingStatus,
  MapPiece,
  MapReport,
  MapShare,
  NodeAlarm,
  NodeReport,
  NodeRoutes,
  NodeTold,
  OfflineStatus,
  PeerStatus,
  PoolMap,
  PoolStatus,
  PoolUse,
  RecoveryStatus,
  Status,
  StatusAdvice,
  StatusAlarm,
  TunnelStatus,
} from './contract/status.ts';
export type { TokenReport } from './contract/tokens.ts';
export type { TokenWish } from './identity/token/index.ts';
