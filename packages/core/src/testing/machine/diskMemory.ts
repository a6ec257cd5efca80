/**
 * Restarts in a cluster that makes checkpoints. Each one reads the disk as a real agent does: that is cheap because the disk stays
 * small, and it shows what a cut left only in memory.
 */

import { CoreReplica } from '../../replica/coreReplica.ts';
import { Log } from '../../replica/log.ts';
import type { Replica, Update } from '../../replica/types.ts';
import { YjsReplica } from '../../replica/yjsReplica.ts';
import type { Disk } from '../contract/index.ts';
import type { Handover } from './inner.ts';

/** See the module: one for each node. */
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
