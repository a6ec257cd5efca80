// The real run directory code under the simulator: the plugin's claims and the agent's block keeper, on files in
// memory. Some plugin calls are killed before a file operation, and then repeated as a runtime would.

import { must, ok, refuse } from '@hedgerow/core';
import { bitsOf, type Cidr, formatAddress, prefixOf } from '@hedgerow/core/address';
import { bookPool } from '@hedgerow/core/internal/book';
import {
  type Attachment,
  attach,
  type BlockStock,
  buildBinding,
  claimsOf,
  countFreeByBlock,
  createMemoryFiles,
  detach,
  durableId,
  durableNetwork,
  type FileError,
  type FileStat,
  type Files,
  heldBy,
  listObservedNames,
  type MemoryFiles,
  maxPoolFileBytes,
  nameKey,
  type OpenPool,
  onlyInterface,
  openPlace,
  parsePoolFile,
  poolFilePath,
  poolPath,
  publishPool,
  type RunPlace,
  readVmQueries,
  readVmReport,
  removeVmQuery,
  runPlace,
  sweep,
  type VmReport,
  writeStickyNames,
  writeVmQuery,
  writeVmReport,
} from '@hedgerow/core/internal/claims';
import type { BlockUsage } from '@hedgerow/core/internal/cluster';
import { hasSelfDeparted, isClusterSticky } from '@hedgerow/core/internal/cluster';
import type { DurableBinding } from '@hedgerow/core/internal/estate';
import type { PoolsByName } from '@hedgerow/core/internal/membership';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Disk, Machine, RunDir, RunDirParts, RunEvent } from '@hedgerow/core/testing';
import { type NoteStore, readBlockJournal } from '../containers/rundir/blockJournal.ts';
import type { BlockContext } from '../containers/rundir/blocks.ts';
import { DurableAddresses } from '../containers/rundir/durable.ts';
import { takeWaitingVm } from '../containers/rundir/handover.ts';
import { type BlockKeeper, createBlockKeeper } from '../containers/rundir/keeper.ts';
import { acceptLostBlocks, lostBlocks } from '../containers/rundir/loss.ts';
import { withRequestedAddress } from './requests.ts';

/** The names of the file operations that modify the file system. */
const mutatingOperations: ReadonlySet<string> = new Set([
  'mkdir',
  'rmdir',
  'rename',
  'unlink',
  'symlink',
]);

/** Returns the attachment of a simulated container. */
function attachmentOf(container: string): Attachment {
  return { network: 'simulated', containerId: container, ifname: 'eth0' };
}

/** Stores the block journal on the simulated disk. Writes fail while the disk is full. */
function noteStore(disk: Disk): Parameters<typeof readBlockJournal>[0] {
  return {
    notes: () => ok(disk.notes),
    putNotes(changes) {
      const notes = new Map(disk.notes);
      for (const [name, text] of Object.entries(changes)) {
        if (text === undefined) notes.delete(name);
        else notes.set(name, text);
      }
      return disk.setNotes(notes) ? ok(undefined) : refuse('storage', 'simulated');
    },
  };
}

/** Removes every file of the given kinds below a directory. */
function removeFilesBelow(files: Files, path: string, kinds: readonly FileStat['kind'][]): void {
  const names = files.readdir(path);
  for (const name of typeof names === 'string' ? [] : names) {
    const child = `${path}/${name}`;
    const stat = files.lstat(child);
    if (typeof stat === 'string') continue;
    if (stat.kind === 'directory') removeFilesBelow(files, child, kinds);
    if (!kinds.includes(stat.kind)) continue;
    if (stat.kind === 'directory') files.rmdir(child);
    else files.unlink(child);
  }
}

const root = '/run';
const cooldownMs = 30_000;
/** One in this many plugin calls is killed, before one of its first `maxOpsBeforeKill` file operations. */
const pluginCallsPerKill = 20;
const maxOpsBeforeKill = 24;
/** The agent sweeps the run directory once in this many polls. */
const pollsPerSweep = 60;

class Killed extends Error {}

/** A run directory for `ClusterOptions.runDir`. */
export function claimsRunDir(parts: RunDirParts): ClaimsRunDir {
  return new ClaimsRunDir(parts);
}

