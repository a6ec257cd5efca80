/**
 * The run directory: allocation and release with `rename`, `symlink` and `rmdir`.
 * @module
 */
export { defaultRestMs } from '../book/index.ts';
export { type AddNote, addNoteText, parseAddNotes } from './addNote.ts';
export { type AgentFile, readAgentFile, writeAgentFile } from './agentFile.ts';
export { forget, freeAside, putBack, putBackAll, setAside } from './aside.ts';
export { type AttachContext, attach, heldBy } from './attach.ts';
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
} from './attachment.ts';
export { defaultWaitMs } from './claimWish.ts';
export { type Collected, collectGarbage } from './collect.ts';
export { removeAttachment } from './ending.ts';
export { checkPlain, findPlace, holdsNothing, readAgent } from './enter.ts';
export type { HeldAddress } from './entry.ts';
export { filesOver } from './filesOver.ts';
export { checkHeard, isRunning } from './heard.ts';
export { type Host, type HostRefusal, ioProblem, refuseHost } from './host.ts';
export { keptLeft } from './kept.ts';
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
} from './layout.ts';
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
} from './list.ts';
export {
  blockState,
  isMarked,
  markBlock,
  markedBlocks,
  unmarkBlock,
  unmarkedBlocks,
  unmarkedText,
} from './marks.ts';
export {
  createMemoryFiles,
  type FileOperation,
  type MemoryFiles,
  type MemoryFilesOptions,
} from './memoryFiles.ts';
export { namesIn } from './namesIn.ts';
export { openPoolNames, readPools } from './openPools.ts';
export { type OwnerHint, writeOwners } from './owners.ts';
export { calledText, podOf } from './podName.ts';
export {
  type FileRefusal,
  listPools,
  maxPoolFileBytes,
  type OpenPool,
  type PoolFile,
  parsePoolFile,
} from './poolFile.ts';
export {
  type Drained,
  drainBlock,
  drainedState,
  openPlace,
  publishBlock,
  publishPool,
  removeDrained,
  undrainBlock,
} from './publish.ts';
export { type ClaimRecord, type NamespaceSight, parseRecord } from './record.ts';
export { areRecordsComplete, completeRecords, giveUpRecords } from './records.ts';
export { type AttachRefusal, heldAlready, type Shortage } from './refused.ts';
export { restLeft } from './resting.ts';
export { type Swept, sweep, sweepSteps } from './sweep.ts';
export { tryWriting, unwritableText } from './trial.ts';
export type { FileError, FileErrorCode, FileStat, Files } from './types.ts';
export { detach, takeBack, undoClaim } from './undo.ts';
export { blockUsage, isFull, type PublishedBlock } from './usage.ts';
export {
  askForBlock,
  clearWanted,
  newBlockMs,
  type PoolWish,
  readWanted,
  renewWishMs,
  type SpaceWish,
} from './wanted.ts';
export { isAllExcluded, rebootAdvice, whyNoSpace } from './whyNoSpace.ts';
export { giverOf, takenBy, whyNotGiven } from './whyNot.ts';
