/**
 * The agent's side of the run directory: it publishes what is committed, withdraws what is given up, tells
 * how full blocks are and who waits, and notices when somebody wiped the directory under running pods.
 * Allocation never comes through here: plugins claim addresses in the directory by themselves.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Cidr, prefixOf } from '@hedgerow/core/address';
import {
  areRecordsComplete,
  defaultRestMs,
  type Files,
  runPlace,
  unwritableText,
} from '@hedgerow/core/claims';
import { type BlockUsage, type Input, usageEveryMs } from '@hedgerow/core/cluster';
import { type Diagnostic, waiting } from '@hedgerow/core/internal/diagnostics';
import { type BlockStock, blockStock } from '@hedgerow/core/internal/noSpace';
import type { Pool } from '@hedgerow/core/pool';
import type { GcReport } from '../contract/addresses.ts';
import { addressesSeen, machineNamespaces, type Namespaces } from '../host/leaks/index.ts';
import { oncePerTurn } from '../support/turns.ts';
import { type NoteStore, readBlockNotes } from './blockNotes.ts';
import type { BlockContext, BlockRef } from './blocks.ts';
import type { DurableAddresses } from './durable.ts';
import {
  createHeartbeat,
  type Heartbeat,
  type HeartbeatIdentity,
  type Readiness,
} from './heartbeat.ts';
import { type BlockKeeper, createBlockKeeper, type KeeperEvent } from './keeper.ts';
import { keepLaidOut, type Layout, layOut } from './layOut.ts';
import { createLoss, type Loss, type LossOptions } from './loss.ts';
import { removeOldBoots } from './oldBoots.ts';
import { readBootId, readUptimeSeconds, rootProblem } from './prepareRoot.ts';
import { createRunAddresses, type RunAddresses } from './runAddresses.ts';
import { createUpkeep, type Upkeep } from './upkeep.ts';
import { Waiters, type WaitersContext } from './waiters.ts';

/** What the run directory tells; each is an input of the cluster's reducer as it stands. */
export type RunEvent = KeeperEvent | Extract<Input, { readonly type: 'wanted' }>;

/** Orphans and leaks are rare and harmless: looking for them once a minute is enough. */
const upkeepEveryPolls = 60;

/** What `createRunDirectory` needs. */
export interface RunDirectoryOptions
  extends Pick<HeartbeatIdentity, 'member' | 'name' | 'cluster'> {
  readonly runDir: string;
  readonly files: Files;
  readonly notes: NoteStore;
  readonly durable?: DurableAddresses;
  readonly prepare?: BlockContext['prepare'];
  readonly pools: readonly Pool[];
  /** How long a freed address is not given again. Default 30 s. */
  readonly restMs?: number;
  /** Told later, never during a call of ours, and not after `stop`. */
  readonly onEvent: (event: RunEvent) => void;
  /** This process, or the machine, stood still for more than half of `forgetRestMs`. Told at once, before plugins are told anything. */
  readonly onStoodStill?: () => void;
  /** Told when plugins cannot write there any more, in words, and by an empty text when they can again. */
  readonly onTrouble?: (problem: string) => void;
  /** Default: this machine's. */
  readonly bootId?: string;
  readonly uptimeSeconds?: () => number;
  readonly wallMs?: () => number;
  /** How long blocks of a forgotten member rest: plugins stop at half of it without a heartbeat. Default 24 h. */
  readonly forgetRestMs?: number;
  /** Frees what attachments without a namespace hold. Default true. */
  readonly collectsLeaks?: boolean;
  /** Awaited at each leak scan, also where leaks are not collected. */
  readonly onScan?: () => Promise<void>;
  /** Default: this machine's. */
  readonly namespaces?: Namespaces;
  /** Default: of this machine's processes. */
  readonly inUse?: LossOptions['inUse'];
  /** Monotonic. */
  readonly nowMs?: () => number;
  /** Between two looks. */
  readonly pollMs?: number;
}

