/**
 * Publishes and withdraws blocks in the run directory, so that a crash at any step can be told from a wipe.
 *
 * Publish: create the directory in prepared/, note `open`, create the marker, rename the directory into place.
 * Withdraw: rename it to draining/, note `draining`, wait until it is empty and past its cooldown, note `removed`,
 * create a directory in prepared/, remove the block, then the marker, then the prepared directory. Notes of other boots
 * are ignored.
 *
 * - A block that exists has its marker at every step. A missing marker means that symlinks were deleted, including
 *   those of allocations. Such a block is closed to new allocations, and is never withdrawn.
 * - A directory in prepared/ proves that no container has an address of the block, which was either never in place or
 *   seen empty. A restart may then begin again. A block of which only a note or a marker remains was wiped.
 */
import { type Cidr, prefixOf } from '@hedgerow/core/address';
import type { HandoverRole } from '@hedgerow/core/internal/claims';
import {
  type Area,
  blockName,
  blockPath,
  blockState,
  drainBlock,
  drainedState,
  type FileError,
  type Files,
  isMarked,
  markBlock,
  poolPath,
  type RunPlace,
  removeDrained,
  unmarkBlock,
} from '@hedgerow/core/internal/claims';
import type { Input } from '@hedgerow/core/internal/cluster';
import type { BlockJournal, BlockPhase } from './blockJournal.ts';

/** One block of one pool. */
export interface BlockRef {
  readonly pool: string;
  readonly prefix: Cidr;
  /** The reducer's number for this request. Events that answer the request carry the same number. */
  readonly request?: number;
  /** True if the block has just left the reserve, so no container has an address in it, even after a wipe. */
  readonly isNew?: boolean;
  /** True if the block is withdrawn without waiting for its cooldown: it moves with a sticky name, or this node drains. */
  readonly skipsCooldown?: boolean;
  /** Set if the block is closed for the handover of a VM's address. */
  readonly handover?: HandoverRole;
}

/**
 * The result of a step on a block.
 * - `waiting`: not done yet, so repeat the call. `cooldownMs` is set if only the cooldown remains.
 * - `withdrawn`: `cooldownMs` is the part of the cooldown that was skipped.
 * - `wiped`: containers may use addresses that look free. `lost` says what was removed from outside.
 */
export type BlockOutcome =
  | { readonly kind: 'published' | 'closed' }
  | { readonly kind: 'withdrawn'; readonly cooldownMs?: number }
  | { readonly kind: 'wiped'; readonly lost: LossKind }
  | { readonly kind: 'waiting'; readonly reason: string; readonly cooldownMs?: number };

/**
 * What a wipe removed. `block` is the directory of a published block. `entries` is a block's marker, and so perhaps its
 * allocations. `notes` is the block journal's sequence number.
 */
export type LossKind = Extract<Input, { readonly type: 'wiped' }>['lost'];

/** The dependencies of the functions that publish, close and withdraw blocks. */
export interface BlockContext {
  readonly files: Files;
  readonly place: RunPlace;
  readonly notes: BlockJournal;
  /** The cooldown of each pool, in milliseconds. Pools that are not listed use `restMs`. */
  readonly poolCooldowns: Map<string, number>;
  readonly restMs: number;
  /** Reads the wall clock in Unix milliseconds, for comparison with the timestamps of files. */
  readonly wallMs: () => number;
  /** By pool and block: the `previous` of its usage report. */
  readonly previous?: ReadonlyMap<string, ReadonlyMap<Cidr, number>>;
  /** Writes the claims of a block's durable addresses into its directory, before it opens. */
  readonly prepare?: ((block: BlockRef, directory: string) => FileError) | undefined;
  /** Restores the claims of a closed block's durable addresses, before it opens again. Returns false if that fails. */
  readonly restore?: ((block: BlockRef) => boolean) | undefined;
}

/** Opens a block. If a crash interrupted the block's withdrawal, it finishes that withdrawal instead. */
export function advancePublish(
  context: BlockContext,
  block: BlockRef,
  withdrawnBefore: boolean,
): BlockOutcome {
  const wipeOutcome = closeIfUnmarked(context, block);
  if (wipeOutcome !== undefined) return wipeOutcome;
  const phase = context.notes.get(block.pool, block.prefix);
  if (phase === 'removed' && !withdrawnBefore && !block.isNew)
    return advanceWithdrawal(context, block);
  // A block that was closed while its ownership was in doubt is not reopened here. It becomes reserve once empty.
  if (phase === 'draining' || phase === 'closed') return advanceWithdrawal(context, block);
  const state = stateOf(context, block);
  if (typeof state === 'object') return failedOutcome('look for the block', state.error);
  // The block was moved to draining/ without a note, perhaps by hand. It must not reopen, so withdraw it.
  if (state === 'draining') return advanceWithdrawal(context, block);
  if (state === 'open') return recordPhase(context, block, 'open') ?? { kind: 'published' };
  return detectWipe(context, block) ?? createBlock(context, block);
}

