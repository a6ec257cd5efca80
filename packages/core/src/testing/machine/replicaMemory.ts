/** How a restarted agent gets its replica: from the previous process, from its disk, or from what nodes share. */
import type { RecordId } from '../../entries/types.ts';
import { CoreReplica } from '../../replica/coreReplica.ts';
import { enter, type Ledger } from '../../replica/ledger.ts';
import { Log } from '../../replica/log.ts';
import { PlainReplica, type PlainSnapshot } from '../../replica/plainReplica.ts';
import type { Place, Replica, Update } from '../../replica/types.ts';
import { YjsReplica } from '../../replica/yjsReplica.ts';
import type { Disk } from '../contract/index.ts';
import type { SharedReplica } from '../shelf/index.ts';
import type { Handover } from './inner.ts';

/** What a replica had when it had the first so many updates of a disk. */
interface Durable {
  readonly replica: PlainReplica;
  readonly snapshot: PlainSnapshot;
  readonly updates: number;
}

/** A ledger with the entries of the first so many updates, and of these other entries. */
interface Spare {
  readonly ledger: Ledger;
  readonly updates: number;
  readonly others: readonly RecordId[];
}

/** Makes what a restart cannot take from memory. */
export interface ReplicaSource {
  ledger(): Ledger;
  /** A replica that has read everything on the disk. */
  load(disk: Disk): Replica;
}

/**
 * Makes restarts quick. A real agent reads all stored updates when it starts; a simulated one starts thousands of times, so
 * the replica of the process before is used again. `open` gives exactly what reading the whole disk would give.
 *
 * What the disk lost must be lost here, too. A plain replica can go back to an older state of itself. Its ledger cannot, but
 * the ledger depends on the set alone: an older ledger serves if all that it has seen is still on the disk. Other kinds of
 * replicas are read from the disk again.
 */
export class ReplicaMemory implements Handover {
  losses = 0;
  private readonly source: ReplicaSource;
  private kept: Replica | undefined;
  /** The replica of the running process, or `kept`, has at least so many updates of the disk. */
  private known = 0;
  private durable: Durable | undefined;
  private spare: Spare | undefined;
  private isNew = true;

  constructor(source: ReplicaSource) {
    this.source = source;
  }

  committed(replica: Replica, updates: number): void {
    this.known = updates;
    if (!(replica instanceof PlainReplica)) return;
    this.durable = { replica, snapshot: replica.snapshot(), updates };
  }

  ended(replica: Replica): void {
    this.kept = replica;
  }

  lost(replica: Replica, disk: Disk, updates: readonly Update[]): void {
    this.losses += 1;
    const { durable } = this;
    if (durable === undefined || durable.updates > disk.updates.length) return this.forget();
    const { view, registers, admissions, pools, rulings, fences } = replica;
    const ledger = { view, registers, admissions, pools, rulings, fences };
    const others = placesInLedger(updates).map(({ id }) => id);
    const next = others.length === 0 ? ledger : this.ledgerOf(durable, disk);
    this.kept = durable.replica.reopened(durable.snapshot, next);
    this.known = durable.updates;
    if (others.length > 0) this.spare = { ledger, updates: durable.updates, others };
  }

  open(disk: Disk): Replica {
    const replica = this.kept ?? this.load(disk);
    // A process that was killed just after a write never took it into its set: the next one does.
    for (const update of disk.updates.slice(this.known)) replica.receive(update);
    this.kept = undefined;
    this.known = disk.updates.length;
    return replica;
  }

  /** Reads the disk. What a node begins with goes into a spare ledger too, before anything is measured. */
  private load(disk: Disk): Replica {
    if (this.isNew) {
      const ledger = this.source.ledger();
      for (const { entry } of placesInLedger(disk.updates)) enter(ledger, entry);
      this.spare = { ledger, updates: disk.updates.length, others: [] };
      this.isNew = false;
    }
    this.known = disk.updates.length;
    return this.source.load(disk);
  }

  forget(): void {
    this.kept = undefined;
    this.durable = undefined;
    this.spare = undefined;
  }

  /** The spare ledger, if everything that it has seen is durable, or a new one, with what is durable. */
  private ledgerOf({ snapshot, updates }: Durable, disk: Disk): Ledger {
    const isUsable = this.spare?.others.every((id) => snapshot.has(id)) === true;
    const spare = isUsable ? this.spare : undefined;
    const ledger = spare?.ledger ?? this.source.ledger();
    const missing = disk.updates.slice(spare?.updates ?? 0, updates);
    for (const { entry } of placesInLedger(missing)) enter(ledger, entry);
    return ledger;
  }
}

/** Places of what follows into a ledger. What members say of themselves is in no ledger. */
function placesInLedger(updates: readonly Update[]): readonly Place[] {
  return updates.flatMap((update) =>
    update instanceof Uint8Array
      ? []
      : update.places.filter(({ entry }) => entry.type !== 'member'),
  );
}

/**
 * Restarts in a cluster that makes checkpoints. Each one reads the disk as a real agent does: that is cheap because the disk stays
 * small, and it shows what a cut left only in memory.
 */
export class DiskMemory implements Handover {
  losses = 0;
  private readonly load: (disk: Disk) => Replica;

  /** `load`: a replica that has read everything on the disk. */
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

/** Replaces the stored updates with the entries after the replica's cut. */
export function compact(disk: Disk, replica: Replica): void {
  const updates: Update[] = [];
  const { log } = CoreReplica.coreOf(replica);
  if (replica instanceof YjsReplica) updates.push(...replica.snapshot());
  else if (Log.sizeOf(log) > 0) updates.push({ places: [...log.missing(new Map())] });
  disk.compact?.(updates);
}

/** What the processes of a node hand on to each other where nodes share what they have: nothing, as reading the disk costs little then. */
export class SharedMemory implements Handover {
  losses = 0;
  private readonly make: (disk: Disk) => SharedReplica;
  private current: SharedReplica | undefined;

  /** `make`: a replica without entries. */
  constructor(make: (disk: Disk) => SharedReplica) {
    this.make = make;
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
    const replica = this.make(disk);
    const places = disk.updates.flatMap((update) =>
      update instanceof Uint8Array ? [] : update.places,
    );
    if (places.length > 0) replica.receive({ places });
    this.current = replica;
    return replica;
  }
}