export class ClaimsRunDir implements RunDir {
  /** Called before each change that the agent makes to files or the block journal. Throw to kill the agent there. */
  beforeChange: () => void = () => undefined;
  /**
   * @internal Calls `callback` after a simulated scan of the host. The agent runs that scan before it opens a block, and
   * before it reports a block as withdrawn.
   */
  afterHostScan: (callback: () => void) => void = (callback) => callback();
  /** The number of plugin calls that were killed. */
  kills = 0;
  private readonly files: MemoryFiles;
  private readonly parts: RunDirParts;
  private paths: RunPlace;
  private context!: BlockContext;
  private keeper: BlockKeeper;
  private events: RunEvent[] = [];
  /** The events that must wait until the simulated agent has inspected its host. Later events queue behind them. */
  private readonly delayed = new WeakSet<RunEvent>();
  private node: Machine | undefined;
  private durable: DurableAddresses | undefined;
  private readonly durableNotes = new Map<string, string>();
  private boots = 0;
  private polls = 0;
  private isDirty = true;
  private pools: PoolsByName;

  constructor(parts: RunDirParts) {
    this.parts = parts;
    this.pools = new Map(
      parts.space.all.filter((pool) => !pool.durable).map((pool) => [pool.name, pool]),
    );
    this.files = createMemoryFiles({ nowMs: parts.wallMs });
    this.files.mkdir(root);
    this.paths = this.newBootPaths();
    this.keeper = this.newKeeper();
  }

  get isWaiting(): boolean {
    return this.isDirty || this.events.length > 0 || this.keeper.problems().length > 0;
  }

  aim(
    ...[goal, pool, prefix, isNew = false, skipsCooldown = false, handover, request]: Parameters<
      RunDir['aim']
    >
  ): void {
    const block = {
      pool,
      prefix,
      isNew,
      skipsCooldown,
      ...(handover && { handover }),
      ...(request !== undefined && { request }),
    };
    if (goal === 'publish' || goal === 'reopen') this.afterHostScan(this.keeper.defer(goal, block));
    else this.keeper[goal](block);
    this.isDirty = true;
  }

  poll(): readonly RunEvent[] {
    this.isDirty = false;
    this.ensureLayout();
    this.keeper.poll();
    this.polls += 1;
    if (this.polls % pollsPerSweep === 0)
      sweep(this.files, this.paths, { wallMs: this.parts.wallMs() });
    const firstDelayed = this.events.findIndex((event) => this.delayed.has(event));
    return this.events.splice(0, firstDelayed < 0 ? this.events.length : firstDelayed);
  }

  stock(pool: string, excluded: readonly Cidr[]): readonly BlockStock[] {
    return countFreeByBlock(
      this.files,
      this.paths,
      pool,
      excluded.map(prefixOf),
      this.parts.wallMs(),
    );
  }

  agentStarted(): readonly BlockUsage[] {
    this.durable = undefined;
    this.events = [];
    this.ensureLayout();
    this.keeper = this.newKeeper();
    this.isDirty = true;
    return must(this.keeper.discover());
  }

  setPools(pools: PoolsByName): void {
    this.pools = pools;
    for (const pool of pools.values()) publishPool(this.files, this.paths, pool, cooldownMs);
  }

  seenNames(): ReturnType<typeof listObservedNames> {
    const pools = [...this.pools.values()].filter(isClusterSticky);
    return pools.flatMap(({ name }) => listObservedNames(this.files, this.paths, name));
  }

  setNames(lists: Parameters<NonNullable<RunDir['setNames']>>[0]): void {
    for (const [pool, list] of lists) writeStickyNames(this.files, this.paths, pool, list);
  }

  /** @internal */
  vmQuestions(): ReturnType<typeof readVmQueries> {
    return readVmQueries(this.files, this.paths, this.parts.wallMs());
  }

  /** @internal */
  setVmReport(id: string, report: VmReport): void {
    writeVmReport(this.files, this.paths, id, report);
  }

  add(
    container: string,
    pools: readonly string[],
    _nowMs?: number,
    addOptions?: Parameters<RunDir['add']>[3],
  ): readonly number[] | undefined {
    const { files, paths } = this;
    const hasMovableNames = pools.some((name) => isClusterSticky(this.pools.get(name)));
    if (!addOptions?.name?.startsWith('virt-launcher-') || !hasMovableNames)
      return this.allocate(container, pools, addOptions);
    const attachment = attachmentOf(container);
    const id = nameKey(attachment, container);
    writeVmQuery(files, paths, {
      id,
      key: nameKey(attachment, addOptions.name),
      vm: `lab/${addOptions.name}-`,
    });
    const report = readVmReport(files, paths, id);
    addOptions.isAsking = report === undefined;
    if (addOptions.isAsking && !addOptions.isLast) return undefined;
    const addresses = this.allocate(
      container,
      pools,
      addOptions,
      report ?? { doubt: 'no-agent', addresses: [] },
    );
    if (addresses !== undefined || addOptions.isLast) removeVmQuery(files, paths, id);
    addOptions.isAsking = addOptions.awaited.length === 0 && !addOptions.lacking;
    return addresses;
  }

