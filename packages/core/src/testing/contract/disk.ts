/** The database of one node, which faults can take back to any earlier state. */
import type {
  CloneRecord,
  Input,
  NameBinding,
  OfflineMarks,
} from '../../cluster/contract/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Estate } from '../../estate/types.ts';
import type { RangeRecord } from '../../ranges/keeper.ts';
import type { AcceptorRecord } from '../../register/acceptorAnswers.ts';
import type { Versioned } from '../../register/types.ts';
import type { Update } from '../../replica/types.ts';

/** An earlier state of the database. */
export interface Snapshot {
  /** The node's own register at the time of the snapshot. */
  readonly register: Versioned;
  /** How many updates were stored. */
  readonly updates: number;
  /** The registers that this node stored as a guardian, by owner and epoch. */
  readonly acceptors: ReadonlyMap<string, AcceptorRecord<Estate>>;
  /** The ids of the agent's starts since the start that the register records. */
  readonly attempted: readonly string[];
  /** The block journal. */
  readonly notes: ReadonlyMap<string, string>;
  /** The record of the offline blocks. */
  readonly offline?: OfflineMarks | undefined;
  /** @internal The record of a peer's ranges. */
  readonly ranges?: RangeRecord | undefined;
  /** The rows of the name log. */
  readonly nameLog?: ReadonlyMap<string, string> | undefined;
  /** The stored checkpoint. */
  readonly checkpoint?: Uint8Array | undefined;
}

/** A node's durable state: its register and the updates of the replicated set. */
export interface Disk {
  /** The register as it is stored now. */
  readonly register: Versioned;
  /** A random id of the database. It changes if the database is lost and recreated. */
  readonly storeId: string;
  /** Stored updates, oldest first. */
  updates: Update[];
  /** How many of the updates are flushed. A crash may lose later ones that `storeLater` added. */
  flushed: number;
  /** The registers that this node stores as a guardian, by owner and epoch. Each change creates a new map. */
  readonly acceptors: ReadonlyMap<string, AcceptorRecord<Estate>>;
  /** The start ids that the agent recorded before it tried to write them to its register. */
  readonly attempted: readonly string[];
  /** The block journal, by entry name. Each change creates a new map. */
  readonly notes: ReadonlyMap<string, string>;
  /** The record of the offline blocks, if there is one. */
  offline?: OfflineMarks | undefined;
  /** @internal The record of a peer's ranges, if it has stored any. */
  readonly ranges?: RangeRecord | undefined;
  /** @internal The blocks that a peer had given up, and that a rollback has put on this disk again. */
  revived?: readonly string[];
  /** @internal Replaces the record of the offline blocks. Unless `isSynced`, a power cut undoes that until the next durable write. */
  commitOffline(marks: OfflineMarks, isSynced: boolean): void;
  /** @internal Durably replaces the record of the ranges. */
  commitRanges(record: RangeRecord): void;
  /** The latest checkpoint, encoded, if there is one. */
  readonly checkpoint?: Uint8Array | undefined;
  /** @internal False while updates from before the checkpoint are still stored. */
  readonly isCompacted?: boolean;
  /** The table of sticky names. A rollback leaves it as it is. */
  names?: readonly NameBinding[];
  /** @internal What the node knows about clones. A rollback leaves it as it is. */
  clones?: CloneRecord | undefined;
  /** True if the agent recognizes this disk as copied or restored file by file, until its peers confirm it. */
  isCopied?: boolean;
  /** True from a change of the machine id until a start adopts this disk. */
  hasOtherMachine?: boolean;
  /** The rows of the name log. Each write stores a new map. */
  nameLog?: ReadonlyMap<string, string> | undefined;
  /** Every write fails while this is set. */
  isFull: boolean;
  /** The longest time that storing a vote takes. Default: 2 ms. */
  voteMs?: number | undefined;
  /** One state for each register write, oldest first. */
  readonly history: readonly Snapshot[];
  /** Stores the boot nonce of a new start before the agent uses it. Returns the nonces of earlier starts. */
  attempt(bootNonce: string): readonly string[];
  /** @internal Records a new start, and builds its `start` input from the stored state. */
  startInput(bootNonce: string): Extract<Input, { type: 'start' }>;
  /** Stores a register as its guardian. */
  commitAcceptor(record: AcceptorRecord<Estate>): void;
  /** Deletes a guarded register, after flushing the updates from `storeLater`. */
  dropAcceptor(owner: MemberId, epoch: number): void;
  /** Durably replaces the block journal. Returns false if the write fails. */
  setNotes(notes: ReadonlyMap<string, string>): boolean;
  /** One durable transaction. It also flushes all earlier writes. */
  commit(register: Versioned | undefined, update: Update | undefined): void;
  /** @internal Durably replaces the checkpoint. It also flushes all earlier writes. */
  commitCheckpoint(bytes: Uint8Array): void;
  /** @internal Durably replaces all stored updates. Does nothing while the disk is full. */
  compact(updates: readonly Update[]): void;
  /** Stores an update without waiting for the flush, which follows shortly. */
  storeLater(update: Update, nowMs: number): void;
  /** Simulates a power loss. Returns the updates from `storeLater` that were lost. */
  crash(losesUnflushed: boolean, nowMs: number): readonly Update[];
  /**
   * The number of writes since this node's register got guardians. The protocol does not survive a rollback by more.
   */
  readonly guardedWrites: number;
  /** Writes since this node first wrote a boot nonce. No agent has run on an earlier state. */
  readonly bootedWrites: number;
  /** The updates that would remain after a rollback by this many writes. */
  updatesBefore(writes: number): readonly Update[];
  /** True if a block journal entry of the same boot would remain after a rollback by this many writes. */
  keepsNotes(writes: number): boolean;
  /** The guarded registers whose latest state a rollback by this many writes would lose. */
  forgottenBy(writes: number): readonly AcceptorRecord<Estate>[];
  /** Rolls back by this many register writes, at most to the first state. */
  rollBack(writes: number): void;
  /** Replaces the database with a new one. */
  wipe(estate: Estate, storeId: string, updates: readonly Update[]): void;
  /** An image of this disk. */
  copy(): Disk;
}