/** Builds a new block's directory in prepared/, and moves it into `area`. The block is open only in `blocks`. */
export function createBlock(
  context: BlockContext,
  block: BlockRef,
  area: Area = 'blocks',
): BlockOutcome {
  const { files, place } = context;
  const preparedDir = preparedBlockPath(context, block);
  const mkdirError =
    makeDirectories(files, [`${poolPath(place, block.pool)}/prepared`, preparedDir]) ??
    context.prepare?.(block, preparedDir);
  if (mkdirError !== undefined) return failedOutcome('prepare the block', mkdirError);
  const journalFailure = recordPhase(context, block, area === 'blocks' ? 'open' : 'closed');
  if (journalFailure !== undefined) return journalFailure;
  const prefix = prefixOf(block.prefix);
  const moveError =
    markBlock(files, place, block.pool, prefix) ??
    files.rename(preparedDir, blockPath(place, block.pool, area, prefix));
  return moveError === undefined
    ? { kind: 'published' }
    : failedOutcome('open the block', moveError);
}

/**
 * Closes a block that has lost its marker, and reports it as wiped. The missing marker persists, so no note is needed.
 */
function closeIfUnmarked(context: BlockContext, block: BlockRef): BlockOutcome | undefined {
  const { files, place } = context;
  const state = stateOf(context, block);
  if (state !== 'open' && state !== 'draining') return undefined;
  if (hasMarker(context, block)) return undefined;
  drainBlock(files, place, block.pool, prefixOf(block.prefix));
  return { kind: 'wiped', lost: 'entries' };
}

/** What a wipe has removed of this block, if anything. Changes nothing. */
export function detectLoss(context: BlockContext, block: BlockRef): LossKind | undefined {
  const state = stateOf(context, block);
  if (typeof state === 'object') return undefined;
  if (state !== 'absent') return hasMarker(context, block) ? undefined : 'entries';
  const wiped = detectWipe(context, block);
  return wiped?.kind === 'wiped' ? wiped.lost : undefined;
}

export function hasMarker({ files, place }: BlockContext, { pool, prefix }: BlockRef): boolean {
  return isMarked(files, place, pool, prefixOf(prefix));
}

/**
 * For a block whose directory is missing: `wiped` if a container may have one of its addresses, otherwise undefined.
 */
export function detectWipe(context: BlockContext, block: BlockRef): BlockOutcome | undefined {
  const { files, place, notes } = context;
  if (typeof files.lstat(preparedBlockPath(context, block)) !== 'string') return undefined;
  const phase = notes.get(block.pool, block.prefix);
  if (phase === 'removed') return undefined;
  const isMarkerLeft = isMarked(files, place, block.pool, prefixOf(block.prefix));
  if (phase !== undefined || isMarkerLeft) return { kind: 'wiped', lost: 'block' };
  return notes.isDirectoryLost && !block.isNew ? { kind: 'wiped', lost: 'notes' } : undefined;
}

/** Closes a block to new allocations, and keeps its existing ones. */
export function advanceClose(context: BlockContext, block: BlockRef): BlockOutcome {
  const phase = context.notes.get(block.pool, block.prefix);
  const next = phase === 'draining' || phase === 'removed' ? phase : 'closed';
  return moveToClosed(context, block, next) ?? { kind: 'closed' };
}

/** Advances the withdrawal of a block. Repeat it while it returns `waiting`. */
export function advanceWithdrawal(context: BlockContext, block: BlockRef): BlockOutcome {
  const { files, place, notes } = context;
  const cooldownMs = context.poolCooldowns.get(block.pool) ?? context.restMs;
  const isRemoved = notes.get(block.pool, block.prefix) === 'removed';
  const closeOutcome = moveToClosed(context, block, isRemoved ? 'removed' : 'draining');
  if (closeOutcome !== undefined) return closeOutcome;
  const prefix = prefixOf(block.prefix);
  const closingState = drainedState(files, place, block.pool, prefix, cooldownMs, context.wallMs());
  if (closingState.kind === 'busy')
    return waitingOutcome(`addresses still in use: ${closingState.taken}`);
  if (closingState.kind === 'resting' && !block.skipsCooldown)
    return { kind: 'waiting', reason: 'in cooldown', cooldownMs: closingState.leftMs };
  if (closingState.kind === 'failed') return failedOutcome('inspect the block', closingState.error);
  const outcome = recordPhase(context, block, 'removed') ?? removeEmptyBlock(context, block);
  const isWithdrawnInCooldown = outcome.kind === 'withdrawn' && closingState.kind === 'resting';
  return isWithdrawnInCooldown ? { kind: 'withdrawn', cooldownMs: closingState.leftMs } : outcome;
}

