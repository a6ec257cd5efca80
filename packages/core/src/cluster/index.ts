/**
 * The reducer: `step` takes an input of a node and returns its effects.
 * @module
 */

export {
  blocksWithRoom,
  departedPins,
  hasSelfDeparted,
  holdDownLeftMs,
  isHoldDownExtended,
  isPinnedInHoldDown,
  isRangeInUse,
  isServingAddresses,
  isStaticBlock,
  isWithdrawingForLeave,
  isWritingDurable,
  keepsRanges,
  mayChangeDurable,
  openRangesOf,
  ownRanges,
  prefixesToProbeFirst,
  rangesIn,
} from './blocks/index.ts';
export { checkpointStatus, isCheckpointRefused } from './checkpoints/index.ts';
export type {
  Alarm,
  BlockUsage,
  CloneRecord,
  ClusterEvent,
  Effect,
  Env,
  Input,
  Message,
  NameBinding,
  OfflineMarks,
  Phase,
  Piece,
  PoolRestriction,
  Tuning,
  Waiting,
} from './contract/index.ts';
export { defaultTuning, maxHoldings } from './contract/index.ts';
export { isQuotaWaived } from './exchange/index.ts';
export { isFencePending, migrationState } from './fences/index.ts';
export { knownDurableCount } from './guarding/index.ts';
export { drainEndsNameLogVote } from './leaving/index.ts';
export {
  awaitsOperator,
  currentMembers,
  hasSynchronized,
  isCordoned,
  isDraining,
  minLastingMembers,
  redialMs,
  seemsAlive,
  turnedAway,
} from './members/index.ts';
export {
  bindingsOf,
  isClusterSticky,
  nameListsOf,
  stickyBindingAt,
  vmReportsOf,
} from './names/index.ts';
export { obeyedPools } from './pools/index.ts';
export { awaitedConfirmations, formerOwnersOfHoldDowns } from './recovery/index.ts';
export {
  alarmsOf,
  areBlocksConfirmed,
  freeOf,
  holdingsToProbe,
  minSilenceMs,
  phaseOf,
  planRemoval,
  previewForget,
  remediesOf,
  shownHoldings,
  step,
  unattendedSteps,
  waitingForHoldDowns,
  waitingOf,
} from './reducer/index.ts';
export {
  guardiansOf,
  hasConfirmedQuorum,
  isIsolated,
  isUnconfirmedCopy,
  lacksVoucher,
  membersAwaitedToConfirmCopy,
  minMembersForGuardians,
  storesRegisterAlone,
} from './register/index.ts';
export { GossipBatches } from './replication/index.ts';
export {
  createNode,
  isClone,
  isLargeCluster,
  type NodeState,
  stillUsed,
  watermarksOf,
} from './state/index.ts';
export {
  isServingOffline,
  lacksPeersToConfirm,
  maxAutoOfflineBlocks,
  membersBlockingPins,
  offlineBlocksOf,
  offlineValidity,
  pinnedBlocksOf,
  usageEveryMs,
  wantedOfflineBlockCount,
} from './supply/index.ts';
