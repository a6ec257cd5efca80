/** Drives each block to its last requested state, retrying at each poll until it gets there. */
import { ok, type Result } from '@hedgerow/core';
import { prefixOf } from '@hedgerow/core/address';
import { blockUsage, undrainBlock } from '@hedgerow/core/internal/claims';
import type { BlockUsage, Input } from '@hedgerow/core/internal/cluster';
import { type Diagnostic, waiting } from '@hedgerow/core/internal/diagnostics';
import {
  advanceClose,
  advancePublish,
  advanceWithdrawal,
  type BlockContext,
  type BlockOutcome,
  type BlockRef,
  failedOutcome,
  hasMarker,
  recordPhase,
  stateOf,
} from './blocks.ts';
import {
  advanceHandoverTarget,
  isClosedForVm,
  isUsedByVm,
  keepOfferIfClaimed,
  readIncomingHandover,
  withdrawOffer,
} from './handover.ts';
import { BlockRequests, keyOf } from './requests.ts';
import {
  allBlocks,
  createUsageReporter,
  isOpen,
  type ObservedBlock,
  readableBlocks,
  usageRowOf,
} from './usage.ts';

/** The keeper's reports to the reducer. */
export type KeeperEvent = Extract<
  Input,
  { readonly type: 'published' | 'withdrawn' | 'wiped' | 'lossAccepted' | 'lent' | 'usage' }
>;

/** Opens, closes and withdraws the blocks of one run directory. */
export interface BlockKeeper {
  /**
   * Lists and starts tracking all blocks in the run directory, including those of earlier members and unknown pools.
   * Call it once, first. Refuses if any part is unreadable, because untracked blocks would stay open.
   */
  discover(): Result<readonly BlockUsage[]>;
  publish(block: BlockRef): void;
  /** Opens a closed block again, with its existing allocations, even if its withdrawal has begun. */
  reopen(block: BlockRef): void;
  /**
   * Defers the opening of a block. The returned function opens the block, unless a later request for it has arrived, or
   * an operator has accepted its loss in a wipe.
   */
  defer(goal: 'publish' | 'reopen', block: BlockRef): () => void;
  /**
   * Closes a block. If this node is the source of a handover, the block closes only if the VM has its address. The
   * event `lent` then reports whether the VM has it.
   */
  close(block: BlockRef): void;
  withdraw(block: BlockRef): void;
  /** The blocks that the keeper tracks. */
  trackedBlocks(): readonly BlockRef[];
  /** Call it once the acceptance of these blocks' loss is stored. Withdraws them, so that they can be opened afresh. */
  lossAccepted(lost: readonly BlockRef[]): void;
  poll(): void;
  problems(): readonly Diagnostic[];
}

type BlockGoal = 'publish' | 'reopen' | 'close' | 'withdraw';

interface TrackedBlock extends BlockRef {
  goal: BlockGoal;
  /**
   * The result of the last step towards the goal. It is `found` if the block existed when the agent started, and the
   * reducer has not set a goal for it yet.
   */
  outcome: BlockOutcome | { readonly kind: 'found' };
}

/** Creates a keeper that tracks no blocks yet. */
export function createBlockKeeper(
  context: BlockContext,
  onEvent: (event: KeeperEvent) => void,
): BlockKeeper {
  const requests = new BlockRequests();
  const emit = withRequestNumbers(requests, onEvent);
  const { blocks, setGoal, advance, discover, poll } = createGoalTracker(context, emit);
  function withdraw(block: BlockRef): void {
    if (!hasAllocationsNow(context, blocks.get(keyOf(block)))) return setGoal('withdraw', block);
    poll();
    emit({ type: 'published', pool: block.pool, prefix: block.prefix });
  }
  return {
    discover,
    trackedBlocks: () => [...blocks.values()],
    lossAccepted(lost) {
      // Set the goals first, because the reducer may answer the event at once with a request to reopen a block.
      const accepted = lost.map((each) => withWithdrawGoal(requests.begin(each)));
      for (const block of accepted) blocks.set(keyOf(block), block);
      emit({ type: 'lossAccepted' });
      for (const block of accepted)
        if (blocks.get(keyOf(block)) === block) advance(keyOf(block), block);
    },
    publish: (block) => setGoal('publish', requests.begin(block)),
    reopen: (block) => setGoal('reopen', requests.begin(block)),
    defer: (goal, block) => requests.defer(block, (due) => setGoal(goal, requests.begin(due))),
    close: (block) => closeOrHandOver(context, requests.begin(block), emit, setGoal),
    withdraw: (block) => withdraw(requests.begin(block)),
    poll,
    problems: () => [...blocks.values()].flatMap(problemOf),
  };
}

/** The goal of each block, and the steps towards it. */
interface GoalTracker extends Pick<BlockKeeper, 'discover' | 'poll'> {
  readonly blocks: Map<string, TrackedBlock>;
  setGoal(goal: BlockGoal, block: BlockRef): void;
  advance(key: string, block: TrackedBlock): void;
}

