/**
 * The run directory: allocation and release with `rename`, `symlink` and `rmdir`.
 * @module
 */

export {
  addressOf,
  buildBinding,
  clearPreparedBlock,
  dropClaims,
  durableId,
  ensureClaim,
  locateBinding,
  prepareClaim,
  readClaim,
} from './agent/durableClaims.ts';
export {
  forget,
  freeAside,
  putBack,
  restoreHiddenSteps,
  setAside,
} from './agent/hiddenClaims.ts';
export { convertLayout1 } from './agent/layout1.ts';
export type { ObservedBinding } from './agent/observedNames.ts';
export { listObservedNames } from './agent/observedNames.ts';
export {
  drainBlock,
  drainedState,
  openPlace,
  publishBlock,
  publishPool,
  removeDrained,
  undrainBlock,
  unpublishPool,
} from './agent/publish.ts';
export { type AttachContext, attach, heldBy } from './allocation/attach.ts';
export { requestChain } from './allocation/choose.ts';
export { defaultWaitMs } from './allocation/claimInPool.ts';
export { collectGarbage } from './allocation/collect.ts';
export type { BlockStock } from './allocation/freeAddresses.ts';
export { countFreeByBlock, countFreeForRequest } from './allocation/freeAddresses.ts';
export type { HandoverRole } from './allocation/handover.ts';
export {
  readHandoverOffer,
  setHandoverOffer,
  takeHandoverRequest,
  vmInterfaceId,
} from './allocation/handover.ts';
export { openPoolNames, readPool, readPools } from './allocation/openPools.ts';
export {
  checkPlain,
  findPlace,
  hasNewerLayout,
  holdsNothing,
  readAgent,
  readLayoutVersion,
} from './allocation/openRunDir.ts';
export {
  type ConnectedSubnet,
  connectedSubnets,
  openRanges,
  routeTableNames,
  secondBridgeText,
} from './allocation/rangeBridges.ts';
export { type AttachRefusal, heldAlready, type Shortage } from './allocation/refused.ts';
export { searchCandidateBatches } from './allocation/search.ts';
export { announceName, announceTimeoutMs, namesChangedPath } from './allocation/stickyClaim.ts';
export { keptLeft, nameKey } from './allocation/stickyLinks.ts';
export {
  isVmLauncher,
  primaryInterface,
  stickyNameOf,
  withoutTaskId,
} from './allocation/stickyNames.ts';
export { type Swept, sweep, sweepSteps } from './allocation/sweep.ts';
export { detach, takeBack, undoClaim } from './allocation/undo.ts';
export type { VmLocation } from './allocation/vmAddresses.ts';
export type { SearchPause } from './allocation/waitBudget.ts';
export { WaitBudget } from './allocation/waitBudget.ts';
export {
  agentSocketPath,
  allocatesNothing,
  excludeFewerAdvice,
  isAllExcluded,
  noSpaceMessage,
  noSpaceNotes,
  rebootAdvice,
  restrictionText,
  whyNoSpace,
} from './allocation/whyNoSpace.ts';
export { giverOf, takenBy, whyNotGiven } from './allocation/whyUnavailable.ts';
export { chooseInZone, outsideZoneText, zoneAdvice } from './allocation/zones.ts';
export { appendBounded } from './appendBounded.ts';
export { filesOver } from './fsAdapter.ts';
export { namesIn, readLinkTarget } from './layout/access.ts';
export { readAnsweredMarker, removeAttachment } from './layout/addOutcome.ts';
export {
  type Attachment,
  attachmentName,
  attachmentPath,
  checkAttachment,
  checkContainerId,
  checkIfname,
  checkNetworkName,
  durableNetwork,
  networkPath,
  onlyInterface,
  ownerText,
  parseOwnerText,
  recordPath,
  wayToAttachment,
} from './layout/attachment.ts';
export {
  blockState,
  isMarked,
  markBlock,
  markedBlocks,
  unmarkBlock,
  unmarkedBlocks,
  unmarkedText,
} from './layout/blockMarkers.ts';
export { allocationLine, changesPath } from './layout/changes.ts';
export { restLeft } from './layout/cooldown.ts';
export { dnsDomain, dnsHostsPath, dnsProbePath, podmanLabelsPath } from './layout/dns.ts';
export type { HeldAddress } from './layout/entry.ts';
export { blockAreas } from './layout/entry.ts';
export {
  claimsOf,
  hasNoRecord,
  holderAt,
  type ListedAttachment,
  listAttachment,
  listAttachments,
  listEntries,
  ownerOf,
} from './layout/list.ts';
export {
  type Area,
  addressName,
  addsPath,
  agentPath,
  areaPath,
  attachmentsPath,
  blockName,
  blockPath,
  defaultRunDir,
  isClaimId,
  isPoolName,
  layoutVersion,
  notesPath,
  parseAddressName,
  parseBlockName,
  poolFilePath,
  poolPath,
  poolsPath,
  type RunPlace,
  runPlace,
  wantedPath,
  wayToBlocks,
} from './layout/paths.ts';
export { aliasesOf, calledText, podOf } from './layout/podName.ts';
export {
  formatPoolFile,
  listPools,
  maxPoolFileBytes,
  type OpenPool,
  parsePoolFile,
  poolInZone,
  poolWithoutIsolation,
  withoutFence,
} from './layout/poolFile.ts';
export {
  formatReuseOrder,
  hasPreviousHolder,
  previousAddressPath,
  probeNetwork,
  readPreviousAddress,
  rememberHolder,
  reuseOrderPath,
  splitKeys,
  unnamedHolderKey,
} from './layout/previous.ts';
export { type NamespaceSight, parseRecord } from './layout/record.ts';
export { areRecordsComplete, giveUpRecords } from './layout/records.ts';
export { blockUsage, isFull } from './layout/usage.ts';
export { tryWriting, unwritableText } from './layout/writeCheck.ts';
export {
  createMemoryFiles,
  type MemoryFiles,
} from './memoryFiles.ts';
export {
  type AddNote,
  addNoteText,
  maxAppendFileBytes,
  parseAddNotes,
} from './messages/addTiming.ts';
export { type AgentFile, readAgentFile, shorten, writeAgentFile } from './messages/agentFile.ts';
export {
  checkHeard,
  isRunning,
  libraryMarkerPath,
  startAgentAdvice,
  usableBlocksOf,
} from './messages/agentLiveness.ts';
export type { ListedBlockRequest } from './messages/blockRequests.ts';
export {
  askForBlock,
  clearWanted,
  exclusionsHash,
  type PoolRequest,
  readWanted,
  renewRequestMs,
  type SpaceRequest,
} from './messages/blockRequests.ts';
export { type Host, type HostRefusal, ioProblem, refuseHost } from './messages/host.ts';
export { isStickyAcrossNodes, writeStickyNames } from './messages/namesFile.ts';
export { type OwnerHint, writeOwners } from './messages/owners.ts';
export { startWaitMs, wasJustStarted } from './messages/starting.ts';
export type { TicketName, WakeupTicket } from './messages/tickets.ts';
export { BlockRequester, parseTicketName, wakeupTicketsPath } from './messages/tickets.ts';
export type { VmQuestion, VmReport } from './messages/vmLookups.ts';
export {
  readVmQueries,
  readVmReport,
  removeVmQuery,
  writeVmQuery,
  writeVmReport,
} from './messages/vmLookups.ts';
export type { FileError, FileErrorCode, FileStat, Files } from './types.ts';
