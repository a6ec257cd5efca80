/**
 * Runs a cluster member inside your program. `hedgerow agent` runs the same code.
 *
 * @module
 */
import './requireNode.ts';

export { must, type Refusal, RefusalError, type Result } from '@hedgerow/core';
export type {
  AddressOptions,
  Allocation,
  AllocationRefusal,
} from './containers/allocator/index.ts';
export type {
  AddressDetail,
  AddressHolder,
  AddressReport,
  AttachmentName,
  BlockAddress,
  BlockReport,
  DroppedName,
  GcReport,
  LeakReport,
  LossReport,
  LostBlock,
  PodUse,
  PoolCounts,
  ReleaseReport,
} from './contract/addresses.ts';
export type { Agent, AgentEvents, AgentOptions, MachineIds } from './contract/agent.ts';
export type { CheckpointReport } from './contract/checkpoints.ts';
export type {
  AddressPage,
  ClusterAddress,
  ClusterAddressDetail,
  Duplicate,
  DuplicateHolder,
  DuplicateReport,
  LiveAddressReport,
  MissingMember,
  PoolTotals,
} from './contract/clusterView.ts';
export type {
  ForgetOptions,
  ForgetReport,
  LeaveOptions,
  LeaveReport,
  RemovalReport,
  RemovalRequest,
  RemovalStep,
  Unsafe,
} from './contract/departures.ts';
export type { DisputeReport, DisputesReport, RulingPlan } from './contract/disputes.ts';
export type { DrainedMember, DrainReport, DrainRequest } from './contract/drains.ts';
export type {
  DurableAllocation,
  DurableEvent,
  DurableList,
  DurableQuery,
  DurableRelease,
  DurableRequest,
  DurableSelector,
  DurableUpdate,
} from './contract/durable.ts';
export type {
  DurableConflict,
  DurableExportOptions,
  DurableImportOptions,
  DurableImportRefusal,
  DurableImportReport,
} from './contract/durableFiles.ts';
export type {
  Ipam,
  IpamAllocation,
  IpamChange,
  IpamError,
  IpamErrorCode,
  IpamList,
  IpamOptions,
  IpamRelease,
  IpamRemoval,
  IpamRequest,
  IpamResult,
  IpamScope,
  IpamUpdate,
  PoolDefinition,
} from './contract/ipam.ts';
export type { EntryCode, JournalEntry } from './contract/journal.ts';
export type { Log } from './contract/log.ts';
export type {
  AuthoritiesPlan,
  AuthoritiesReport,
  KeyChangeReport,
  MemberReport,
  NamedMember,
  RevocationPlan,
} from './contract/members.ts';
export type { MigratingMember, MigrationReport, MigrationStep } from './contract/migrations.ts';
export type {
  AdditionPlan,
  GrowthPlan,
  PoolAttempt,
  PoolPlan,
  PoolReport,
  PreparedPoolChange,
} from './contract/pools.ts';
export type {
  AddressRange,
  PeerReport,
  RangeAllocation,
  RangeChange,
  RangePeer,
  RangePoolUse,
  RangeRemoval,
  RangeRequest,
  RangeScope,
  Ranges,
  RangesOptions,
  RemovedPeer,
} from './contract/ranges.ts';
export type {
  BlockUse,
  Counts,
  DnsName,
  ForeignStatus,
  GuardianStatus,
  HoldingStatus,
  MapPiece,
  MapRange,
  MapReport,
  MapShare,
  NodeAlarm,
  NodeHealth,
  NodeReport,
  NodeRoutes,
  NodeTold,
  OfflineStatus,
  PeerStatus,
  PinStatus,
  PoolMap,
  PoolStatus,
  PoolUse,
  RecoveryStatus,
  SharedNamesStatus,
  Status,
  StatusAdvice,
  StatusAlarm,
  StatusNotice,
  TunnelStatus,
} from './contract/status.ts';
export type {
  Prepared,
  ReconnectReport,
  RosterMember,
  TokenOptions,
  TokenReport,
} from './contract/tokens.ts';
export { createAgent } from './entries/createAgent.ts';
export { openIpam } from './entries/openIpam.ts';
export { openRanges } from './entries/openRanges.ts';
export { isIpamError } from './library/isIpamError.ts';
// Export directly, because the declarations of member/index.ts need libp2p's types, which the package does not install.
export type { Born } from './member/setup/createMember.ts';
export { type Founded, type InitOptions, initCluster } from './member/setup/initCluster.ts';
export { type JoinOptions, joinCluster } from './member/setup/joinCluster.ts';
export { loadAuthority } from './member/setup/loadAuthority.ts';