function createGoalTracker(context: BlockContext, emit: (event: KeeperEvent) => void): GoalTracker {
  const blocks = new Map<string, TrackedBlock>();
  /**
   * The blocks that this process reported as withdrawn. Publishing one creates it anew instead of resuming its removal.
   */
  const withdrawn = new Set<string>();
  const reportUsage = createUsageReporter((all) => emit({ type: 'usage', blocks: all }));

  function setGoal(goal: BlockGoal, block: BlockRef): void {
    const key = keyOf(block);
    const tracked = blocks.get(key);
    // A wiped block takes no new goal, and its wipe is reported again. Only `reopen` ends a withdrawal.
    if (tracked?.outcome.kind === 'wiped') return emitOutcome(emit, tracked, tracked.outcome);
    if (tracked?.goal === 'withdraw' && (goal === 'publish' || goal === 'close')) return;
    advance(key, { ...block, goal, outcome: { kind: 'waiting', reason: '' } });
  }
  function advance(key: string, block: TrackedBlock): void {
    if (blocks.get(key)?.handover?.role === 'borrow' && !block.handover)
      withdrawOffer(context, block);
    block.outcome = advanceTowardGoal(context, block, withdrawn.has(key));
    blocks.set(key, block);
    if (isWithdrawalInDoubt(context, block, withdrawn.has(key)))
      emitOutcome(emit, block, journalLostOutcome);
    emitOutcome(emit, block, block.outcome);
    const { kind } = block.outcome;
    if (kind === 'withdrawn' && blocks.delete(key)) withdrawn.add(key);
    if (kind === 'published') withdrawn.delete(key);
  }
  /**
   * Returns a block's usage. It first tries again to move the block to its goal if the last attempt is unfinished. It
   * also does so if the block's directory or marker is missing, which detects a wipe.
   */
  function checkBlock(
    key: string,
    block: TrackedBlock,
    observed: ObservedBlock | undefined,
  ): readonly BlockUsage[] {
    const { kind } = block.outcome;
    // A block left by an earlier agent has no goal from the reducer yet, so act only if it has lost its marker.
    const isFound = kind === 'found' && observed?.isMarked !== false;
    const isIntact = observed?.isMarked === true || kind === 'wiped' || isFound;
    const isSettled = kind !== 'waiting' && isIntact;
    if (!isSettled) advance(key, block);
    // If `advance` has just run, `observed` is outdated, so use the block's new outcome to tell whether it is open.
    return observed
      ? [usageRowOf(observed, isSettled ? isOpen(observed) : block.outcome.kind === 'published')]
      : [];
  }
  function discover(): Result<readonly BlockUsage[]> {
    const existing = allBlocks(context);
    if (!existing.ok) return existing;
    for (const each of existing.value) {
      blocks.set(keyOf(each), trackFoundBlock(context, each));
      if (isHalfClosed(context, each)) setGoal('close', each);
    }
    return ok(existing.value.map((each) => usageOf(context, each)));
  }
  function poll(): void {
    const observed = readableBlocks(context);
    const untrackedBlocks = [...observed.values()].filter(
      (each) => isOpen(each) && !blocks.has(keyOf(each)),
    );
    const trackedUsage = [...blocks].flatMap(([key, block]) =>
      checkBlock(key, block, observed.get(key)),
    );
    reportUsage([...trackedUsage, ...untrackedBlocks.map((each) => usageRowOf(each, true))]);
  }
  return { blocks, setGoal, advance, discover, poll };
}

/** Tags each event about a block with the number of the reducer's request that it answers. */
function withRequestNumbers(
  requests: BlockRequests,
  emit: (event: KeeperEvent) => void,
): (event: KeeperEvent) => void {
  return (event) => {
    if (!('prefix' in event)) return emit(event);
    emit({ ...event, request: requests.numberOf(event) });
    if (event.type === 'withdrawn') requests.end(event);
  };
}

function closeOrHandOver(
  context: BlockContext,
  block: BlockRef,
  emit: (event: KeeperEvent) => void,
  setGoal: (goal: BlockGoal, block: BlockRef) => void,
): void {
  const { pool, prefix, handover } = block;
  if (handover?.role !== 'lend') return setGoal('close', block);
  if (isUsedByVm(context, block, handover.vm)) setGoal('close', block);
  emit({ type: 'lent', pool, prefix, isUsedByVm: isClosedForVm(context, block, handover.vm) });
}

function trackFoundBlock(context: BlockContext, { pool, prefix }: ObservedBlock): TrackedBlock {
  const handoverFields = readIncomingHandover(context, { pool, prefix });
  return { pool, prefix, ...handoverFields, goal: 'close', outcome: { kind: 'found' } };
}

