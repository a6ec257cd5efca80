/** A model of the run directory, with the states and outcomes of the real one. Each operation is atomic. */
import { formatAddress, formatPrefix, prefixOf, subtract } from '../../address/index.ts';
import type { Cidr } from '../../address/types.ts';
import { withheldSpans } from '../../book/automatic.ts';
import { bookPool } from '../../book/index.ts';
import { reservedRoles } from '../../book/subnet.ts';
import type { BlockStock, BlockUsage } from '../../cluster/contract/index.ts';
import type { PoolsByName } from '../../membership/pools.ts';
import { prefixesOf } from '../../spans/spans.ts';
import {
  type BlockRange,
  liesIn,
  type RunDir,
  type RunDirParts,
  type RunEvent,
  type Space,
} from '../contract/index.ts';
import {
  addressCooldownMs,
  advanceBlock,
  type Goal,
  isWithdrawalInDoubt,
  type ModelBlock,
} from './modelBlocks.ts';
import { type JournalPhase, ModelBlockJournal } from './modelNotes.ts';

const allocatedSentinel = Number.POSITIVE_INFINITY;

interface BlockDirectory extends ModelBlock {
  /** The number of the agent's latest request to change this block, or 0. Events about the block carry it. */
  request: number;
  isReported: boolean;
  wiped: Extract<RunEvent, { readonly type: 'wiped' }> | undefined;
  cursor: number;
  /** For each address, the time at which its cooldown ends, or `allocatedSentinel` while it is allocated. */
  readonly cooldownEndsMs: Float64Array;
}

/** The model run directory, kept as a table of blocks. */
export class ModelRunDir implements RunDir {
  private readonly byBlock = new Map<number, BlockDirectory>();
  /** The blocks' directories, in the order in which they were first published. */
  private readonly directories: BlockDirectory[] = [];
  private readonly attachments = new Map<string, readonly number[]>();
  private readonly space: Space;
  private readonly notes: ModelBlockJournal;
  private events: RunEvent[] = [];
  private usageChanged = false;
  private searchCount = 0;
  /** Numbers of addresses that pools exclude. */
  private excluded: readonly BlockRange[] = [];

  constructor({ space, disk, machine }: RunDirParts) {
    this.space = space;
    this.notes = new ModelBlockJournal(disk, machine);
  }

  get isWaiting(): boolean {
    if (this.usageChanged || this.events.length > 0) return true;
    for (const directory of this.directories) {
      if (directory.goal !== undefined && !directory.isReported) return true;
    }
    return false;
  }

  aim(
    goal: Goal,
    pool: string,
    prefix: Cidr,
    isNew = false,
    _skipsCooldown?: boolean,
    _handover?: unknown,
    number?: number,
  ): void {
    const directory = this.directory(pool, prefix);
    const requestNumber = number ?? directory.request;
    directory.request = requestNumber;
    if (directory.wiped !== undefined) {
      this.events.push({ ...directory.wiped, request: requestNumber });
      return;
    }
    if (directory.goal === 'withdraw' && (goal === 'publish' || goal === 'close')) return;
    // Keep the block open if a container has got an address in it since the agent saw it empty.
    const isOpened = directory.goal === 'publish' || directory.goal === 'reopen';
    if (goal === 'withdraw' && isOpened && directory.location === 'open' && directory.used > 0) {
      this.usageChanged = true;
      this.events.push({ type: 'published', pool, prefix, request: requestNumber });
      return;
    }
    directory.goal = goal;
    directory.isNew = isNew;
    directory.isReported = false;
    if (goal === 'close') advanceBlock(directory, this.notes, 0);
  }

