/** One block of a modelled run directory, and the steps that it takes: those of the agent's `containers/rundir/blocks.ts`. */
import type { Cidr } from '../../address/types.ts';
import type { RunEvent } from '../contract/index.ts';
import type { ModelBlockJournal } from './modelNotes.ts';

/** The state that the agent wants a block to reach. */
export type Goal = 'publish' | 'withdraw' | 'close' | 'reopen';

/** A block's directory and marker, and the running agent's goal for it. */
export interface ModelBlock {
  readonly block: number;
  readonly pool: string;
  readonly prefix: Cidr;
  location: 'absent' | 'open' | 'draining';
  /** True if the block's marker exists, which shows that no wipe has deleted its claims. */
  hasMarker: boolean;
  /** The block was prepared but not yet opened, so no container has an address in it. */
  isStaged: boolean;
  /** True if the block was in reserve until this agent process decided to open it. */
  isNew: boolean;
  /** True if this agent process has reported the block's withdrawal, so that opening it again counts as a new block. */
  isWithdrawnThisStart: boolean;
  goal: Goal | undefined;
  used: number;
  lastReleaseMs: number;
}

/** The cooldown, in milliseconds. */
export const addressCooldownMs = 30_000;

/**
 * True if the agent cannot trust the block journal's entry that this block was withdrawn: the block should open, and
 * the run directory was wiped. The database may have been rolled back too, to a time before the block was reopened.
 */
export function isWithdrawalInDoubt(block: ModelBlock, notes: ModelBlockJournal): boolean {
  const shouldOpen = block.goal === 'publish' || block.goal === 'reopen';
  return shouldOpen && !block.isWithdrawnThisStart && notes.isDirectoryLost;
}

type LossKind = Extract<RunEvent, { readonly type: 'wiped' }>['lost'];
/** The result of one step: an event for the agent, or a state that needs no report. */
type BlockStepResult =
  'closed' | 'waiting' | Exclude<RunEvent, { readonly type: 'usage' | 'lossAccepted' }>;

/** Moves a block one step towards its block goal, and returns the result of that step. */
export function advanceBlock(
  block: ModelBlock,
  notes: ModelBlockJournal,
  nowMs: number,
): BlockStepResult {
  if (block.location !== 'absent' && !block.hasMarker) {
    block.location = 'draining';
    return wipedEvent(block, 'entries');
  }
  if (block.goal === 'withdraw') return withdraw(block, notes, nowMs);
  if (block.goal === 'close') return close(block, notes);
  const journalPhase = notes.get(block.block);
  if (block.goal === 'reopen' && block.location === 'draining' && journalPhase !== 'removed') {
    if (!notes.set(block.block, 'open')) return 'waiting';
    block.location = 'open';
    return { type: 'published', pool: block.pool, prefix: block.prefix };
  }
  // Finish a withdrawal that an earlier agent process began.
  if (journalPhase === 'draining') return withdraw(block, notes, nowMs);
  const opensAsNewBlock = block.isNew || (block.isWithdrawnThisStart && block.goal === 'publish');
  if (journalPhase === 'removed' && !opensAsNewBlock) return withdraw(block, notes, nowMs);
  if (journalPhase === 'closed' || block.location === 'draining')
    return withdraw(block, notes, nowMs);
  const lossEvent = block.location === 'absent' ? detectLoss(block, notes) : undefined;
  if (lossEvent !== undefined) return lossEvent;
  block.isStaged = block.location === 'absent';
  if (!notes.set(block.block, 'open')) return 'waiting';
  block.isStaged = false;
  block.hasMarker = true;
  block.location = 'open';
  return { type: 'published', pool: block.pool, prefix: block.prefix };
}

/** The `wiped` event for a block without a directory. Undefined if no container can have an address in it. */
function detectLoss(block: ModelBlock, notes: ModelBlockJournal): BlockStepResult | undefined {
  const note = notes.get(block.block);
  if (block.isStaged || note === 'removed') return undefined;
  if (note !== undefined || block.hasMarker) return wipedEvent(block, 'block');
  return notes.isDirectoryLost && !block.isNew ? wipedEvent(block, 'notes') : undefined;
}

function withdraw(block: ModelBlock, notes: ModelBlockJournal, nowMs: number): BlockStepResult {
  if (block.location === 'absent') return withdrawAbsent(block, notes);
  const isRemoved = notes.get(block.block) === 'removed';
  // Close the block first, so that a failed journal write cannot keep it open.
  block.location = 'draining';
  if (!notes.set(block.block, isRemoved ? 'removed' : 'draining')) return 'waiting';
  if (block.used > 0 || nowMs < block.lastReleaseMs + addressCooldownMs) return 'waiting';
  if (!notes.set(block.block, 'removed')) return 'waiting';
  return markWithdrawn(block);
}

function close(block: ModelBlock, notes: ModelBlockJournal): BlockStepResult {
  const note = notes.get(block.block);
  if (block.location === 'absent') {
    const isNew = note === undefined && detectLoss(block, notes) === undefined;
    return isNew ? 'closed' : withdrawAbsent(block, notes);
  }
  const nextPhase = note === 'draining' || note === 'removed' ? note : 'closed';
  // Close the block first, so that a failed journal write cannot keep it open.
  block.location = 'draining';
  return notes.set(block.block, nextPhase) ? 'closed' : 'waiting';
}

function withdrawAbsent(block: ModelBlock, notes: ModelBlockJournal): BlockStepResult {
  const lossEvent = detectLoss(block, notes);
  if (lossEvent !== undefined) return lossEvent;
  const isInJournal = notes.get(block.block) !== undefined;
  return isInJournal && !notes.set(block.block, 'removed') ? 'waiting' : markWithdrawn(block);
}

function markWithdrawn(block: ModelBlock): BlockStepResult {
  block.location = 'absent';
  block.isStaged = false;
  block.hasMarker = false;
  return { type: 'withdrawn', pool: block.pool, prefix: block.prefix };
}

function wipedEvent({ pool, prefix }: ModelBlock, lossKind: LossKind): BlockStepResult {
  return { type: 'wiped', pool, prefix, lost: lossKind };
}