  private allocate(
    container: string,
    pools: readonly string[],
    addOptions: Parameters<RunDir['add']>[3],
    report?: VmReport,
  ): readonly number[] | undefined {
    this.isDirty = true;
    const baseRequests = [...this.pools.values()]
      .filter(({ name }) => pools.includes(name))
      .map((pool) => ({
        pool: poolAsPluginReads(container, pool, this.files, this.paths),
        excluded: [],
      }));
    const requests = withRequestedAddress(baseRequests, this.parts.space, addOptions?.requested);
    if (requests === undefined) return undefined;
    const isRepeated = this.held(container).length > 0;
    const runAttach = (files: Files): ReturnType<typeof attach> =>
      attach(
        {
          files,
          place: this.paths,
          attachment: attachmentOf(container),
          netns: `/run/netns/${container}`,
          newAdd: () => this.randomHex() + this.randomHex(),
          wallMs: this.parts.wallMs,
          ...(addOptions?.name === undefined ? {} : { stickyName: addOptions.name, isVm: true }),
          ...(addOptions?.name?.startsWith('virt-launcher-') && {
            pod: `lab/${addOptions.name}-bbbbb`,
          }),
          guest: report && { ...report, skipped: [] },
          onlyBlocks: addOptions?.onlyBlocks?.map(prefixOf),
          takesFollowed: addOptions?.isLast ?? true,
          waitForSpace: ({ pool, requested }) => {
            const prefix = requested && `${formatAddress(requested)}/${bitsOf(requested.family)}`;
            const blockRequest = prefix && { pool: pool.name, requested: prefix };
            if (blockRequest)
              addOptions?.awaited.push({
                ...blockRequest,
                ...takeWaitingVm(this.context, blockRequest),
              });
            else if (addOptions) addOptions.lacking = pool.name;
            return false;
          },
        },
        requests,
      );
    let result = this.runWithRandomKill(runAttach);
    // The killed ADD had already allocated, so the runtime sends a DEL and starts again.
    if (!result.ok && result.error.code === 'held' && !isRepeated) {
      detach(this.files, this.paths, attachmentOf(container));
      result = runAttach(this.files);
    }
    if (!result.ok) return undefined;
    return result.value.map(({ pool, address }) =>
      this.parts.space.numberOf(pool, formatAddress(address)),
    );
  }

  del(container: string): readonly number[] {
    this.isDirty = true;
    const held = this.held(container);
    this.runWithRandomKill(
      (files): FileError => detach(files, this.paths, attachmentOf(container)),
    );
    return held;
  }

  held(container: string): readonly number[] {
    const { files, paths, parts } = this;
    const { space } = parts;
    const attachment = attachmentOf(container);
    const claims = claimsOf(files, paths, attachment);
    if (typeof claims === 'string') return [];
    const held = heldBy({ files, place: paths, attachment }, claims);
    // Include the pools of the claims, because a rolled-back agent may not know all of them.
    const pools = new Set([...this.pools.keys(), ...held.map(({ pool }) => pool)]);
    return [...pools].flatMap((name) =>
      held
        .filter(({ pool }) => pool === name)
        .map(({ address }) => space.numberOf(name, formatAddress(address))),
    );
  }

  /** Empties the run directory and changes the boot id. The block journal survives, but belongs to the old boot. */
  reboot(): void {
    this.wipe();
    this.paths = this.newBootPaths();
  }

  wipe(): void {
    removeFilesBelow(this.files, root, ['directory', 'file', 'symlink']);
    this.isDirty = true;
  }

  tidy(): void {
    removeFilesBelow(this.files, root, ['symlink']);
    this.isDirty = true;
  }

  /**
   * Simulates `run-dir accept-loss`: the operator confirms that no running container has an address of a wiped block.
   */
  acceptLoss(): void {
    const { context, keeper } = this;
    const lost = lostBlocks(context, keeper.trackedBlocks());
    must(acceptLostBlocks(context, lost));
    keeper.lossAccepted(lost);
    this.isDirty = true;
  }

  /**
   * @internal Returns the durable addresses of the node's running agent, as its disk has them now. Simulated disk
   * faults do not affect the stored names.
   */
  durableOf(node: Machine): DurableAddresses | undefined {
    const { state, replica, disk } = node;
    this.node = node;
    if (state === undefined || replica === undefined) return undefined;
    if (this.durable === undefined) {
      const { durableNotes } = this;
      const notes: NoteStore = {
        notes: () => ok(durableNotes),
        putNotes(changed) {
          for (const [key, text] of Object.entries(changed)) {
            if (text === undefined) durableNotes.delete(key);
            else durableNotes.set(key, text);
          }
          return ok(undefined);
        },
      };
      this.durable = new DurableAddresses({
        runDir: this.context,
        notes,
        state,
        dispatch: (input) => node.take(input),
        hasEnded: () => hasSelfDeparted(state, { replica }),
        nowMs: () => node.cluster.nowMs,
      });
      this.durable.load(disk.register.estate);
    }
    this.durable.onRegisterStored(disk.register.estate);
    return this.durable;
  }