/** The running run directory. */
export interface RunDirectory extends RunAddresses {
  /** All blocks that lie there, whoever opened them. Their use is told from now on. Refusal: `run-directory`. */
  found(): Result<readonly BlockUsage[]>;
  /**
   * Opens a committed block; answered by `published`, `wiped`, or `withdrawn` after a crash. Its use is told soon: one
   * of an earlier run of the agent may be full, and nobody should count on it for a second.
   */
  publish(block: BlockRef): void;
  /** Lets a block that was closed take new addresses again, with those that it has. Answered as `publish`. */
  reopen(block: BlockRef): void;
  /** Registers one of those two for later. The returned function runs it, unless it has been overtaken. */
  defer: BlockKeeper['defer'];
  /** Stops new addresses in a block for good. Its use is told soon, for alarms that count it. */
  close(block: BlockRef): void;
  /** Takes a block out once it is empty and rested; answered by `withdrawn`, or `published` when it is in use. */
  withdraw(block: BlockRef): void;
  /** The free addresses in a pool's blocks, or in `only` that one, right now, for a network that excludes these prefixes. */
  stock(pool: string, excluded: readonly Cidr[], only?: Cidr): readonly BlockStock[];
  /** For agent.json: what a plugin that found nothing tells. */
  setReadiness(readiness: Readiness): void;
  /** True once plugins allocate no more, because the blocks have been unconfirmed for too long. */
  hasExpired(): boolean;
  /** Tells plugins of pools that are new, or give other addresses from now on. False where that could not be written yet. */
  setPools(pools: readonly Pool[]): boolean;
  /** Looks for leaks and garbage now. */
  collect(isDry: boolean): Promise<GcReport>;
  /** What was lost here while containers may have lived, and the operator's word that none of them does. */
  readonly loss: Loss;
  /** What does not work or is not done yet, in words. */
  problems(): readonly Diagnostic[];
  /** Calls `look` at each poll and after the ADD of a name; never during a call of ours. Replaces the listener before. */
  onNames(look: () => void): void;
  /** Looks now instead of at the next poll. */
  poll(): void;
  /** `why`: what plugins that find nothing tell from now on; default: that the agent is stopped. */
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
  const laidOut = layOut(layout);
  if (!laidOut.ok) return laidOut;
  const notes = readBlockNotes(options.notes, bootId, files, place);
  if (!notes.ok) return notes;
  const wallMs = options.wallMs ?? Date.now;
  const context = { files, place, notes: notes.value, poolRests: new Map(), restMs, wallMs };
  return ok(start(options, layout, { ...context, prepare: options.prepare }, bootId));
}

function start(
  options: RunDirectoryOptions,
  layout: Layout,
  context: BlockContext,
  bootId: string,
): RunDirectory {
  const { files, place, wallMs } = context;
  const { member, runDir, namespaces = machineNamespaces } = options;
  const { nowMs = () => performance.now(), collectsLeaks = true, onScan } = options;
  let stopped = false;
  const emit = (event: RunEvent): void => {
    setImmediate(() => {
      if (!stopped) options.onEvent(event);
    });
  };
  const uncleaned: Diagnostic[] = [];
  void removeOldBoots(files, runDir, { member, bootId }).then((all) => uncleaned.push(...all));
  const heartbeat = heartbeatOf(options, bootId);
  const keeper = createBlockKeeper(context, emit);
  const tell: WaitersContext['tell'] = (wish) => emit({ type: 'wanted', ...wish });
  const waiters = new Waiters({ files, place, nowMs, tellUsage: keeper.poll, tell });
  let onNames: (() => void) | undefined;
  const tellNames = oncePerTurn(() => onNames?.());
  const wanted = keepLaidOut(layout, context, waiters, tellNames);
  const upkeep = createUpkeep({ files, place, namespaces, wallMs, nowMs, collectsLeaks, onScan });
  let polls = 0;
  const tellTrouble = troubleTeller(context, options.onTrouble);
  function poll(): void {
    tellNames();
    keeper.poll();
    for (const each of [wanted, waiters]) each.look();
    heartbeat.beat();
    tellTrouble(heartbeat);
    if (++polls % upkeepEveryPolls === 0) void upkeep.look();
  }
  const lookSoon = oncePerTurn(() => stopped || waiters.afterChange());
  const timer = setInterval(poll, options.pollMs ?? usageEveryMs);
  return {
    found: keeper.find,
    ...blockRequests(keeper, lookSoon),
    stock: stockIn(context),
    setReadiness: followed(heartbeat.set, ({ pools }) => waiters.setNotes(pools)),
    hasExpired: heartbeat.hasExpired,
    ...createRunAddresses(files, place, namespaces, upkeep.claims, options.durable),
    setPools: wanted.setPools,
    collect: upkeep.collect,
    loss: lossOf(options, context, keeper, upkeep),
    problems: () => [...keeper.problems(), ...fileProblems(context, heartbeat), ...uncleaned],
    poll,
    onNames(listener) {
      onNames = listener;
    },
    stop(why) {
      stopped = true;
      clearInterval(timer);
      for (const each of [wanted, waiters, upkeep]) each.stop();
      heartbeat.stop(why);
    },
  };
}

