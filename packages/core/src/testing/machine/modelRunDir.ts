/** A model of the run directory, with the states and outcomes of the real one. Each operation is atomic. */
import { formatAddress, formatPrefix, prefixOf, subtract } from '../../address/index.ts';
import { prefixesOf } from '../../address/spans.ts';
import type { Cidr } from '../../address/types.ts';
import { withheldSpans } from '../../book/automatic.ts';
import { bookPool } from '../../book/index.ts';
import { reservedRoles } from '../../book/subnet.ts';
import type { BlockStock, BlockUsage } from '../../cluster/contract/index.ts';
import type { PoolsByName } from '../../membership/pools.ts';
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
  advance,
  type Goal,
  isDoubtful,
  type ModelBlock,
} from './modelBlocks.ts';
import { ModelNotes, type Note } from './modelNotes.ts';

const taken = Number.POSITIVE_INFINITY;

interface Directory extends ModelBlock {
  /** The number of the agent's latest request to change this block, or 0. Events about the block carry it. */
  request: number;
  isReported: boolean;
  wiped: Extract<RunEvent, { readonly type: 'wiped' }> | undefined;
  cursor: number;
  /** For each address, the time at which its cooldown ends, or `taken` while it is allocated. */
  readonly untilMs: Float64Array;
}

/** The model run directory, kept as a table of blocks. */
export class ModelRunDir implements RunDir {
  private readonly byBlock = new Map<number, Directory>();
  /** The blocks' directories, in the order in which they were first published. */
  private readonly directories: Directory[] = [];
  private readonly attachments = new Map<string, readonly number[]>();
  private readonly space: Space;
  private readonly notes: ModelNotes;
  private events: RunEvent[] = [];
  private usageChanged = false;
  private searches = 0;
  /** Numbers of addresses that pools exclude. */
  private excluded: readonly BlockRange[] = [];

  constructor({ space, disk, machine }: RunDirParts) {
    this.space = space;
    this.notes = new ModelNotes(disk, machine);
  }

