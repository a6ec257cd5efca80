/**
 * Keeps a pool's record of previous addresses (see core's `claims/layout/previous.ts`) across reboots, and limits its
 * size. It copies the run directory to the database in the background, so no ADD waits for the disk.
 *
 * That copy lags, so it also lists the addresses that ADDs will take next. After a power cut, those count as used.
 */
import { type Cidr, enclosingPrefix, formatPrefix, prefixOf, sizeOf } from '@hedgerow/core/address';
import {
  type Attachment,
  addressName,
  type Files,
  formatReuseOrder,
  hasPreviousHolder,
  holderAt,
  namesIn,
  onlyInterface,
  parseAddressName,
  previousAddressPath,
  type RunPlace,
  readLinkTarget,
  readPool,
  readPreviousAddress,
  reuseOrderPath,
  searchCandidateBatches,
  splitKeys,
  unnamedHolderKey,
} from '@hedgerow/core/internal/claims';
import type { Pool } from '@hedgerow/core/internal/pool';
import { probeNetwork, tunnelNetwork } from '../../support/holderNames.ts';
import type { Steps } from '../../support/turns.ts';
import type { NoteStore } from './blockJournal.ts';
import type { AddressInBlock } from './holder.ts';

/**
 * The states of an address, from the most to the least likely to be known to clients.
 * - `used`: a container has it.
 * - `recent`: it was released within `shutdownWindowMs`, perhaps because the host is shutting down.
 * - `boot`: it was `used` or `recent` when the previous boot ended.
 * - `released`: any other address that is remembered.
 */
const addressStates = ['used', 'recent', 'boot', 'released'] as const;

/** What the database has about one address. The times are wall-clock milliseconds, and only decide an order. */
interface PreviousAddressRow {
  readonly state: (typeof addressStates)[number];
  /** The target of the address's link. */
  readonly keys: string;
  /** The id of the last container that the agent saw with the address. */
  readonly container: string;
  readonly sinceMs: number;
  readonly releasedMs: number;
  /** Present for the tunnel device's address, which is no reason to keep a block open or offline. */
  readonly isTunnel?: true;
}

/** A shutdown stops the containers at most this long before the agent. */
const shutdownWindowMs = 300_000;
/** The bounds on how many released addresses of a pool a node remembers. */
const [minReleased, maxReleased] = [16, 256];
/** The most addresses that ADDs are assumed to take between two updates. In a small pool, it is an eighth of the pool. */
const maxUpcoming = 32;

/**
 * How many released addresses of a pool a node remembers. It keeps blocks open for them, so all members together spend
 * about a sixteenth of the pool, and one node at most a quarter.
 */
function maxRememberedReleases({ prefix }: Pick<Pool, 'prefix'>, members: number): number {
  const size = Number(sizeOf(prefixOf(prefix)));
  const share = Math.max(minReleased, size / 16 / Math.max(1, members));
  return Math.floor(Math.min(share, maxReleased, size / 4));
}

/** What `PreviousAddresses` needs. */
export interface PreviousAddressesContext {
  readonly files: Files;
  readonly place: RunPlace;
  readonly notes: NoteStore;
  readonly wallMs: () => number;
  /** Counts the members of the cluster. */
  readonly members: () => number;
  /** True if the node has a block of the pool in its reserve. */
  readonly hasReserve: (pool: string) => boolean;
  /** Called when an address that was in use before has a container with another id. */
  readonly onReuse: (location: AddressInBlock, attachment: Attachment) => void;
}

/** The previous addresses of one pool, by their file names. */
export class PreviousAddresses {
  readonly #context: PreviousAddressesContext;
  readonly #pool: string;
  readonly #notePrefix: string;
  readonly #rows = new Map<string, PreviousAddressRow>();
  /** The notes that the database lacks. An undefined value removes one. */
  #unsaved: Record<string, string | undefined> = {};
  #orderText = '';
  readonly #upcomingNote: string;
  /** The file names of the addresses that ADDs will take next, with spaces between them. Empty after a clean stop. */
  #upcomingText: string;

