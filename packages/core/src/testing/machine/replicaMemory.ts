/** How a restarted agent gets its replica: from the previous process, from its disk, or from what nodes share. */
import type { RecordId } from '../../entries/types.ts';
import { CoreReplica } from '../../replica/coreReplica.ts';
import { addToLedger, type Ledger } from '../../replica/ledger.ts';
import { PlainReplica, type PlainSnapshot } from '../../replica/plainReplica.ts';
import type { Place, Replica, Update } from '../../replica/types.ts';
import { YjsReplica } from '../../replica/yjsReplica.ts';
import type { Disk } from '../contract/index.ts';
import type { SharedReplica } from '../shelf/index.ts';
import type { Handover } from './inner.ts';

/** A snapshot of a replica that had received the first `updates` updates of its disk. */
interface DurableSnapshot {
  readonly replica: PlainReplica;
  readonly snapshot: PlainSnapshot;
  readonly updates: number;
}

/**
 * A cached ledger that a restart can reuse. `updates` is how many of the disk's updates it contains, counted from the
 * oldest. `extraEntryIds` has the ids of its additional entries.
 */
interface CachedLedger {
  readonly ledger: Ledger;
  readonly updates: number;
  readonly extraEntryIds: readonly RecordId[];
}

/** Builds a ledger or a replica when the cached one cannot be reused. */
export interface ReplicaSource {
  ledger(): Ledger;
  /** A replica that has read everything on the disk. */
  load(disk: Disk): Replica;
}

/**
 * Speeds up restarts by reusing the previous process's replica, because a simulated agent starts thousands of times.
 * `open` returns exactly what reading the whole disk would.
 *
 * So whatever the disk loses must be lost here too. A plain replica can revert to a snapshot. Its ledger cannot, but
 * depends only on the set of entries, so an older ledger is reused if all its entries are still on disk. Other kinds of
 * replica are reloaded from the disk.
 */
export class ReplicaMemory implements Handover {
  losses = 0;
  private readonly source: ReplicaSource;
  private cachedReplica: Replica | undefined;
  /** How many of the disk's updates the running replica, or `cachedReplica`, is known to have. */
  private appliedUpdates = 0;
  private durable: DurableSnapshot | undefined;
  private cachedLedger: CachedLedger | undefined;
  private isNew = true;

  constructor(source: ReplicaSource) {
    this.source = source;
  }

  committed(replica: Replica, updates: number): void {
    this.appliedUpdates = updates;
    if (!(replica instanceof PlainReplica)) return;
    this.durable = { replica, snapshot: replica.snapshot(), updates };
  }

  ended(replica: Replica): void {
    this.cachedReplica = replica;
  }

  lost(replica: Replica, disk: Disk, updates: readonly Update[]): void {
    this.losses += 1;
    const { durable } = this;
    if (durable === undefined || durable.updates > disk.updates.length) return this.forget();
    const { ledger } = CoreReplica.coreOf(replica).set;
    const extraEntryIds = ledgerEntries(updates).map(({ id }) => id);
    const reopenedLedger = extraEntryIds.length === 0 ? ledger : this.ledgerOf(durable, disk);
    this.cachedReplica = durable.replica.reopened(durable.snapshot, reopenedLedger);
    this.appliedUpdates = durable.updates;
    if (extraEntryIds.length > 0)
      this.cachedLedger = { ledger, updates: durable.updates, extraEntryIds };
  }

  open(disk: Disk): Replica {
    const replica = this.cachedReplica ?? this.load(disk);
    // Apply the stored updates that the replica lacks, as when the agent was killed just after a write.
    for (const update of disk.updates.slice(this.appliedUpdates)) replica.receive(update);
    this.cachedReplica = undefined;
    this.appliedUpdates = disk.updates.length;
    return replica;
  }

  /**
   * Builds a replica from the disk. The first call also caches a ledger for later restarts, so that a measurement of
   * those restarts does not include that cost.
   */
  private load(disk: Disk): Replica {
    if (this.isNew) {
      const ledger = this.source.ledger();
      for (const { entry } of ledgerEntries(disk.updates)) addToLedger(ledger, entry);
      this.cachedLedger = { ledger, updates: disk.updates.length, extraEntryIds: [] };
      this.isNew = false;
    }
    this.appliedUpdates = disk.updates.length;
    return this.source.load(disk);
  }

  forget(): void {
    this.cachedReplica = undefined;
    this.durable = undefined;
    this.cachedLedger = undefined;
  }

  /** A ledger of exactly the durable entries. Reuses the spare one if it contains no others. */
  private ledgerOf({ snapshot, updates }: DurableSnapshot, disk: Disk): Ledger {
    const isUsable = this.cachedLedger?.extraEntryIds.every((id) => snapshot.has(id)) === true;
    const cached = isUsable ? this.cachedLedger : undefined;
    const ledger = cached?.ledger ?? this.source.ledger();
    const unappliedUpdates = disk.updates.slice(cached?.updates ?? 0, updates);
    for (const { entry } of ledgerEntries(unappliedUpdates)) addToLedger(ledger, entry);
    return ledger;
  }
}

/** The log entries that affect a ledger: all except announcements. */
function ledgerEntries(updates: readonly Update[]): readonly Place[] {
  return updates.flatMap((update) =>
    update instanceof Uint8Array
      ? []
      : update.places.filter(({ entry }) => entry.type !== 'member'),
  );
}

/**
 * Provides the replica for each restart in a cluster that makes checkpoints, by reading the disk as a real agent does.
 * That is cheap because the disk stays small, and it reveals state that a checkpoint left only in memory.
 */
export class DiskMemory implements Handover {
  losses = 0;
  private readonly load: (disk: Disk) => Replica;

  /** `load` must return a replica that has read everything on the disk. */
  constructor(load: (disk: Disk) => Replica) {
    this.load = load;
  }

  open(disk: Disk): Replica {
    const replica = this.load(disk);
    if (disk.isCompacted === false) compact(disk, replica);
    return replica;
  }

  committed(): void {}

  ended(): void {}

  lost(): void {
    this.losses += 1;
  }

  forget(): void {
    this.losses += 1;
  }
}

/** Replaces the stored updates with the entries that the replica's checkpoint does not cover. */
export function compact(disk: Disk, replica: Replica): void {
  const updates: Update[] = [];
  const { log } = CoreReplica.coreOf(replica);
  if (replica instanceof YjsReplica) updates.push(...replica.snapshot());
  else if (log.size() > 0) updates.push({ places: [...log.missing(new Map())] });
  disk.compact(updates);
}

/**
 * Provides the replica for each restart in a cluster whose nodes share replicas. It caches nothing, because reading the
 * disk is cheap in such a cluster.
 */
export class SharedMemory implements Handover {
  losses = 0;
  private readonly createReplica: (disk: Disk) => SharedReplica;
  private current: SharedReplica | undefined;

  /** `make` must return a replica without entries. */
  constructor(make: (disk: Disk) => SharedReplica) {
    this.createReplica = make;
  }

  committed(): void {}

  ended(): void {
    this.current?.release();
    this.current = undefined;
  }

  lost(_replica: Replica, _disk: Disk, _updates: readonly Update[]): void {
    this.losses += 1;
    this.ended();
  }

  forget(): void {}

  open(disk: Disk): Replica {
    const replica = this.createReplica(disk);
    const places = disk.updates.flatMap((update) =>
      update instanceof Uint8Array ? [] : update.places,
    );
    if (places.length > 0) replica.receive({ places });
    this.current = replica;
    return replica;
  }
}