  poll(nowMs: number): readonly RunEvent[] {
    const events = this.events.splice(0);
    for (const directory of this.directories) {
      if (directory.location !== 'absent' && !directory.hasMarker) directory.goal ??= 'close';
      if (directory.goal === undefined || directory.isReported) continue;
      const step = advanceBlock(directory, this.notes, nowMs);
      if (step === 'waiting') continue;
      directory.isReported = true;
      if (step === 'closed') continue;
      const { request } = directory;
      if (step.type === 'withdrawn' && isWithdrawalInDoubt(directory, this.notes))
        events.push({ ...step, type: 'wiped', lost: 'notes', request });
      if (step.type === 'withdrawn') directory.goal = undefined;
      if (step.type === 'withdrawn') directory.isWithdrawnThisStart = true;
      if (step.type === 'published') directory.isWithdrawnThisStart = false;
      if (step.type === 'wiped') directory.wiped = step;
      events.push({ ...step, request });
    }
    if (this.usageChanged) {
      this.usageChanged = false;
      events.push({ type: 'usage', blocks: this.usage() });
    }
    return events;
  }

  stock(pool: string, excluded: readonly Cidr[], nowMs: number): readonly BlockStock[] {
    const ranges = excluded.map((prefix) => this.space.numbersOf(pool, prefix));
    return this.directories
      .filter((directory) => directory.pool === pool && directory.location !== 'absent')
      .map(({ block, prefix, used, cooldownEndsMs, lastReleaseMs }) => {
        const free = this.space
          .addressesOf(block)
          .filter(
            (address) =>
              cooldownEndsMs[address & 255] !== allocatedSentinel && !this.isExcluded(address),
          )
          .filter((address) => !ranges.some(({ from, to }) => address >= from && address < to));
        const cooldownMs = used > 0 ? 0 : Math.max(0, lastReleaseMs + addressCooldownMs - nowMs);
        return { prefix, used, free: free.length, cooldownMs };
      });
  }

  agentStarted(): readonly BlockUsage[] {
    this.events = [];
    const directoryPhases = new Map<number, JournalPhase>();
    for (const directory of this.directories) {
      if (directory.location !== 'absent') directoryPhases.set(directory.block, directory.location);
      directory.request = 0;
      directory.wiped = undefined;
      directory.goal = undefined;
      directory.isReported = false;
      directory.isWithdrawnThisStart = false;
    }
    this.notes.start(directoryPhases);
    this.usageChanged = true;
    return this.directories
      .filter(({ location }) => location !== 'absent')
      .map(({ pool, prefix, used }) => ({ pool, prefix, used }));
  }

  setPools(pools: PoolsByName): void {
    this.excluded = [...pools.values()].flatMap((pool) => {
      const withheld = withheldSpans(bookPool(pool)).flatMap(prefixesOf).map(formatPrefix);
      return [...(pool.exclude ?? []), ...withheld].map((prefix) =>
        this.space.numbersOf(pool.name, prefix),
      );
    });
    if (this.space.hasRoom)
      this.excluded = [...this.excluded, ...unallocatableRanges(this.space, pools)];
  }

  add(
    attachment: string,
    pools: readonly string[],
    nowMs: number,
    more?: Parameters<RunDir['add']>[3],
  ): readonly number[] | undefined {
    if (this.attachments.has(attachment)) return undefined;
    const foundAddresses = pools.map((pool) => this.search(pool, nowMs, more?.onlyBlocks));
    if (foundAddresses.includes(-1)) return undefined;
    for (const address of foundAddresses) {
      const directory = this.byBlock.get(address >> 8) as BlockDirectory;
      directory.cooldownEndsMs[address & 255] = allocatedSentinel;
      directory.used += 1;
    }
    this.usageChanged = true;
    this.attachments.set(attachment, foundAddresses);
    return foundAddresses;
  }

  del(attachment: string, nowMs: number): readonly number[] {
    const attachedAddresses = this.held(attachment);
    this.attachments.delete(attachment);
    for (const address of attachedAddresses) {
      const directory = this.byBlock.get(address >> 8);
      if (directory?.cooldownEndsMs[address & 255] !== allocatedSentinel) continue;
      directory.cooldownEndsMs[address & 255] = nowMs + addressCooldownMs;
      directory.used -= 1;
      directory.lastReleaseMs = nowMs;
      this.usageChanged = true;
    }
    return attachedAddresses;
  }

  held(attachment: string): readonly number[] {
    return this.attachments.get(attachment) ?? [];
  }

  reboot(): void {
    this.notes.reboot();
    this.byBlock.clear();
    this.directories.length = 0;
    this.attachments.clear();
  }

