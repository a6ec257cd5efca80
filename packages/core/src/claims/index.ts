/**
 * The run directory: allocation and release with `rename`, `symlink` and `rmdir`.
 * @module
 */
export { defaultRestMs } from '../book/index.ts';
export { forget, freeAside, putBack, putBackAll, setAside } from './agent/hiddenClaims.ts';
export {
  type Drained,
  drainBlock,
  drainedState,
  openPlace,
  publishBlock,
  publishPool,
  removeDrained,
  undrainBlock,
} from './agent/publish.ts';
export { type AttachContext, heldBy } from './allocation/attach.ts';
export { defaultWaitMs } from './allocation/claimInPool.ts';
export { type Collected, collectGarbage } from './allocation/collect.ts';
export { openPoolNames, readPools } from './allocation/openPools.ts';
export { checkPlain, findPlace, holdsNothing, readAgent } from './allocation/openRunDir.ts';
export { type AttachRefusal, heldAlready, type Shortage } from './allocation/refused.ts';
export { keptLeft } from './allocation/stickyLinks.ts';
export { type Swept, sweep, sweepSteps } from './allocation/sweep.ts';
export { detach, takeBack, undoClaim } from './allocation/undo.ts';
export { isAllExcluded, rebootAdvice, whyNoSpace } from './allocation/whyNoSpace.ts';
export { giverOf, takenBy, whyNotGiven } from './allocation/whyUnavailable.ts';
export {
  addressName,
  attach,
  type ClaimAttachContext,
  collectAfterMs,
  isFull,
  isHeld,
  maxOwnersBytes,
  ownerHint,
  parseAddressName,
  parseAgentFile,
  writeAgentFile,
} from './deprecated.ts';
export { filesOver } from './fsAdapter.ts';
export { namesIn } from './layout/access.ts';
export { removeAttachment } from './layout/addOutcome.ts';
export {
  type Attachment,
  attachmentName,
  attachmentPath,
  checkAttachment,
  checkContainerId,
  checkIfname,
  checkNetworkName,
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
export { restLeft } from './layout/cooldown.ts';
export type { HeldAddress } from './layout/entry.ts';
export {
  claimsOf,
  hasNoRecord,
  holderAt,
  type ListedAttachment,
  type ListedClaim,
  type ListedEntry,
  listAttachment,
  listAttachments,
  listEntries,
  ownerOf,
} from './layout/list.ts';
export {
  type Area,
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
  parseBlockName,
  poolFilePath,
  poolPath,
  poolsPath,
  type RunPlace,
  runPlace,
  wantedPath,
  wayToBlocks,
} from './layout/paths.ts';
export { calledText, podOf } from './layout/podName.ts';
export {
  type FileRefusal,
  listPools,
  maxPoolFileBytes,
  type OpenPool,
  type PoolFile,
  parsePoolFile,
} from './layout/poolFile.ts';
export { type ClaimRecord, type NamespaceSight, parseRecord } from './layout/record.ts';
export { areRecordsComplete, completeRecords, giveUpRecords } from './layout/records.ts';
export { blockUsage, type PublishedBlock } from './layout/usage.ts';
export { tryWriting, unwritableText } from './layout/writeCheck.ts';
export {
  createMemoryFiles,
  type FileOperation,
  type MemoryFiles,
  type MemoryFilesOptions,
} from './memoryFiles.ts';
export { type AddNote, addNoteText, parseAddNotes } from './messages/addTiming.ts';
export { type AgentFile, readAgentFile } from './messages/agentFile.ts';
export { checkHeard, isRunning } from './messages/agentLiveness.ts';
export {
  askForBlock,
  clearWanted,
  newBlockMs,
  type PoolWish,
  readWanted,
  renewWishMs,
  type SpaceWish,
} from './messages/blockRequests.ts';
export { type Host, type HostRefusal, ioProblem, refuseHost } from './messages/host.ts';
export { type OwnerHint, writeOwners } from './messages/owners.ts';
export type { FileError, FileErrorCode, FileStat, Files } from './types.ts';
