/**
 * Brings blocks into the run directory and out of it, so that a crash at any step is told from a wipe.
 *
 * Publish: make the directory aside, note `open`, make the mark, rename the directory into place. Withdraw: note
 * `draining`, rename to draining/, wait until empty and rested, note `removed`, make a directory aside, rmdir the
 * block, remove the mark, rmdir what is aside. A note of another boot counts as none.
 *
 * - A block that is there has its mark at every step. Without it somebody removed links below the run directory,
 *   and entries with them: it takes no new addresses, and is never withdrawn.
 * - What lies aside proves that no container has an address of the block: it was never in place, or was seen empty.
 *   So a restart may begin anew. A block of which only a note or a mark is left was wiped.
 */
import { type Cidr, prefixOf } from '@hedgerow/core/address';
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
} from '@hedgerow/core/claims';
import type { Input } from '@hedgerow/core/cluster';
import type { HandoverRole } from '@hedgerow/core/internal/nameFiles';
import type { BlockNotes, BlockPhase } from './blockNotes.ts';

/** One block of one pool. */
export interface BlockRef {
  readonly pool: string;
  readonly prefix: Cidr;
  /** The reducer's number for this request. Answers name it. */
  readonly request?: number;
  /** It was in reserve a moment ago: whatever the run directory has lost, no container has an address of it. */
  readonly isNew?: boolean;
  /** Its one address moves with its name, so it is withdrawn without a cooldown. */
  readonly skipsCooldown?: boolean;
  /** It is closed for the handover of a VM's address. */
  readonly handover?: HandoverRole;
}

/**
 * Where a block stands after a step.
 * - `waiting`: not yet; `reason` says why, `cooldownMs` is set if only the cooldown is left, and the same call may be repeated.
 * - `wiped`: containers may use addresses of it that look free; `lost` says what is gone without our doing.
 */
export type BlockOutcome =
  | { readonly kind: 'published' | 'closed' | 'withdrawn' }
  | { readonly kind: 'wiped'; readonly lost: Lost }
  | { readonly kind: 'waiting'; readonly reason: string; readonly cooldownMs?: number };

/** The block that was published on this boot, its mark and so its entries, or the number of the notes. */
export type Lost = Extract<Input, { readonly type: 'wiped' }>['lost'];

/** What the steps need. */
export interface BlockContext {
  readonly files: Files;
  readonly place: RunPlace;
  readonly notes: BlockNotes;
  /** How long a freed address is not given again, by pool; the others have `restMs`. */
  readonly poolRests: Map<string, number>;
  readonly restMs: number;
  /** Wall clock, milliseconds since the epoch, as file times have it. */
  readonly wallMs: () => number;
  /** Writes the claims of a block's durable addresses into its directory, before it opens. */
  readonly prepare?: ((block: BlockRef, directory: string) => FileError) | undefined;
}

/** Opens a block. `withdrawn` when a withdrawal was under way before a crash: it is finished instead. */
export function publishStep(
  context: BlockContext,
  block: BlockRef,
  withdrawnBefore: boolean,
): BlockOutcome {
  const emptied = unmarkedStep(context, block);
  if (emptied !== undefined) return emptied;
  const phase = context.notes.get(block.pool, block.prefix);
  if (phase === 'removed' && !withdrawnBefore && !block.isNew) return withdrawStep(context, block);
  // Closed while its owner was in doubt: it is not opened again, and comes back as reserve once it is empty.
  if (phase === 'draining' || phase === 'closed') return withdrawStep(context, block);
  const state = stateOf(context, block);
  if (typeof state === 'object') return failed('look for the block', state.error);
  // Somebody moved it by hand: it cannot be opened again, so it leaves in good order.
  if (state === 'draining') return withdrawStep(context, block);
  if (state === 'open') return noted(context, block, 'open') ?? { kind: 'published' };
  return wipedStep(context, block) ?? openAside(context, block);
}

