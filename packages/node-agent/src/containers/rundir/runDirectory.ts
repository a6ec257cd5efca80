/**
 * The agent's side of the run directory. It opens and withdraws blocks, reports their usage and the waiting ADDs, and
 * detects a wipe. It takes no part in allocation: plugins claim addresses in the directory themselves.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Cidr, prefixOf } from '@hedgerow/core/address';
import { defaultRestMs } from '@hedgerow/core/internal/book';
import {
  areRecordsComplete,
  type BlockStock,
  countFreeByBlock,
  type Files,
  runPlace,
  unwritableText,
} from '@hedgerow/core/internal/claims';
import { type BlockUsage, type Input, usageEveryMs } from '@hedgerow/core/internal/cluster';
import { type Diagnostic, waiting } from '@hedgerow/core/internal/diagnostics';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { GcReport } from '../../contract/addresses.ts';
import { detach } from '../../support/bugs.ts';
import { oncePerTurn } from '../../support/turns.ts';
import { machineNamespaces, type Namespaces, scanAddresses } from '../leaks/index.ts';
import { type NoteStore, readBlockJournal } from './blockJournal.ts';
import type { BlockContext, BlockRef } from './blocks.ts';
import { createLayout, type Layout, maintainLayout } from './directoryLayout.ts';
import type { DurableAddresses } from './durable.ts';
import {
  createHeartbeat,
  type Heartbeat,
  type HeartbeatIdentity,
  type Readiness,
} from './heartbeat.ts';
import { type BlockKeeper, createBlockKeeper, type KeeperEvent } from './keeper.ts';
import { createLossHandler, type LossHandler, type LossOptions } from './loss.ts';
import { removeOldBoots } from './oldBoots.ts';
import { readBootId, readUptimeSeconds, rootProblem } from './prepareRoot.ts';
import { createRunDirAddresses, type RunDirAddresses } from './runAddresses.ts';
import { createUpkeep, type Upkeep } from './upkeep.ts';
import { WaitingAdds, type WaitingAddsContext } from './waiters.ts';

/** The run directory's events. Each can be passed to the reducer unchanged. */
export type RunEvent = KeeperEvent | Extract<Input, { readonly type: 'wanted' }>;

/** The number of polls between cleanups. Leftover files and leaks are rare, so once a minute is enough. */
const pollsPerUpkeep = 60;

/** What `createRunDirectory` needs. */
export interface RunDirectoryOptions
  extends Pick<HeartbeatIdentity, 'member' | 'name' | 'cluster'> {
  readonly runDir: string;
  readonly files: Files;
  readonly notes: NoteStore;
  readonly durable?: DurableAddresses;
  readonly prepare?: BlockContext['prepare'];
  readonly restore?: BlockContext['restore'];
  readonly pools: readonly Pool[];
  /** The cooldown of pools that set none. Default 30 s. */
  readonly restMs?: number;
  /** Called asynchronously, never from within a method of the run directory, and not after `stop`. */
  readonly onEvent: (event: RunEvent) => void;
  /** Called synchronously, before agent.json is rewritten, after a suspension of more than half of `forgetRestMs`. */
  readonly onSuspended?: () => void;
  /** Called with a message when plugins can no longer use the directory, and with '' when they can again. */
  readonly onWriteProblem?: (problem: string) => void;
  /** The boot id. The default is this machine's. */
  readonly bootId?: string;
  readonly uptimeSeconds?: () => number;
  readonly wallMs?: () => number;
  /** The hold-down. Plugins stop allocating after half of it without a heartbeat. Default 24 h. */
  readonly forgetRestMs?: number;
  /** Whether to release the addresses of attachments whose namespace is gone. Default true. */
  readonly collectsLeaks?: boolean;
  /** A callback that each leak scan awaits, even if `collectsLeaks` is false. */
  readonly onScan?: () => Promise<void>;
  /** Inspects network namespaces. The default inspects those of this machine. */
  readonly namespaces?: Namespaces;
  /** Lists the addresses that are live in other namespaces. Default: `scanAddresses`. */
  readonly inUse?: LossOptions['inUse'];
  /** Reads a monotonic clock. */
  readonly nowMs?: () => number;
  /** The interval between polls. */
  readonly pollMs?: number;
}

