/** Defines the plain data types of a checkpoint. */

import type { MemberId, NetworkId } from '../crypto/index.ts';
import type { RecordId, SignedEntry } from '../entries/types.ts';
import type { GuardianSet } from '../estate/types.ts';
import type { ViewBase } from '../ownership/types.ts';
import type { Tombstones } from './tombstones.ts';

/** Where a checkpoint cuts one log: the base replaces the positions before `next`. */
export interface LogCut {
  readonly client: number;
  readonly publisher: MemberId;
  readonly next: number;
}

/** The content of a checkpoint: the state that results from the previous base and the entries before the cut. */
export interface CheckpointBase extends ViewBase {
  readonly network: NetworkId;
  /** Counts checkpoints, from 1. */
  readonly generation: number;
  /** The id of the previous checkpoint; empty for the first. */
  readonly parent: string;
  readonly logs: readonly LogCut[];
  /** The latest guardian sets of each register, oldest first. */
  readonly guardians: ReadonlyMap<MemberId, readonly GuardianSet[]>;
  /** Members that left or were forgotten and are not retired yet, with the first generation that listed each. */
  readonly ended: ReadonlyMap<MemberId, number>;
  /** The living members, sorted. A quorum of them decides this checkpoint. */
  readonly voters: readonly MemberId[];
  readonly tombstones: Tombstones;
  /** The signed entries that the summary cannot replace, such as admissions and current announcements. */
  readonly entries: ReadonlyMap<RecordId, SignedEntry>;
}

/** A base and the votes that decided it. */
export interface Checkpoint {
  /** The hash of the base, 64 hex digits. */
  readonly id: string;
  readonly generation: number;
  readonly base: CheckpointBase;
  readonly round: number;
  readonly votes: ReadonlyMap<MemberId, Uint8Array>;
  /** The encoded checkpoint, as it is stored and sent. */
  readonly bytes: Uint8Array;
}
