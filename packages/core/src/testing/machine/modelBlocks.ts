/** One block of a modelled run directory, and the steps that it takes: those of the agent's `rundir/blocks.ts`. */
import type { Cidr } from '../../address/types.ts';
import type { RunEvent } from '../contract/index.ts';
import type { ModelNotes } from './modelNotes.ts';

/** The state that the agent wants a block to reach. */
export type Goal = 'publish' | 'withdraw' | 'close' | 'reopen';

/** A block's directory and marker, and the running agent's goal for it. */
export interface ModelBlock {
  readonly block: number;
  readonly pool: string;
  readonly prefix: Cidr;
  where: 'absent' | 'open' | 'draining';
  /** True if the block's marker exists, which shows that no wipe has deleted its claims. */
  hasMarker: boolean;
  /** The block was prepared but not yet opened, so no container has an address in it. */
  isAside: boolean;
  /** True if the block was in reserve until this agent process decided to open it. */
  isNew: boolean;
  /** True if this agent process has reported the block's withdrawal, so that opening it again counts as a new block. */
  withdrawnHere: boolean;
  goal: Goal | undefined;
  used: number;
  freedMs: number;
}

/** The cooldown, in milliseconds. */
export const addressCooldownMs = 30_000;

/**
 * True if the agent cannot trust the block journal's entry that this block was withdrawn: the block should open, and
 * the run directory was wiped. The database may have been rolled back too, to a time before the block was reopened.
 */
export function isDoubtful(each: ModelBlock, notes: ModelNotes): boolean {
  const isToOpen = each.goal === 'publish' || each.goal === 'reopen';
  return isToOpen && !each.withdrawnHere && notes.isDirectoryLost;
}

type Lost = Extract<RunEvent, { readonly type: 'wiped' }>['lost'];
/** The result of one step: an event for the agent, or a state that needs no report. */
type Step = 'closed' | 'waiting' | Exclude<RunEvent, { readonly type: 'usage' | 'lossAccepted' }>;

/** Moves a block one step towards its block goal, and returns the result of that step. */
export function advance(each: ModelBlock, notes: ModelNotes, nowMs: number): Step {
  if (each.where !== 'absent' && !each.hasMarker) {
    each.where = 'draining';
    return wiped(each, 'entries');
  }
  if (each.goal === 'withdraw') return withdraw(each, notes, nowMs);
  if (each.goal === 'close') return close(each, notes);
  const note = notes.get(each.block);
  if (each.goal === 'reopen' && each.where === 'draining' && note !== 'removed') {
    if (!notes.set(each.block, 'open')) return 'waiting';
    each.where = 'open';
    return { type: 'published', pool: each.pool, prefix: each.prefix };
  }
  // Finish a withdrawal that an earlier agent process began.
  if (note === 'draining') return withdraw(each, notes, nowMs);
  const isAnew = each.isNew || (each.withdrawnHere && each.goal === 'publish');
  if (note === 'removed' && !isAnew) return withdraw(each, notes, nowMs);
  if (note === 'closed' || each.where === 'draining') return withdraw(each, notes, nowMs);
  const lossEvent = each.where === 'absent' ? lost(each, notes) : undefined;
  if (lossEvent !== undefined) return lossEvent;
  each.isAside = each.where === 'absent';
  if (!notes.set(each.block, 'open')) return 'waiting';
  each.isAside = false;
  each.hasMarker = true;
  each.where = 'open';
  return { type: 'published', pool: each.pool, prefix: each.prefix };
}

/** The `wiped` event for a block without a directory. Undefined if no container can have an address in it. */
function lost(each: ModelBlock, notes: ModelNotes): Step | undefined {
  const note = notes.get(each.block);
  if (each.isAside || note === 'removed') return undefined;
  if (note !== undefined || each.hasMarker) return wiped(each, 'block');
  return notes.isDirectoryLost && !each.isNew ? wiped(each, 'notes') : undefined;
}

function withdraw(each: ModelBlock, notes: ModelNotes, nowMs: number): Step {
  if (each.where === 'absent') return absent(each, notes);
  const isOut = notes.get(each.block) === 'removed';
  // Close the block first, so that a failed journal write cannot keep it open.
  each.where = 'draining';
  if (!notes.set(each.block, isOut ? 'removed' : 'draining')) return 'waiting';
  if (each.used > 0 || nowMs < each.freedMs + addressCooldownMs) return 'waiting';
  if (!notes.set(each.block, 'removed')) return 'waiting';
  return withdrawn(each);
}

function close(each: ModelBlock, notes: ModelNotes): Step {
  const note = notes.get(each.block);
  if (each.where === 'absent') {
    const isNew = note === undefined && lost(each, notes) === undefined;
    return isNew ? 'closed' : absent(each, notes);
  }
  const next = note === 'draining' || note === 'removed' ? note : 'closed';
  // Close the block first, so that a failed journal write cannot keep it open.
  each.where = 'draining';
  return notes.set(each.block, next) ? 'closed' : 'waiting';
}

function absent(each: ModelBlock, notes: ModelNotes): Step {
  const lossEvent = lost(each, notes);
  if (lossEvent !== undefined) return lossEvent;
  const isNoted = notes.get(each.block) !== undefined;
  return isNoted && !notes.set(each.block, 'removed') ? 'waiting' : withdrawn(each);
}

function withdrawn(each: ModelBlock): Step {
  each.where = 'absent';
  each.isAside = false;
  each.hasMarker = false;
  return { type: 'withdrawn', pool: each.pool, prefix: each.prefix };
}

function wiped({ pool, prefix }: ModelBlock, what: Lost): Step {
  return { type: 'wiped', pool, prefix, lost: what };
}