  get isWaiting(): boolean {
    if (this.usageChanged || this.events.length > 0) return true;
    for (const each of this.directories) {
      if (each.goal !== undefined && !each.isReported) return true;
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
    const each = this.directory(pool, prefix);
    const request = number ?? each.request;
    each.request = request;
    if (each.wiped !== undefined) {
      this.events.push({ ...each.wiped, request });
      return;
    }
    if (each.goal === 'withdraw' && goal !== 'withdraw') return;
    // Keep the block open if a container has got an address in it since the agent saw it empty.
    const isOpened = each.goal === 'publish' || each.goal === 'reopen';
    if (goal === 'withdraw' && isOpened && each.where === 'open' && each.used > 0) {
      this.usageChanged = true;
      this.events.push({ type: 'published', pool, prefix, request });
      return;
    }
    each.goal = goal;
    each.isNew = isNew;
    each.isReported = false;
    if (goal === 'close') advance(each, this.notes, 0);
  }

  poll(nowMs: number): readonly RunEvent[] {
    const events = this.events.splice(0);
    for (const each of this.directories) {
      if (each.where !== 'absent' && !each.hasMarker) each.goal ??= 'close';
      if (each.goal === undefined || each.isReported) continue;
      const step = advance(each, this.notes, nowMs);
      if (step === 'waiting') continue;
      each.isReported = true;
      if (step === 'closed') continue;
      const { request } = each;
      if (step.type === 'withdrawn' && isDoubtful(each, this.notes))
        events.push({ ...step, type: 'wiped', lost: 'notes', request });
      if (step.type === 'withdrawn') each.goal = undefined;
      if (step.type === 'withdrawn') each.withdrawnHere = true;
      if (step.type === 'published') each.withdrawnHere = false;
      if (step.type === 'wiped') each.wiped = step;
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
      .filter((each) => each.pool === pool && each.where !== 'absent')
      .map(({ block, prefix, used, untilMs, freedMs }) => {
        const free = this.space
          .addressesOf(block)
          .filter((address) => untilMs[address & 255] !== taken && !this.isExcluded(address))
          .filter((address) => !ranges.some(({ from, to }) => address >= from && address < to));
        const cooldownMs = used > 0 ? 0 : Math.max(0, freedMs + addressCooldownMs - nowMs);
        return { prefix, used, free: free.length, cooldownMs };
      });
  }

  agentStarted(): readonly BlockUsage[] {
    this.events = [];
    const inPlace = new Map<number, Note>();
    for (const each of this.directories) {
      if (each.where !== 'absent') inPlace.set(each.block, each.where);
      each.request = 0;
      each.wiped = undefined;
      each.goal = undefined;
      each.isReported = false;
      each.withdrawnHere = false;
    }
    this.notes.start(inPlace);
    this.usageChanged = true;
    return this.directories
      .filter(({ where }) => where !== 'absent')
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
    const found = pools.map((pool) => this.search(pool, nowMs, more?.onlyBlocks));
    if (found.includes(-1)) return undefined;
    for (const address of found) {
      const each = this.byBlock.get(address >> 8) as Directory;
      each.untilMs[address & 255] = taken;
      each.used += 1;
    }
    this.usageChanged = true;
    this.attachments.set(attachment, found);
    return found;
  }

  del(attachment: string, nowMs: number): readonly number[] {
    const held = this.held(attachment);
    this.attachments.delete(attachment);
    for (const address of held) {
      const each = this.byBlock.get(address >> 8);
      if (each?.untilMs[address & 255] !== taken) continue;
      each.untilMs[address & 255] = nowMs + addressCooldownMs;
      each.used -= 1;
      each.freedMs = nowMs;
      this.usageChanged = true;
    }
    return held;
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
    for (const each of this.directories) {
      each.where = 'absent';
      each.isAside = false;
    }
    this.tidy();
  }

  tidy(): void {
    this.notes.wipe();
    for (const each of this.directories) {
      each.hasMarker = false;
      each.used = 0;
      each.untilMs.forEach((untilMs, at) => {
        if (untilMs === taken) each.untilMs[at] = 0;
      });
      if (each.goal !== undefined && each.wiped === undefined) each.isReported = false;
    }
    this.attachments.clear();
    this.usageChanged = true;
  }

  private search(pool: string, nowMs: number, onlyBlocks?: readonly Cidr[]): number {
    const { directories } = this;
    const start = this.searchStart();
    for (let step = 0; step < directories.length; step += 1) {
      const each = directories[(start + step) % directories.length] as Directory;
      if (each.pool !== pool || each.where !== 'open' || !each.hasMarker) continue;
      if (onlyBlocks?.includes(each.prefix) === false) continue;
      const addresses = this.space.addressesOf(each.block);
      if (each.used >= addresses.length) continue;
      for (let next = 0; next < addresses.length; next += 1) {
        const at = (each.cursor + next) % addresses.length;
        const address = addresses[at] as number;
        if ((each.untilMs[address & 255] as number) > nowMs || this.isExcluded(address)) continue;
        each.cursor = at + 1;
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
    this.searches += 1;
    if (this.searches % 4 !== 0) return 0;
    return (this.searches / 4) % Math.max(1, this.directories.length);
  }

  private usage(): readonly BlockUsage[] {
    const blocks: BlockUsage[] = [];
    for (const { pool, prefix, used, where } of this.directories) {
      if (used > 0) blocks.push({ pool, prefix, used, ...(where === 'open' && { isOpen: true }) });
    }
    return blocks;
  }

  private directory(pool: string, prefix: Cidr): Directory {
    const block = this.space.range(pool, prefix).from;
    let each = this.byBlock.get(block);
    if (each === undefined) {
      each = {
        block,
        pool,
        prefix,
        where: 'absent',
        hasMarker: false,
        isAside: false,
        isNew: false,
        withdrawnHere: false,
        goal: undefined,
        request: 0,
        isReported: false,
        wiped: undefined,
        used: 0,
        freedMs: Number.NEGATIVE_INFINITY,
        cursor: 0,
        untilMs: new Float64Array(256),
      };
      this.byBlock.set(block, each);
      this.directories.push(each);
    }
    return each;
  }
}

/**
 * Returns the numbers of the addresses in `space.spare` that lie in no pool, or that a pool's subnet reserves. `Space`
 * cannot provide them, because they change as pools grow during the run.
 */
function unallocatableRanges(space: Space, pools: PoolsByName): readonly BlockRange[] {
  const { spare } = space;
  if (spare === undefined) return [];
  const books = [...pools.values()].filter((pool) => liesIn(spare, pool)).map(bookPool);
  const outside = subtract(
    prefixOf(spare.prefix),
    books.map(({ prefix }) => prefix),
  ).map((prefix) => space.numbersOf(spare.name, formatPrefix(prefix)));
  const reserved = books.flatMap((book) =>
    [...reservedRoles(book, book.prefix).keys()].map((value) => {
      const from = space.numberOf(spare.name, formatAddress({ family: book.prefix.family, value }));
      return { from, to: from + 1 };
    }),
  );
  return [...outside, ...reserved];
}