/** The agent's handle on the run directory, which it watches until `stop` is called. */
export interface RunDirectory extends RunDirAddresses {
  /** Lists all existing blocks, whichever agent opened them, and starts reporting usage. Refusal: `run-directory`. */
  discoverBlocks(): Result<readonly BlockUsage[]>;
  /**
   * Opens a committed block. Emits `published`, `wiped`, or `withdrawn` if a crash had interrupted a withdrawal.
   * Reports its usage before the next poll, because a block from an earlier start may already be full.
   */
  publish(block: BlockRef): void;
  /** Opens a closed block again, with its existing allocations. Emits the same events as `publish`. */
  reopen(block: BlockRef): void;
  /**
   * Defers a `publish` or `reopen`, and returns a function that opens the block. That function does nothing if a later
   * request for the block has arrived, or if an operator has since accepted that a wipe destroyed the block.
   */
  defer: BlockKeeper['defer'];
  /** Closes a block to new allocations. Reports its usage before the next poll, for alarms that count addresses. */
  close(block: BlockRef): void;
  /** Removes a block once it is empty and past its cooldown. Emits `withdrawn`, or `published` if it is in use. */
  withdraw(block: BlockRef): void;
  /** Counts the free addresses in each block of a pool now, omitting `excluded`. `only` selects a single block. */
  countFree(pool: string, excluded: readonly Cidr[], only?: Cidr): readonly BlockStock[];
  /** Updates agent.json, from which plugins take the reasons for a failed allocation. */
  setReadiness(readiness: Readiness): void;
  /** True once plugins allocate no more, from `block` or from any, because the blocks have been unconfirmed for too long. */
  hasExpired(block?: Cidr): boolean;
  /** Writes the pool files for plugins. False if that failed; it is retried at each poll. */
  setPools(pools: readonly Pool[]): boolean;
  /** Sets how many addresses of each block of a pool are remembered for named containers. Usage reports include that. */
  setPrevious(pool: string, counts: ReadonlyMap<Cidr, number>): void;
  /** Looks now for leaks, and for files that interrupted plugin calls left. With `isDryRun`, it removes nothing. */
  collect(isDryRun: boolean): Promise<GcReport>;
  /** Reports and accepts what a wipe has removed. */
  readonly loss: LossHandler;
  /** Lists the run directory's failures and unfinished work, as diagnostics for the operator. */
  problems(): readonly Diagnostic[];
  /** Sets the listener that is called, asynchronously, at each poll and after the ADD of a sticky name. */
  onNamesChanged(listener: () => void): void;
  /** Reads the run directory now, instead of at the next periodic poll. */
  poll(): void;
  /** Counts the addresses in use now, which is a small part of a poll. */
  countUsage(): void;
  /** Stops watching. `why` is the reason that plugins report from now on; by default, that the agent is stopped. */
  stop(why?: string): void;
}

/** Prepares the directory and starts watching it. Refusals: `run-directory`, and those of the note store. */
export function createRunDirectory(options: RunDirectoryOptions): Result<RunDirectory> {
  const { files, runDir: root } = options;
  const bootId = options.bootId ?? readBootId();
  const place = runPlace(root, bootId);
  if (place === undefined) return refuse('run-directory', `"${bootId}" is not a boot id.`);
  const restMs = options.restMs ?? defaultRestMs;
  const layout = { files, root, place, pools: options.pools, restMs };
  const created = createLayout(layout);
  if (!created.ok) return created;
  const notes = readBlockJournal(options.notes, bootId, files, place);
  if (!notes.ok) return notes;
  const wallMs = options.wallMs ?? Date.now;
  const context = { files, place, notes: notes.value, poolCooldowns: new Map(), restMs, wallMs };
  return ok(
    start(
      options,
      layout,
      { ...context, prepare: options.prepare, restore: options.restore },
      bootId,
    ),
  );
}

/** Removes the files of earlier boots in the background. Its problems are added to the returned list when it ends. */
function startBootCleanup(
  { member, runDir }: RunDirectoryOptions,
  { files }: BlockContext,
  bootId: string,
): readonly Diagnostic[] {
  const problems: Diagnostic[] = [];
  detach(removeOldBoots(files, runDir, { member, bootId }).then((all) => problems.push(...all)));
  return problems;
}

function start(
  options: RunDirectoryOptions,
  layout: Layout,
  context: BlockContext,
  bootId: string,
): RunDirectory {
  const { files, place, wallMs } = context;
  const { namespaces = machineNamespaces } = options;
  const { nowMs = () => performance.now(), collectsLeaks = true, onScan } = options;
  let stopped = false;
  const emit = (event: RunEvent): void => {
    setImmediate(() => {
      if (!stopped) options.onEvent(event);
    });
  };
  const cleanupProblems = startBootCleanup(options, context, bootId);
  const heartbeat = startHeartbeat(options, bootId);
  const previousAddressCounts = new Map<string, ReadonlyMap<Cidr, number>>();
  const keeper = createBlockKeeper({ ...context, previous: previousAddressCounts }, emit);
  const onRequest: WaitingAddsContext['onRequest'] = (request) =>
    emit({ type: 'wanted', ...request });
  const waiters = new WaitingAdds({ files, place, nowMs, reportUsage: keeper.poll, onRequest });
  let onNamesChanged: (() => void) | undefined;
  const notifyNames = oncePerTurn(() => onNamesChanged?.());
  const watch = maintainLayout(layout, context, waiters, notifyNames);
  const upkeep = createUpkeep({ files, place, namespaces, wallMs, nowMs, collectsLeaks, onScan });
  let polls = 0;
  const reportWriteProblem = createWriteProblemReporter(context, options.onWriteProblem);
  function poll(): void {
    notifyNames();
    keeper.poll();
    for (const each of [watch, waiters]) each.check();
    heartbeat.beat();
    reportWriteProblem(heartbeat);
    if (++polls % pollsPerUpkeep === 0) detach(upkeep.runPeriodic());
  }
  const checkSoon = oncePerTurn(() => stopped || waiters.onBlockChange());
  const timer = setInterval(poll, options.pollMs ?? usageEveryMs);
  return {
    discoverBlocks: keeper.discover,
    ...blockRequestMethods(keeper, checkSoon),
    countFree: createFreeCounter(context),
    setReadiness: withFollowUp(heartbeat.set, ({ pools }) => waiters.setPoolStatus(pools)),
    hasExpired: heartbeat.hasExpired,
    ...createRunDirAddresses(files, place, namespaces, upkeep.claims, options.durable),
    setPools: watch.setPools,
    setPrevious: (pool, counts) => void previousAddressCounts.set(pool, counts),
    collect: upkeep.collect,
    loss: buildLossHandler(options, context, keeper, upkeep),
    problems: () => [...keeper.problems(), ...fileProblems(context, heartbeat), ...cleanupProblems],
    poll,
    countUsage: keeper.poll,
    onNamesChanged(listener) {
      onNamesChanged = listener;
    },
    stop(why) {
      stopped = true;
      clearInterval(timer);
      for (const each of [watch, waiters, upkeep]) each.stop();
      heartbeat.stop(why);
    },
  };
}