/** Removes a block that was seen empty, unless a missing marker shows that it is empty because of a wipe. */
function removeEmptyBlock(context: BlockContext, block: BlockRef): BlockOutcome {
  const { files, place } = context;
  const prefix = prefixOf(block.prefix);
  const preparedDir = preparedBlockPath(context, block);
  const wipeOutcome = closeIfUnmarked(context, block);
  if (wipeOutcome !== undefined) return wipeOutcome;
  const mkdirError = makeDirectories(files, [
    `${poolPath(place, block.pool)}/prepared`,
    preparedDir,
  ]);
  if (mkdirError !== undefined) return failedOutcome('remove the block', mkdirError);
  const removeError = removeDrained(files, place, block.pool, prefix);
  if (removeError !== undefined && removeError !== 'ENOENT') {
    files.rmdir(preparedDir);
    return (
      recordPhase(context, block, 'draining') ?? failedOutcome('remove the block', removeError)
    );
  }
  // Treat a missing marker as a wipe. It existed a moment ago, so another process is deleting symlinks right now.
  if (unmarkBlock(files, place, block.pool, prefix) === 'ENOENT') {
    recordPhase(context, block, 'closed');
    files.rmdir(preparedDir);
    return { kind: 'wiped', lost: 'entries' };
  }
  files.rmdir(preparedDir);
  return { kind: 'withdrawn' };
}

/**
 * Moves the block to draining/, and only then notes the phase, so that a failing database cannot keep it open. A block
 * that was moved without a note is not reopened either. Returns undefined on success.
 */
function moveToClosed(
  context: BlockContext,
  block: BlockRef,
  phase: BlockPhase,
): BlockOutcome | undefined {
  const state = stateOf(context, block);
  if (typeof state === 'object') return failedOutcome('look for the block', state.error);
  if (state === 'absent') return closeAbsentBlock(context, block, phase);
  const wipeOutcome = closeIfUnmarked(context, block);
  if (wipeOutcome !== undefined) return wipeOutcome;
  const { files, place } = context;
  const moveError =
    state === 'open' ? drainBlock(files, place, block.pool, prefixOf(block.prefix)) : undefined;
  const journalFailure = recordPhase(context, block, phase);
  return moveError === undefined ? journalFailure : failedOutcome('close the block', moveError);
}

/**
 * Closes or withdraws a block whose directory is missing. If a crash had interrupted the block's opening, that opening
 * is abandoned.
 */
function closeAbsentBlock(
  context: BlockContext,
  block: BlockRef,
  phase: BlockPhase,
): BlockOutcome | undefined {
  const { files, place, notes } = context;
  const wiped = detectWipe(context, block);
  if (wiped !== undefined) return wiped;
  const oldPhase = notes.get(block.pool, block.prefix);
  if (oldPhase === undefined && phase === 'closed') return undefined;
  const journalFailure =
    oldPhase === undefined ? undefined : recordPhase(context, block, 'removed');
  if (journalFailure !== undefined) return journalFailure;
  unmarkBlock(files, place, block.pool, prefixOf(block.prefix));
  files.rmdir(preparedBlockPath(context, block));
  return { kind: 'withdrawn' };
}

export function stateOf(context: BlockContext, block: BlockRef): ReturnType<typeof blockState> {
  return blockState(context.files, context.place, block.pool, prefixOf(block.prefix));
}

function preparedBlockPath({ place }: BlockContext, { pool, prefix }: BlockRef): string {
  return `${poolPath(place, pool)}/prepared/${blockName(prefixOf(prefix))}`;
}

export function recordPhase(
  context: BlockContext,
  block: BlockRef,
  phase: BlockPhase,
): BlockOutcome | undefined {
  const written = context.notes.set(block.pool, block.prefix, phase);
  return written.ok
    ? undefined
    : waitingOutcome(`cannot write the block journal to the database: ${written.error.message}`);
}

function makeDirectories(files: Files, paths: readonly string[]): FileError {
  for (const path of paths) {
    const error = files.mkdir(path);
    if (error !== undefined && error !== 'EEXIST') return error;
  }
  return undefined;
}

export function failedOutcome(what: string, error: FileError): BlockOutcome {
  return waitingOutcome(`cannot ${what}: ${error}`);
}

function waitingOutcome(reason: string): BlockOutcome {
  return { kind: 'waiting', reason };
}