function blockRequests(
  keeper: BlockKeeper,
  lookSoon: () => void,
): Pick<RunDirectory, 'publish' | 'reopen' | 'defer' | 'close' | 'withdraw'> {
  return {
    publish: followed(keeper.publish, lookSoon),
    reopen: followed(keeper.reopen, lookSoon),
    defer: (goal, block) => followed<void>(keeper.defer(goal, block), lookSoon),
    close: followed(keeper.close, lookSoon),
    withdraw: keeper.withdraw,
  };
}

function heartbeatOf(options: RunDirectoryOptions, bootId: string): Heartbeat {
  const { files, member, name, cluster, runDir, uptimeSeconds = readUptimeSeconds } = options;
  const { forgetRestMs = 24 * 3_600_000, onStoodStill } = options;
  const named = { member, name, bootId, ...(cluster && { cluster }) };
  const identity = { ...named, forgetRestMs, wakesWaiters: true, findsVms: true };
  return createHeartbeat(files, runDir, identity, uptimeSeconds, onStoodStill);
}

function stockIn({ files, place, wallMs }: BlockContext): RunDirectory['stock'] {
  return (pool, excluded, only) =>
    blockStock(
      files,
      place,
      pool,
      excluded.map(prefixOf),
      wallMs(),
      only === undefined ? only : prefixOf(only),
    );
}

function lossOf(
  { namespaces = machineNamespaces, inUse = addressesSeen }: RunDirectoryOptions,
  context: BlockContext,
  keeper: BlockKeeper,
  upkeep: Upkeep,
): Loss {
  return createLoss({
    context,
    namespaces,
    inUse,
    known: keeper.known,
    onAccepted(lost) {
      keeper.lossAccepted(lost);
      upkeep.sweep();
    },
  });
}

function followed<T>(does: (value: T) => void, next: (value: T) => void): (value: T) => void {
  return (value) => {
    does(value);
    next(value);
  };
}

type Where = Pick<BlockContext, 'files' | 'place'>;

/** Why plugins give no address: they use no directory that others could have written, nor one that they cannot write. */
function writingProblems(
  { files, place: { root } }: Where,
  { failure }: Heartbeat,
): readonly Diagnostic[] {
  if (failure !== undefined)
    return [waiting('run-directory', 'unwritable', { detail: unwritableText(failure) })];
  const problem = rootProblem(files, root);
  if (problem === undefined) return [];
  return [waiting('run-directory', 'unsafe', { path: root, detail: problem })];
}

/** What does not work in the run directory, in words. */
function fileProblems({ files, place }: Where, heartbeat: Heartbeat): readonly Diagnostic[] {
  const problems = writingProblems({ files, place }, heartbeat);
  // Addresses whose records are gone are never freed: their containers may live.
  if (areRecordsComplete(files, place)) return problems;
  return [...problems, waiting('run-directory', 'records-lost', {})];
}

/** Tells when it can be written no more, and when it can again: then with an empty text. */
function troubleTeller(
  where: Where,
  onTrouble: ((problem: string) => void) | undefined,
): (heartbeat: Heartbeat) => void {
  let last = '';
  return (heartbeat) => {
    const [problem] = writingProblems(where, heartbeat);
    const now = JSON.stringify(problem?.args) ?? '';
    if (now !== last) onTrouble?.(problem?.message ?? '');
    last = now;
  };
}