  constructor(context: PreviousAddressesContext, pool: string) {
    this.#context = context;
    this.#pool = pool;
    this.#notePrefix = `previous ${pool} `;
    const stored = context.notes.notes(this.#notePrefix);
    for (const [note, text] of stored.ok ? stored.value : [])
      this.#rows.set(note.slice(this.#notePrefix.length), JSON.parse(text));
    this.#upcomingNote = `upcoming ${pool} addresses`;
    const upcoming = context.notes.notes(this.#upcomingNote);
    this.#upcomingText = (upcoming.ok && new Map(upcoming.value).get(this.#upcomingNote)) || '';
  }

  /** Creates the links of an earlier boot, unless the run directory has them. Call it before a block opens. */
  restore(): void {
    const { files, place } = this.#context;
    if (files.lstat(reuseOrderPath(place, this.#pool)) !== 'ENOENT') return;
    const rows = [...this.#rows].sort(
      ([, a], [, b]) =>
        addressStates.indexOf(a.state) - addressStates.indexOf(b.state) ||
        b.releasedMs - a.releasedMs,
    );
    // A link is never replaced here, so a name that had several addresses leads to the latest.
    for (const [name, { keys }] of rows) {
      files.symlink(keys, this.#path(name));
      for (const key of splitKeys(keys)) files.symlink(name, this.#path(key));
    }
    // If no container ran during the last boot, the addresses of the boot before it keep their state.
    if (rows.some(([, { state }]) => state === 'used' || state === 'recent')) this.#endBoot();
    this.#assumeUpcomingWereUsed();
    this.#orderText = '';
    this.#publishOrder();
  }

  /**
   * Brings the database and the order of reuse up to date. `claimed` has the allocated addresses of all pools.
   * `upcoming` is the result of `listUpcoming` from before `claimed` was read, so that every new address is in one of them.
   * With `hasSameClaims`, no claim has changed since the last update, so the holders that it recorded are not read again.
   */
  *update(
    pool: Pick<Pool, 'prefix'>,
    claimed: ReadonlyMap<string, Omit<AddressInBlock, 'address'>>,
    upcoming: readonly string[] = [],
    hasSameClaims = false,
  ): Steps<void> {
    const { files, notes, members } = this.#context;
    this.restore();
    const used = [...claimed].flatMap(([name, location]) =>
      location.pool === this.#pool ? [name] : [],
    );
    const usedKeys = new Set<string>();
    for (const name of new Set([...used, ...this.#rows.keys(), ...namesIn(files, this.#path())])) {
      const location = claimed.get(name);
      const isRecorded = hasSameClaims && location && this.#rows.get(name)?.state === 'used';
      // The addresses come first. Links of the names that have one in use need no check.
      if (!isRecorded && !usedKeys.has(name)) this.#check(name, location);
      if (location) for (const key of splitKeys(this.#rows.get(name)?.keys)) usedKeys.add(key);
      yield;
    }
    const limit = maxRememberedReleases(pool, members());
    const released = this.#releasedInReuseOrder();
    for (const name of released.slice(0, Math.max(0, released.length - limit))) {
      files.unlink(this.#path(name));
      this.#recordFree(name);
      yield;
    }
    this.#publishOrder();
    this.#setUpcoming(upcoming);
    // After a failed write, as on a full disk, the next update tries again.
    if (Object.keys(this.#unsaved).length > 0 && notes.putNotes(this.#unsaved).ok)
      this.#unsaved = {};
  }

  /** Lists the file names of the addresses that the next ADDs will take. */
  listUpcoming(): readonly string[] {
    const { files, place } = this.#context;
    const pool = readPool(files, place, this.#pool);
    if (pool === undefined) return [];
    const limit = Math.min(maxUpcoming, Number(sizeOf(pool.prefix) / 8n));
    const names = new Set<string>();
    for (const { candidates } of searchCandidateBatches({ files, place, pool, excluded: [] }))
      for (const address of candidates) {
        if (names.size >= limit) return [...names];
        if (!hasPreviousHolder(files, place, this.#pool, address)) names.add(addressName(address));
      }
    return [...names];
  }

  /** Counts the addresses of each block that are remembered for a container's name, whether or not they are in use. */
  countByBlock({ blockLength }: Pick<Pool, 'blockLength'>): ReadonlyMap<Cidr, number> {
    const linkedNames = new Set(namesIn(this.#context.files, this.#path()));
    const counts = new Map<Cidr, number>();
    for (const [name, { keys, isTunnel }] of this.#rows) {
      if (isTunnel) continue;
      const address =
        keys !== unnamedHolderKey && linkedNames.has(name) ? parseAddressName(name) : undefined;
      const block = address && formatPrefix(enclosingPrefix(address, blockLength));
      if (block) counts.set(block, (counts.get(block) ?? 0) + 1);
    }
    return counts;
  }

  #setUpcoming(names: readonly string[]): void {
    const text = names.join(' ');
    if (text !== this.#upcomingText) this.#unsaved[this.#upcomingNote] = text || undefined;
    this.#upcomingText = text;
  }

  /** Of the addresses from before the boot, these are reused first, and the latest of them first of all. */
  #assumeUpcomingWereUsed(): void {
    const names = this.#upcomingText.split(' ').filter((name) => name && !this.#rows.has(name));
    for (const [at, name] of names.entries()) {
      this.#context.files.symlink(unnamedHolderKey, this.#path(name));
      this.#set(name, {
        state: 'boot',
        keys: unnamedHolderKey,
        container: '',
        sinceMs: at,
        releasedMs: 0,
      });
    }
  }

  #endBoot(): void {
    const rows = [...this.#rows];
    // The clock may have been set back since the last boot.
    const endMs = rows.reduce(
      (ms, [, { releasedMs }]) => Math.max(ms, releasedMs + 1),
      this.#context.wallMs(),
    );
    for (const [name, row] of rows) {
      if (row.state === 'used') this.#set(name, { ...row, state: 'boot', releasedMs: endMs });
      else this.#set(name, { ...row, state: row.state === 'recent' ? 'boot' : 'released' });
    }
  }

  /** Records the state of an address, or removes the link of a container's name that has no address any more. */
  #check(name: string, location: Omit<AddressInBlock, 'address'> | undefined): void {
    const { files, place } = this.#context;
    const address = parseAddressName(name);
    if (address && location) this.#recordUsed(name, { ...location, address });
    else if (address) this.#recordFree(name);
    else if (!readPreviousAddress(files, place, this.#pool, name)) files.unlink(this.#path(name));
  }

  #recordUsed(name: string, location: AddressInBlock): void {
    const { files, place, wallMs, onReuse } = this.#context;
    const attachment = holderAt(files, place, location)?.attachment;
    if (attachment === undefined || attachment.network === probeNetwork) return;
    const isTunnel = attachment.network === tunnelNetwork;
    // An allocation of the library, durable or not, belongs to no container.
    if (attachment.ifname === onlyInterface && !isTunnel) {
      this.#set(name, undefined);
      return;
    }
    const before = this.#rows.get(name);
    const [keys, container] = [
      readLinkTarget(files, this.#path(name)) ?? unnamedHolderKey,
      attachment.containerId,
    ];
    const isSameHolder =
      before && (before.container === container || haveCommonKey(before.keys, keys));
    const sinceMs = isSameHolder ? before.sinceMs : wallMs();
    this.#set(name, {
      state: 'used',
      keys,
      container,
      sinceMs,
      releasedMs: 0,
      ...(isTunnel && { isTunnel }),
    });
    if (before && before.container !== container) onReuse(location, attachment);
  }

  #recordFree(name: string): void {
    const { files, wallMs } = this.#context;
    const [before, keys, nowMs] = [
      this.#rows.get(name),
      readLinkTarget(files, this.#path(name)),
      wallMs(),
    ];
    if (before?.state === 'used')
      this.#set(name, {
        ...before,
        state: 'recent',
        keys: keys ?? unnamedHolderKey,
        releasedMs: nowMs,
      });
    // New keys belong to a container that started and ended between two updates.
    else if (keys !== undefined && keys !== before?.keys)
      this.#set(name, { state: 'recent', keys, container: '', sinceMs: nowMs, releasedMs: nowMs });
    else if (before?.state === 'recent' && Math.abs(nowMs - before.releasedMs) < shutdownWindowMs)
      return;
    else if (keys === undefined) this.#set(name, undefined);
    else if (before?.state === 'recent') this.#set(name, { ...before, state: 'released' });
  }

  /**
   * The released addresses that have a link, in the order of reuse: by the time since the release, relative to the time
   * in use. So any number of short jobs does not displace a service that is stopped for a while.
   */
  #releasedInReuseOrder(): readonly string[] {
    const { files, wallMs } = this.#context;
    const [linkedNames, nowMs] = [new Set(namesIn(files, this.#path())), wallMs()];
    const staleness = ({ sinceMs, releasedMs }: PreviousAddressRow): number =>
      (Math.max(0, nowMs - releasedMs) + 1000) / Math.max(1, releasedMs - sinceMs);
    return [...this.#rows]
      .filter(([name, { state }]) => linkedNames.has(name) && state !== 'used' && state !== 'boot')
      .sort(([, a], [, b]) => staleness(b) - staleness(a))
      .map(([name]) => name);
  }

  #publishOrder(): void {
    const { files, place } = this.#context;
    const hasReserve = this.#context.hasReserve(this.#pool);
    const preBootRows = [...this.#rows]
      .filter(([, { state }]) => state === 'boot')
      .sort(([, a], [, b]) => a.releasedMs - b.releasedMs || b.sinceMs - a.sinceMs)
      .map(([name]) => name);
    const text = formatReuseOrder({
      released: this.#releasedInReuseOrder(),
      beforeBoot: preBootRows,
      hasReserve,
    });
    if (text === this.#orderText) return;
    const error = files.writeText(reuseOrderPath(place, this.#pool), text);
    if (error === undefined) this.#orderText = text;
  }

  #set(name: string, row: PreviousAddressRow | undefined): void {
    const text = row && JSON.stringify(row);
    if (text === JSON.stringify(this.#rows.get(name))) return;
    if (row === undefined) this.#rows.delete(name);
    else this.#rows.set(name, row);
    this.#unsaved[this.#notePrefix + name] = text;
  }

  #path(name?: string): string {
    return previousAddressPath(this.#context.place, this.#pool, name);
  }
}

function haveCommonKey(one: string, other: string): boolean {
  return splitKeys(one).some((key) => splitKeys(other).includes(key));
}