function blockRequestMethods(
  keeper: BlockKeeper,
  checkSoon: () => void,
): Pick<RunDirectory, 'publish' | 'reopen' | 'defer' | 'close' | 'withdraw'> {
  return {
    publish: withFollowUp(keeper.publish, checkSoon),
    reopen: withFollowUp(keeper.reopen, checkSoon),
    defer: (goal, block) => withFollowUp<void>(keeper.defer(goal, block), checkSoon),
    close: withFollowUp(keeper.close, checkSoon),
    withdraw: keeper.withdraw,
  };
}

function startHeartbeat(options: RunDirectoryOptions, bootId: string): Heartbeat {
  const { files, member, name, cluster, runDir, uptimeSeconds = readUptimeSeconds } = options;
  const { forgetRestMs = 24 * 3_600_000, onSuspended } = options;
  const ids = { member, name, bootId, ...(cluster && { cluster }) };
  const identity = { ...ids, forgetRestMs };
  return createHeartbeat(files, runDir, identity, uptimeSeconds, onSuspended);
}

function createFreeCounter({ files, place, wallMs }: BlockContext): RunDirectory['countFree'] {
  return (pool, excluded, only) =>
    countFreeByBlock(
      files,
      place,
      pool,
      excluded.map(prefixOf),
      wallMs(),
      only === undefined ? only : prefixOf(only),
    );
}

function buildLossHandler(
  { namespaces = machineNamespaces, inUse = scanAddresses }: RunDirectoryOptions,
  context: BlockContext,
  keeper: BlockKeeper,
  upkeep: Upkeep,
): LossHandler {
  return createLossHandler({
    context,
    namespaces,
    inUse,
    trackedBlocks: keeper.trackedBlocks,
    onAccepted(lost) {
      keeper.lossAccepted(lost);
      upkeep.sweep();
    },
  });
}

function withFollowUp<T>(action: (value: T) => void, next: (value: T) => void): (value: T) => void {
  return (value) => {
    action(value);
    next(value);
  };
}

type RunDirContext = Pick<BlockContext, 'files' | 'place'>;

/** Why plugins cannot allocate, if so: the directory is unwritable, or unsafe because other users could write to it. */
function writeAccessProblems(
  { files, place: { root } }: RunDirContext,
  { failure }: Heartbeat,
): readonly Diagnostic[] {
  if (failure !== undefined)
    return [waiting('run-directory', 'unwritable', { detail: unwritableText(failure) })];
  const problem = rootProblem(files, root);
  if (problem === undefined) return [];
  return [waiting('run-directory', 'unsafe', { path: root, detail: problem })];
}

/** Lists the problems with the run directory's files, as diagnostics for the operator. */
function fileProblems(
  { files, place }: RunDirContext,
  heartbeat: Heartbeat,
): readonly Diagnostic[] {
  const problems = writeAccessProblems({ files, place }, heartbeat);
  // Report if the files that name the holders were deleted. Their addresses stay allocated, because the containers may
  // still run.
  if (areRecordsComplete(files, place)) return problems;
  return [...problems, waiting('run-directory', 'records-lost', {})];
}

/** Returns a function that calls `onWriteProblem` whenever the result of `writeAccessProblems` changes. */
function createWriteProblemReporter(
  context: RunDirContext,
  onWriteProblem: ((problem: string) => void) | undefined,
): (heartbeat: Heartbeat) => void {
  let last = '';
  return (heartbeat) => {
    const [problem] = writeAccessProblems(context, heartbeat);
    const problemKey = JSON.stringify(problem?.args) ?? '';
    if (problemKey !== last) onWriteProblem?.(problem?.message ?? '');
    last = problemKey;
  };
}
