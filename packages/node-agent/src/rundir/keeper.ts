/** Keeps every block where it was last asked to be, looking again once per poll until it is there. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Cidr, formatPrefix, prefixOf } from '@hedgerow/core/address';
import {
  type Area,
  blockUsage,
  type FileErrorCode,
  listPools,
  type PublishedBlock,
  poolPath,
  undrainBlock,
} from '@hedgerow/core/claims';
import type { BlockUsage, Input } from '@hedgerow/core/cluster';
import { type Diagnostic, waiting } from '@hedgerow/core/internal/diagnostics';
import {
  type BlockContext,
  type BlockOutcome,
  type BlockRef,
  closeStep,
  failed,
  isWhole,
  noted,
  publishStep,
  stateOf,
  withdrawStep,
} from './blocks.ts';
import {
  borrowedFor,
  borrowStep,
  endOffer,
  isLentBy,
  isUsedBy,
  staysBorrowed,
} from './handover.ts';

/** What became of blocks. */
export type KeeperEvent =
  | {
      readonly type: 'published' | 'withdrawn';
      readonly pool: string;
      readonly prefix: Cidr;
    }
  | Extract<Input, { readonly type: 'wiped' | 'lossAccepted' | 'lent' }>
  /** Use of all blocks in the directory; told when it changed. */
  | { readonly type: 'usage'; readonly blocks: readonly BlockUsage[] };

/** The keeper. */
export interface BlockKeeper {
  /**
   * All blocks that lie in the directory, whoever put them there, also those of pools that this cluster does not have.
   * Their use is told from now on. To be called once, before anything else. Refused when a part of it cannot be read:
   * then blocks would stay open that nobody knows of.
   */
  find(): Result<readonly BlockUsage[]>;
  publish(block: BlockRef): void;
  /** The same for a block that was closed, with the addresses that it has. */
  reopen(block: BlockRef): void;
  /** One that lends is answered by `lent`, and does nothing unless that VM has the address. */
  close(block: BlockRef): void;
  withdraw(block: BlockRef): void;
  /** Blocks that it was asked to keep. */
  known(): readonly BlockRef[];
  /** An operator vouched for these lost blocks, and that is durable: they leave, to be opened anew when they are needed. */
  lossAccepted(lost: readonly BlockRef[]): void;
  poll(): void;
  problems(): readonly Diagnostic[];
}

type Goal = 'publish' | 'reopen' | 'close' | 'withdraw';

interface Kept extends BlockRef {
  goal: Goal;
  /** `found`: it lay there, and nobody has said yet where it should be. */
  outcome: BlockOutcome | { readonly kind: 'found' };
}

/** A block as it lies in the directory. */
interface Lying extends BlockUsage {
  readonly area: Area;
}