  wipe(): void {
    for (const directory of this.directories) {
      directory.location = 'absent';
      directory.isStaged = false;
    }
    this.tidy();
  }

  tidy(): void {
    this.notes.wipe();
    for (const directory of this.directories) {
      directory.hasMarker = false;
      directory.used = 0;
      directory.cooldownEndsMs.forEach((untilMs, at) => {
        if (untilMs === allocatedSentinel) directory.cooldownEndsMs[at] = 0;
      });
      if (directory.goal !== undefined && directory.wiped === undefined)
        directory.isReported = false;
    }
    this.attachments.clear();
    this.usageChanged = true;
  }

  private search(pool: string, nowMs: number, onlyBlocks?: readonly Cidr[]): number {
    const { directories } = this;
    const start = this.searchStart();
    for (let step = 0; step < directories.length; step += 1) {
      const directory = directories[(start + step) % directories.length] as BlockDirectory;
      if (directory.pool !== pool || directory.location !== 'open' || !directory.hasMarker)
        continue;
      if (onlyBlocks?.includes(directory.prefix) === false) continue;
      const addresses = this.space.addressesOf(directory.block);
      if (directory.used >= addresses.length) continue;
      for (let next = 0; next < addresses.length; next += 1) {
        const at = (directory.cursor + next) % addresses.length;
        const address = addresses[at] as number;
        if ((directory.cooldownEndsMs[address & 255] as number) > nowMs || this.isExcluded(address))
          continue;
        directory.cursor = at + 1;
        return address;
      }
    }
    return -1;
  }

  private isExcluded(address: number): boolean {
    return this.excluded.some(({ from, to }) => address >= from && address < to);
  }

  /**
   * The index of the block at which a search starts. Every fourth search varies it, so that even a block that is about
   * to be withdrawn can get a container.
   */
  private searchStart(): number {
    this.searchCount += 1;
    if (this.searchCount % 4 !== 0) return 0;
    return (this.searchCount / 4) % Math.max(1, this.directories.length);
  }

  private usage(): readonly BlockUsage[] {
    const blocks: BlockUsage[] = [];
    for (const { pool, prefix, used, location } of this.directories) {
      if (used > 0)
        blocks.push({ pool, prefix, used, ...(location === 'open' && { isOpen: true }) });
    }
    return blocks;
  }

  private directory(pool: string, prefix: Cidr): BlockDirectory {
    const block = this.space.range(pool, prefix).from;
    let directory = this.byBlock.get(block);
    if (directory === undefined) {
      directory = {
        block,
        pool,
        prefix,
        location: 'absent',
        hasMarker: false,
        isStaged: false,
        isNew: false,
        isWithdrawnThisStart: false,
        goal: undefined,
        request: 0,
        isReported: false,
        wiped: undefined,
        used: 0,
        lastReleaseMs: Number.NEGATIVE_INFINITY,
        cursor: 0,
        cooldownEndsMs: new Float64Array(256),
      };
      this.byBlock.set(block, directory);
      this.directories.push(directory);
    }
    return directory;
  }
}

/**
 * Returns the numbers of the addresses in `space.spare` that lie in no pool, or that a pool's subnet reserves. `Space`
 * cannot provide them, because they change as pools grow during the run.
 */
function unallocatableRanges(space: Space, pools: PoolsByName): readonly BlockRange[] {
  const { spare } = space;
  if (spare === undefined) return [];
  const parsedPools = [...pools.values()].filter((pool) => liesIn(spare, pool)).map(bookPool);
  const rangesOutsidePools = subtract(
    prefixOf(spare.prefix),
    parsedPools.map(({ prefix }) => prefix),
  ).map((prefix) => space.numbersOf(spare.name, formatPrefix(prefix)));
  const reservedRanges = parsedPools.flatMap((parsedPool) =>
    [...reservedRoles(parsedPool, parsedPool.prefix).keys()].map((value) => {
      const from = space.numberOf(
        spare.name,
        formatAddress({ family: parsedPool.prefix.family, value }),
      );
      return { from, to: from + 1 };
    }),
  );
  return [...rangesOutsidePools, ...reservedRanges];
}
