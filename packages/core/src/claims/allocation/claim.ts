/**
 * Claims one address: writes a record, prepares a directory, and renames that directory to the address. The rename
 * succeeds only if the target is absent or empty, which makes the claim exclusive. If the caller crashes at any point,
 * its record leads to everything that it created.
 */
import type { Address, Prefix } from '../../address/types.ts';
import {
  type Attachment,
  attachmentPath,
  ownerText,
  preparedClaimPath,
  recordPath,
} from '../layout/attachment.ts';
import { isMarked } from '../layout/blockMarkers.ts';
import { type HeldAddress, isAbsent, isHeld, isNotEmptyError } from '../layout/entry.ts';
import { type Area, addressPath, type RunPlace } from '../layout/paths.ts';
import { type ClaimRecord, formatRecord, type NamespaceSight } from '../layout/record.ts';
import { createNetworkDirectory } from '../layout/records.ts';
import type { FileError, FileErrorCode, Files } from '../types.ts';
import { undoClaim } from './undo.ts';

/** The dependencies and arguments that all steps of an ADD share. */
export interface ClaimContext {
  readonly files: Files;
  readonly place: RunPlace;
  readonly attachment: Attachment;
  /** `CNI_NETNS`, kept in the record. */
  readonly netns: string;
  /**
   * The identity of the namespace at `netns`, so that leak collection can recognize it without having seen it before.
   */
  readonly sight?: NamespaceSight;
  /** Returns a new, unique claim id for this ADD: see `claimId`. */
  readonly newClaim: () => string;
  /**
   * The directory that contains the block. Default: `blocks`. Only a handover claims in a closed block, under
   * `draining`.
   */
  readonly area?: Area;
}

/**
 * The outcome of a claim. Unless it is `held`, nothing of the claim remains.
 * - `held`: the claim has the address.
 * - `taken`: every candidate is allocated or was skipped.
 * - `withdrawn`: the block is no longer open, or has lost its marker, so addresses that look free may be in use.
 * - `cancelled`: a concurrent DEL of this attachment undid the claim.
 * - `failed`: a file operation failed.
 */
export type ClaimOutcome =
  | { readonly kind: 'held'; readonly held: HeldAddress }
  | { readonly kind: 'taken' | 'withdrawn' | 'cancelled' }
  | { readonly kind: 'failed'; readonly error: FileErrorCode; readonly action: string };

/** Claims the first free candidate. Calls `skip` just before it tries each one. */
export function claimFirstFreeCandidate(
  context: ClaimContext,
  pool: string,
  block: Prefix,
  candidates: readonly Address[],
  skip: (address: Address) => boolean,
): ClaimOutcome {
  if (!isMarked(context.files, context.place, pool, block)) return { kind: 'withdrawn' };
  const claim = context.newClaim();
  const { netns, sight } = context;
  const record = { pool, block, candidates, netns, ...(sight === undefined ? {} : { sight }) };
  const failure = prepareClaim(context, claim, record);
  const outcome = failure ?? moveClaimToAddress(context, claim, record, skip);
  if (outcome.kind === 'held') return outcome;
  const { files, place: runDir, attachment } = context;
  const error = undoClaim(files, runDir, attachment, claim, { unplaced: true });
  return error === undefined || outcome.kind === 'failed'
    ? outcome
    : { kind: 'failed', error, action: 'undo a claim' };
}

/**
 * Writes the claim's record, and then the directory that will be renamed to the address. Returns undefined on success.
 */
function prepareClaim(
  context: ClaimContext,
  claim: string,
  record: ClaimRecord,
): ClaimOutcome | undefined {
  const { files, place, attachment } = context;
  const writeError = writeRecord(context, claim, record);
  if (writeError !== undefined)
    return { kind: 'failed', error: writeError, action: 'write a claim' };
  const path = preparedClaimPath(place, attachment, claim);
  const error = files.mkdir(path) ?? files.symlink(ownerText(attachment), `${path}/${claim}`);
  if (error === undefined) return undefined;
  return isAbsent(error)
    ? { kind: 'cancelled' }
    : { kind: 'failed', error, action: 'prepare a claim' };
}

/** Writes a claim's record. Creates the attachment's directory again if a concurrent DEL has removed it. */
function writeRecord(context: ClaimContext, claim: string, record: ClaimRecord): FileError {
  const { files, place, attachment } = context;
  const text = formatRecord(record);
  const path = recordPath(place, attachment, claim);
  let error: FileError;
  for (let round = 0; round < 4; round++) {
    error = files.symlink(text, path);
    if (error !== 'ENOENT') return error;
    const directory = makeAttachmentDirectory(context);
    if (directory !== undefined && directory !== 'EEXIST') return directory;
  }
  return error;
}

/** Creates the attachment's directory, and for a network's first attachment also that of the network. */
function makeAttachmentDirectory({ files, place, attachment }: ClaimContext): FileError {
  const path = attachmentPath(place, attachment);
  const error = files.mkdir(path);
  if (error !== 'ENOENT') return error;
  return createNetworkDirectory(files, place, attachment.network) ?? files.mkdir(path);
}

function moveClaimToAddress(
  context: ClaimContext,
  claim: string,
  { pool, block, candidates }: ClaimRecord,
  skip: (address: Address) => boolean,
): ClaimOutcome {
  const { files, place, attachment, area = 'blocks' } = context;
  const from = preparedClaimPath(place, attachment, claim);
  for (const address of candidates) {
    if (skip(address)) continue;
    const error = files.rename(from, addressPath(place, pool, area, block, address));
    if (error === undefined) return { kind: 'held', held: { claim, pool, block, address } };
    if (isNotEmptyError(error)) continue;
    if (!isAbsent(error)) return { kind: 'failed', error, action: 'claim an address' };
    return { kind: typeof files.lstat(from) === 'string' ? 'cancelled' : 'withdrawn' };
  }
  return { kind: 'taken' };
}

/**
 * True if the claim's record and its link in the address's directory both still exist. An ADD must check this before it
 * returns the address.
 */
export function isClaimIntact(context: ClaimContext, held: HeldAddress): boolean {
  const { files, place, attachment } = context;
  const record = files.readlink(recordPath(place, attachment, held.claim));
  return typeof record !== 'string' && isHeld(files, place, held);
}