/** Puts a new block in place: open, or closed from the start. */
export function openAside(
  context: BlockContext,
  block: BlockRef,
  area: Area = 'blocks',
): BlockOutcome {
  const { files, place } = context;
  const aside = asidePath(context, block);
  const made =
    makeAll(files, [`${poolPath(place, block.pool)}/prepared`, aside]) ??
    context.prepare?.(block, aside);
  if (made !== undefined) return failed('prepare the block', made);
  const unwritten = noted(context, block, area === 'blocks' ? 'open' : 'closed');
  if (unwritten !== undefined) return unwritten;
  const prefix = prefixOf(block.prefix);
  const moved =
    markBlock(files, place, block.pool, prefix) ??
    files.rename(aside, blockPath(place, block.pool, area, prefix));
  return moved === undefined ? { kind: 'published' } : failed('open the block', moved);
}

/** A block that is there without its mark: stops new addresses. No note is needed, the mark never comes back. */
function unmarkedStep(context: BlockContext, block: BlockRef): BlockOutcome | undefined {
  const { files, place } = context;
  const state = stateOf(context, block);
  if (state !== 'open' && state !== 'draining') return undefined;
  if (isWhole(context, block)) return undefined;
  drainBlock(files, place, block.pool, prefixOf(block.prefix));
  return { kind: 'wiped', lost: 'entries' };
}

/** What is gone of a block without our doing. Looks, and changes nothing. */
export function lossOf(context: BlockContext, block: BlockRef): Lost | undefined {
  const state = stateOf(context, block);
  if (typeof state === 'object') return undefined;
  if (state !== 'absent') return isWhole(context, block) ? undefined : 'entries';
  const wiped = wipedStep(context, block);
  return wiped?.kind === 'wiped' ? wiped.lost : undefined;
}

export function isWhole({ files, place }: BlockContext, { pool, prefix }: BlockRef): boolean {
  return isMarked(files, place, pool, prefixOf(prefix));
}

/** A block that is nowhere: undefined when nobody can have an address of it. */
export function wipedStep(context: BlockContext, block: BlockRef): BlockOutcome | undefined {
  const { files, place, notes } = context;
  if (typeof files.lstat(asidePath(context, block)) !== 'string') return undefined;
  const phase = notes.get(block.pool, block.prefix);
  if (phase === 'removed') return undefined;
  const isLeft = isMarked(files, place, block.pool, prefixOf(block.prefix));
  if (phase !== undefined || isLeft) return { kind: 'wiped', lost: 'block' };
  return notes.isDirectoryLost && !block.isNew ? { kind: 'wiped', lost: 'notes' } : undefined;
}

/** Stops new addresses and keeps those there are. */
export function closeStep(context: BlockContext, block: BlockRef): BlockOutcome {
  const phase = context.notes.get(block.pool, block.prefix);
  const next = phase === 'draining' || phase === 'removed' ? phase : 'closed';
  return moveAside(context, block, next) ?? { kind: 'closed' };
}

/** One look at a block on its way out; repeat it while it answers `waiting`. */
export function withdrawStep(context: BlockContext, block: BlockRef): BlockOutcome {
  const { files, place, notes } = context;
  const restMs = block.skipsCooldown ? 0 : (context.poolRests.get(block.pool) ?? context.restMs);
  const isOut = notes.get(block.pool, block.prefix) === 'removed';
  const stopped = moveAside(context, block, isOut ? 'removed' : 'draining');
  if (stopped !== undefined) return stopped;
  const prefix = prefixOf(block.prefix);
  const drained = drainedState(files, place, block.pool, prefix, restMs, context.wallMs());
  if (drained.kind === 'busy') return waiting(`addresses still in use: ${drained.taken}`);
  if (drained.kind === 'resting')
    return { kind: 'waiting', reason: 'in cooldown', cooldownMs: drained.leftMs };
  if (drained.kind === 'failed') return failed('inspect the block', drained.error);
  return noted(context, block, 'removed') ?? remove(context, block);
}