  /** @internal Claims a free address for a durable name. */
  claimDurable(key: string, name: string): DurableBinding | undefined {
    const { files, paths } = this;
    const pool = this.pools.get(name);
    if (pool === undefined) return undefined;
    const attachment = {
      network: durableNetwork,
      containerId: durableId({ key, pool: name }),
      ifname: onlyInterface,
    };
    const context = {
      files,
      place: paths,
      attachment,
      netns: '',
      newAdd: () => this.randomHex() + this.randomHex(),
      wallMs: this.parts.wallMs,
      waitForSpace: () => false,
    };
    const result = attach(context, [
      { pool: poolAsPluginReads('', pool, files, paths), excluded: [] },
    ]);
    const [held] = result.ok ? result.value : [];
    return held && buildBinding(key, held);
  }

  private ensureLayout(): void {
    const { files, paths } = this;
    openPlace(files, paths);
    for (const pool of this.pools.values()) {
      if (typeof files.lstat(`${poolPath(paths, pool.name)}/pool.json`) === 'string') {
        publishPool(files, paths, pool, cooldownMs);
      }
    }
  }

  private get bootId(): string {
    const hex = (number: number): string => number.toString(16).padStart(4, '0');
    return `${hex(this.parts.machine)}-${hex(this.boots)}`;
  }

  private newBootPaths(): RunPlace {
    this.boots += 1;
    return runPlace(root, this.bootId) as RunPlace;
  }

  private newKeeper(): BlockKeeper {
    const { paths } = this;
    const { disk, wallMs } = this.parts;
    const files = this.files.with({
      before: ({ name }) => {
        if (mutatingOperations.has(name)) this.beforeChange();
      },
    });
    const store = noteStore(disk);
    const observedStore = {
      ...store,
      putNotes: (notes: Parameters<typeof store.putNotes>[0]) => {
        this.beforeChange();
        return store.putNotes(notes);
      },
    };
    const notes = readBlockJournal(observedStore, this.bootId, files, paths);
    if (!notes.ok) throw new Error(notes.error.message);
    const prepare: BlockContext['prepare'] = (block, directory) =>
      this.node && this.durableOf(this.node)?.prepare(block, directory);
    this.context = {
      files,
      place: paths,
      notes: notes.value,
      prepare,
      restore: (block) => (this.node && this.durableOf(this.node)?.restore(block)) ?? true,
      poolCooldowns: new Map(),
      restMs: cooldownMs,
      wallMs,
    };
    return createBlockKeeper(this.context, (event) => {
      this.events.push(event);
      if (event.type !== 'withdrawn') return;
      this.delayed.add(event);
      this.afterHostScan(() => this.delayed.delete(event));
    });
  }

  /** Runs a call of the plugin; one that is killed is repeated whole. */
  private runWithRandomKill<R>(call: (files: Files) => R): R {
    if (this.parts.random() * pluginCallsPerKill >= 1) return call(this.files);
    let operationsLeft = Math.floor(this.parts.random() * maxOpsBeforeKill);
    const killWhenDue = (): void => {
      operationsLeft -= 1;
      if (operationsLeft < 0) throw new Killed();
    };
    try {
      return call(this.files.with({ before: killWhenDue }));
    } catch (error) {
      if (!(error instanceof Killed)) throw error;
      this.kills += 1;
      return call(this.files);
    }
  }

  private randomHex(): string {
    return Math.floor(this.parts.random() * 0x1_0000_0000)
      .toString(16)
      .padStart(8, '0');
  }
}

/**
 * Returns the pool as a container's plugin reads it from the pool file. Half of the containers simulate the plugin of
 * 0.1.1, which ignores the field `withheld`.
 */
function poolAsPluginReads(container: string, pool: Pool, files: Files, paths: RunPlace): OpenPool {
  if ((pool.range ?? pool.static ?? pool.disabled ?? pool.stickyMs) === undefined)
    return { ...bookPool(pool), restMs: cooldownMs };
  const read = files.readText(poolFilePath(paths, pool.name), maxPoolFileBytes);
  if (typeof read === 'string') return { ...bookPool(pool), restMs: cooldownMs };
  const file = JSON.parse(read.text);
  const isOldPlugin = /[13579]$/.test(container);
  return must(parsePoolFile(JSON.stringify(isOldPlugin ? { ...file, withheld: undefined } : file)));
}