/** A keeper of no blocks yet. */
export function createBlockKeeper(
  context: BlockContext,
  emit: (event: KeeperEvent) => void,
): BlockKeeper {
  const blocks = new Map<string, Kept>();
  /** Blocks whose withdrawal was reported by this process: their next publication is a new one. */
  const withdrawn = new Set<string>();
  const tellUsage = usageTeller(emit);

  function aim(goal: Goal, block: BlockRef): void {
    const key = `${block.pool} ${block.prefix}`;
    const kept = blocks.get(key);
    // A wiped block stays an alarm, and one on its way out is not called back.
    if (kept?.outcome.kind === 'wiped') return tell(emit, kept, kept.outcome);
    if (kept?.goal === 'withdraw' && goal !== 'withdraw') return;
    advance(key, { ...block, goal, outcome: { kind: 'waiting', reason: '' } });
  }
  function advance(key: string, block: Kept): void {
    if (blocks.get(key)?.handover?.role === 'borrow' && !block.handover) endOffer(context, block);
    block.outcome = step(context, block, withdrawn.has(key));
    blocks.set(key, block);
    if (isDoubtful(context, block, withdrawn.has(key))) tell(emit, block, inDoubt);
    tell(emit, block, block.outcome);
    const { kind } = block.outcome;
    if (kind === 'withdrawn' && blocks.delete(key)) withdrawn.add(key);
    if (kind === 'published') withdrawn.delete(key);
  }
  /** Use of a block; a settled one that is not as it was takes its step again, which finds out why. */
  function look(key: string, block: Kept, seen: PublishedBlock | undefined): readonly BlockUsage[] {
    const { kind } = block.outcome;
    // Of what lay there at the start only a lost mark says something: nobody has said yet where it should be.
    const isFound = kind === 'found' && seen?.isMarked !== false;
    const isSound = seen?.isMarked === true || kind === 'wiped' || isFound;
    if (kind === 'waiting' || !isSound) advance(key, block);
    return seen === undefined ? [] : [{ pool: block.pool, prefix: block.prefix, used: seen.used }];
  }
  function find(): Result<readonly BlockUsage[]> {
    const there = allBlocks(context);
    if (!there.ok) return there;
    for (const each of there.value) {
      blocks.set(`${each.pool} ${each.prefix}`, asFound(context, each));
      if (isHalfClosed(context, each)) aim('close', each);
    }
    return ok(there.value.map((each) => usageOf(context, each)));
  }
  function poll(): void {
    const seen = seenBlocks(context, new Set([...blocks.values()].map(({ pool }) => pool)));
    tellUsage([...blocks].flatMap(([key, block]) => look(key, block, seen.get(key))));
  }
  return {
    find,
    known: () => [...blocks.values()],
    lossAccepted(lost) {
      emit({ type: 'lossAccepted' });
      for (const each of lost) advance(`${each.pool} ${each.prefix}`, onItsWayOut(each));
    },
    publish: (block) => aim('publish', block),
    reopen: (block) => aim('reopen', block),
    close: (block) => closeOrLend(context, block, emit, () => aim('close', block)),
    withdraw(block) {
      const kept = blocks.get(`${block.pool} ${block.prefix}`);
      if (!isInUse(context, kept)) return aim('withdraw', block);
      poll();
      emit({ type: 'published', pool: block.pool, prefix: block.prefix });
    },
    poll,
    problems: () => [...blocks.values()].flatMap(problemOf),
  };
}

function closeOrLend(
  context: BlockContext,
  block: BlockRef,
  emit: (event: KeeperEvent) => void,
  close: () => void,
): void {
  const { pool, prefix, handover } = block;
  if (handover?.role !== 'lend') return close();
  if (isUsedBy(context, block, handover.vm)) close();
  emit({ type: 'lent', pool, prefix, isUsedByVm: isLentBy(context, block, handover.vm) });
}

function asFound(context: BlockContext, { pool, prefix }: Lying): Kept {
  const borrowed = borrowedFor(context, { pool, prefix });
  return { pool, prefix, ...borrowed, goal: 'close', outcome: { kind: 'found' } };
}

function usageOf(context: BlockContext, { pool, prefix, used }: Lying): BlockUsage {
  const { handover } = borrowedFor(context, { pool, prefix });
  return { pool, prefix, used, ...(handover && { isBorrowed: true }) };
}

const inDoubt = { kind: 'wiped', lost: 'notes' } as const;

/**
 * True for a block that should open and is withdrawn by the word of a note alone, though the run directory is lost. The database may
 * have gone back too: to when the block was empty, before it was opened once more. The alarm goes first, so it stays committed.
 */
function isDoubtful({ notes }: BlockContext, block: Kept, wasWithdrawn: boolean): boolean {
  const isToOpen = block.goal === 'publish' || block.goal === 'reopen';
  return block.outcome.kind === 'withdrawn' && isToOpen && !wasWithdrawn && notes.isDirectoryLost;
}

function onItsWayOut({ pool, prefix }: BlockRef): Kept {
  return { pool, prefix, goal: 'withdraw', outcome: { kind: 'waiting', reason: '' } };
}

/** Tells the use of all blocks where it changed. */
function usageTeller(emit: (event: KeeperEvent) => void): (blocks: readonly BlockUsage[]) => void {
  let last = '[]';
  return (blocks) => {
    const text = JSON.stringify(blocks);
    if (text !== last) emit({ type: 'usage', blocks });
    last = text;
  };
}

/** Tells what became of a block, where that is news. */
function tell(
  emit: (event: KeeperEvent) => void,
  { pool, prefix }: BlockRef,
  outcome: BlockOutcome,
): void {
  const { kind } = outcome;
  if (kind === 'wiped') emit({ type: kind, pool, prefix, lost: outcome.lost });
  if (kind === 'published' || kind === 'withdrawn') emit({ type: kind, pool, prefix });
}