/** Removes a block that was seen empty, unless its entries were removed before it was. */
function remove(context: BlockContext, block: BlockRef): BlockOutcome {
  const { files, place } = context;
  const prefix = prefixOf(block.prefix);
  const aside = asidePath(context, block);
  const emptied = unmarkedStep(context, block);
  if (emptied !== undefined) return emptied;
  const made = makeAll(files, [`${poolPath(place, block.pool)}/prepared`, aside]);
  if (made !== undefined) return failed('remove the block', made);
  const removed = removeDrained(files, place, block.pool, prefix);
  if (removed !== undefined && removed !== 'ENOENT') {
    files.rmdir(aside);
    return noted(context, block, 'draining') ?? failed('remove the block', removed);
  }
  // The mark was there a moment ago: somebody is removing links just now.
  if (unmarkBlock(files, place, block.pool, prefix) === 'ENOENT') {
    noted(context, block, 'closed');
    files.rmdir(aside);
    return { kind: 'wiped', lost: 'entries' };
  }
  files.rmdir(aside);
  return { kind: 'withdrawn' };
}

/**
 * Moves the block out of the reach of new addresses and notes the phase, in this order: a database that refuses the note
 * must not keep the block open. One that was moved without a note is not opened again either. Undefined is success.
 */
function moveAside(
  context: BlockContext,
  block: BlockRef,
  phase: BlockPhase,
): BlockOutcome | undefined {
  const state = stateOf(context, block);
  if (typeof state === 'object') return failed('look for the block', state.error);
  if (state === 'absent') return absent(context, block, phase);
  const emptied = unmarkedStep(context, block);
  if (emptied !== undefined) return emptied;
  const { files, place } = context;
  const moved =
    state === 'open' ? drainBlock(files, place, block.pool, prefixOf(block.prefix)) : undefined;
  const unwritten = noted(context, block, phase);
  return moved === undefined ? unwritten : failed('close the block', moved);
}

/** A block that was never in place may be closed too: then it never comes into place. */
function absent(
  context: BlockContext,
  block: BlockRef,
  phase: BlockPhase,
): BlockOutcome | undefined {
  const { files, place, notes } = context;
  const wiped = wipedStep(context, block);
  if (wiped !== undefined) return wiped;
  const before = notes.get(block.pool, block.prefix);
  if (before === undefined && phase === 'closed') return undefined;
  const unwritten = before === undefined ? undefined : noted(context, block, 'removed');
  if (unwritten !== undefined) return unwritten;
  unmarkBlock(files, place, block.pool, prefixOf(block.prefix));
  files.rmdir(asidePath(context, block));
  return { kind: 'withdrawn' };
}

export function stateOf(context: BlockContext, block: BlockRef): ReturnType<typeof blockState> {
  return blockState(context.files, context.place, block.pool, prefixOf(block.prefix));
}

function asidePath({ place }: BlockContext, { pool, prefix }: BlockRef): string {
  return `${poolPath(place, pool)}/prepared/${blockName(prefixOf(prefix))}`;
}

export function noted(
  context: BlockContext,
  block: BlockRef,
  phase: BlockPhase,
): BlockOutcome | undefined {
  const written = context.notes.set(block.pool, block.prefix, phase);
  return written.ok
    ? undefined
    : waiting(`cannot write the block journal to the database: ${written.error.message}`);
}

function makeAll(files: Files, paths: readonly string[]): FileError {
  for (const path of paths) {
    const error = files.mkdir(path);
    if (error !== undefined && error !== 'EEXIST') return error;
  }
  return undefined;
}

export function failed(what: string, error: FileError): BlockOutcome {
  return waiting(`cannot ${what}: ${error}`);
}

function waiting(reason: string): BlockOutcome {
  return { kind: 'waiting', reason };
}