function usageOf(context: BlockContext, { pool, prefix, used }: ObservedBlock): BlockUsage {
  const { handover } = readIncomingHandover(context, { pool, prefix });
  return { pool, prefix, used, ...(handover && { isBorrowed: true }) };
}

const journalLostOutcome = { kind: 'wiped', lost: 'notes' } as const;

/**
 * True if a block should open, but was withdrawn because of its phase in the block journal, after a wipe of the run
 * directory. That phase may be outdated: the database may have been rolled back to before the block was last opened.
 * The caller reports the wipe before the withdrawal, so that the block does not return to the reserve.
 */
function isWithdrawalInDoubt(
  { notes }: BlockContext,
  block: TrackedBlock,
  wasWithdrawn: boolean,
): boolean {
  const shouldOpen = block.goal === 'publish' || block.goal === 'reopen';
  return block.outcome.kind === 'withdrawn' && shouldOpen && !wasWithdrawn && notes.isDirectoryLost;
}

function withWithdrawGoal({ pool, prefix }: BlockRef): TrackedBlock {
  return { pool, prefix, goal: 'withdraw', outcome: { kind: 'waiting', reason: '' } };
}

/** Emits the outcomes that the reducer needs: `wiped`, `published` and `withdrawn`. */
function emitOutcome(
  emit: (event: KeeperEvent) => void,
  { pool, prefix }: BlockRef,
  outcome: BlockOutcome,
): void {
  const { kind } = outcome;
  if (kind === 'wiped') emit({ type: kind, pool, prefix, lost: outcome.lost });
  if (kind === 'published') emit({ type: kind, pool, prefix });
  if (kind === 'withdrawn')
    emit({
      type: kind,
      pool,
      prefix,
      ...(outcome.cooldownMs && { cooldownMs: outcome.cooldownMs }),
    });
}

function advanceTowardGoal(
  context: BlockContext,
  block: TrackedBlock,
  wasWithdrawn: boolean,
): BlockOutcome {
  if (block.goal === 'withdraw') return advanceWithdrawal(context, block);
  if (block.handover?.role === 'borrow')
    return advanceHandoverTarget(context, block, block.handover.vm);
  if (block.goal === 'close') return advanceClose(context, block);
  if (block.goal === 'publish') return advancePublish(context, block, wasWithdrawn);
  // Pass false for `withdrawnBefore`, because only `publish` may create a withdrawn block again.
  return advanceReopen(context, block) ?? advancePublish(context, block, false);
}

/** True if an earlier agent was killed while closing the block: its note says so, but it is still in blocks/. */
function isHalfClosed({ notes }: BlockContext, { pool, prefix, area }: ObservedBlock): boolean {
  return area === 'blocks' && (notes.get(pool, prefix) ?? 'open') !== 'open';
}

function problemOf({ pool, prefix, goal, outcome }: TrackedBlock): readonly Diagnostic[] {
  if (outcome.kind !== 'waiting') return [];
  if (outcome.cooldownMs !== undefined) {
    const seconds = Math.ceil(outcome.cooldownMs / 1000);
    return [waiting('run-directory', 'cooldown', { pool, prefix, seconds })];
  }
  const args = { action: goal, pool, prefix, detail: outcome.reason };
  return [waiting('run-directory', 'block', args)];
}

/**
 * True if the block has allocations right now, and so must not be withdrawn. The reducer may have requested the
 * withdrawal because of an outdated usage report.
 */
function hasAllocationsNow(context: BlockContext, tracked: TrackedBlock | undefined): boolean {
  if (tracked?.outcome.kind !== 'wiped' && keepOfferIfClaimed(context, tracked)) return true;
  if (tracked?.outcome.kind !== 'published') return false;
  const { pool, prefix } = tracked;
  const observed = blockUsage(context.files, context.place, pool, prefixOf(prefix));
  return typeof observed !== 'string' && observed.some(({ used }) => used > 0);
}

/**
 * Reopens a closed block with its allocations, as after a dispute. Returns undefined if the block is not closed and
 * intact. The block journal is updated before the directory moves. After a crash between these steps, the next start
 * finds the mismatch and withdraws the block.
 */
function advanceReopen(context: BlockContext, block: BlockRef): BlockOutcome | undefined {
  const { files, place, notes } = context;
  const canReopen = stateOf(context, block) === 'draining' && hasMarker(context, block);
  if (!canReopen || notes.get(block.pool, block.prefix) === 'removed') return undefined;
  if (context.restore?.(block) === false)
    return { kind: 'waiting', reason: 'cannot claim its durable addresses' };
  const journalFailure = recordPhase(context, block, 'open');
  if (journalFailure !== undefined) return journalFailure;
  const moveError = undrainBlock(files, place, block.pool, prefixOf(block.prefix));
  return moveError === undefined
    ? { kind: 'published' }
    : failedOutcome('open the block again', moveError);
}