function step(context: BlockContext, block: Kept, wasWithdrawn: boolean): BlockOutcome {
  if (block.goal === 'withdraw') return withdrawStep(context, block);
  if (block.handover?.role === 'borrow') return borrowStep(context, block, block.handover.vm);
  if (block.goal === 'close') return closeStep(context, block);
  if (block.goal === 'publish') return publishStep(context, block, wasWithdrawn);
  // A withdrawn block stays withdrawn: the node may have asked before it got that report, and then releases the block.
  return reopenStep(context, block) ?? publishStep(context, block, false);
}

/** An earlier process was killed while it took the block out of the reach of new addresses. */
function isHalfClosed({ notes }: BlockContext, { pool, prefix, area }: Lying): boolean {
  return area === 'blocks' && (notes.get(pool, prefix) ?? 'open') !== 'open';
}

function problemOf({ pool, prefix, goal, outcome }: Kept): readonly Diagnostic[] {
  if (outcome.kind !== 'waiting') return [];
  if (outcome.cooldownMs !== undefined) {
    const seconds = Math.ceil(outcome.cooldownMs / 1000);
    return [waiting('run-directory', 'cooldown', { pool, prefix, seconds })];
  }
  const args = { action: goal, pool, prefix, detail: outcome.reason };
  return [waiting('run-directory', 'block', args)];
}

/** The count that led to a withdrawal may be a second old: an open block that is in use stays open. */
function isInUse(context: BlockContext, kept: Kept | undefined): boolean {
  if (kept?.outcome.kind !== 'wiped' && staysBorrowed(context, kept)) return true;
  if (kept?.outcome.kind !== 'published') return false;
  const { pool, prefix } = kept;
  const seen = blockUsage(context.files, context.place, pool, prefixOf(prefix));
  return typeof seen !== 'string' && seen.some(({ used }) => used > 0);
}

/** Every block in the directory. */
function seenBlocks(
  { files, place }: BlockContext,
  pools: ReadonlySet<string>,
): ReadonlyMap<string, PublishedBlock> {
  const seen = new Map<string, PublishedBlock>();
  for (const pool of pools) {
    const found = blockUsage(files, place, pool);
    if (typeof found === 'string') continue;
    for (const each of found) seen.set(`${pool} ${formatPrefix(each.block)}`, each);
  }
  return seen;
}

/** Every block in the directory, of every pool. */
function allBlocks({ files, place }: BlockContext): Result<readonly Lying[]> {
  const pools = listPools(files, place);
  if (typeof pools === 'string') return unreadable(place.boot, pools);
  const blocks: Lying[] = [];
  for (const pool of pools) {
    const there = blockUsage(files, place, pool);
    if (typeof there === 'string') return unreadable(poolPath(place, pool), there);
    for (const { block, area, used } of there)
      blocks.push({ pool, prefix: formatPrefix(block), area, used });
  }
  return ok(blocks);
}

function unreadable(path: string, error: FileErrorCode): Result<never> {
  const meaning =
    'so the addresses that containers of this node use are unknown; nothing was changed';
  return refuse(
    'run-directory',
    `Cannot read ${path}: ${error}, ${meaning}. Repair that directory.`,
  );
}

/**
 * How a block comes back that was closed while its addresses were disputed. Puts a block back that was closed, with the addresses that it
 * has. Undefined where there is none to put back. Noted first: killed between the two, a start finds an open block in the wrong place, and
 * lets it leave in good order. /
 */
function reopenStep(context: BlockContext, block: BlockRef): BlockOutcome | undefined {
  const { files, place, notes } = context;
  const isBack = stateOf(context, block) === 'draining' && isWhole(context, block);
  if (!isBack || notes.get(block.pool, block.prefix) === 'removed') return undefined;
  const unwritten = noted(context, block, 'open');
  if (unwritten !== undefined) return unwritten;
  const moved = undrainBlock(files, place, block.pool, prefixOf(block.prefix));
  return moved === undefined ? { kind: 'published' } : failed('open the block again', moved);
}
