/**
 * The database of one node: transactions that are whole or absent, with their history, so that faults
 * can take it back to any earlier state.
 */
import type { CloneRecord, Input, OfflineMarks } from '../../cluster/contract/index.ts';
import { listsBlock } from '../../cluster/state/index.ts';
import type { Estate } from '../../estate/types.ts';
import type { RangeRecord } from '../../ranges/index.ts';
import type { AcceptorRecord } from '../../register/acceptorAnswers.ts';
import type { Versioned } from '../../register/types.ts';
import type { Update } from '../../replica/types.ts';
import type { Disk, Snapshot } from '../contract/index.ts';

/** The key of the block journal's counter. Its value is `<number of the last entry> <boot>`. */
export const journalCounterKey = 'block notes';

/** How many start ids are remembered, as in the real agent. */
const maxNonces = 1000;

/** The delay until updates from `storeLater` are flushed in one batch, as in the real agent. Milliseconds. */
const flushDelayMs = 200;

/** The disk of a simulated machine. */
export class SimDisk implements Disk {
  register: Versioned;
  storeId: string;
  updates: Update[];
  flushed: number;
  acceptors: ReadonlyMap<string, AcceptorRecord<Estate>> = new Map();
  attempted: readonly string[] = [];
  notes: ReadonlyMap<string, string> = new Map();
  offline: OfflineMarks | undefined;
  /** @internal */ ranges: RangeRecord | undefined;
  /** @internal */ revived?: readonly string[];
  checkpoint: Uint8Array | undefined;
  nameLog: ReadonlyMap<string, string> | undefined;
  isCompacted = true;
  isFull = false;
  voteMs?: number | undefined;
  clones?: CloneRecord | undefined;
  isCopied?: boolean;
  hasOtherMachine?: boolean;
  readonly history: Snapshot[] = [];
  /** When the oldest unflushed update arrived. */
  private unflushedSinceMs = 0;
  /** The record of the offline blocks that a power cut would leave, while a later one is not synced. */
  private syncedOffline: OfflineMarks | undefined;
  /** For each snapshot from before a compaction, the list of updates that its `updates` count refers to. */
  private readonly updatesBeforeCompaction = new WeakMap<Snapshot, readonly Update[]>();

  /** A new database with this register and these updates. */
  constructor(register: Versioned, storeId: string, updates: readonly Update[] = []) {
    this.register = register;
    this.storeId = storeId;
    this.updates = [...updates];
    this.flushed = updates.length;
    this.saveSnapshot();
  }

  attempt(bootNonce: string): readonly string[] {
    this.syncedOffline = undefined;
    const nonces = [this.register.estate.bootNonce, ...this.attempted];
    this.attempted = [...this.attempted.slice(-maxNonces), bootNonce];
    return nonces;
  }

  startInput(bootNonce: string): Extract<Input, { type: 'start' }> {
    const { attempted: earlierStarts, clones = { disowned: [] }, isCopied = false } = this;
    const machineChange = this.hasOtherMachine && { suspicion: 'the machine is another one' };
    const cloneFields = { earlierStarts, clones, isCopied, ...machineChange };
    const nonces = this.attempt(bootNonce);
    const acceptors = [...this.acceptors.values()];
    const offlineFields = this.offline === undefined ? {} : { offlineMarks: this.offline };
    return {
      type: 'start',
      register: this.register,
      bootNonce,
      nonces,
      acceptors,
      ...offlineFields,
      ...cloneFields,
    };
  }

  commitAcceptor(record: AcceptorRecord<Estate>): void {
    const next = new Map(this.acceptors);
    this.acceptors = next.set(`${record.owner} ${record.set.epoch}`, record);
    this.saveSnapshot();
  }

  dropAcceptor(owner: string, epoch: number): void {
    if (this.isFull) return;
    this.flushed = this.updates.length;
    const next = new Map(this.acceptors);
    next.delete(`${owner} ${epoch}`);
    this.acceptors = next;
    this.saveSnapshot();
  }

  setNotes(notes: ReadonlyMap<string, string>): boolean {
    if (!this.isFull) this.notes = notes;
    return !this.isFull;
  }

  /** @internal */
  commitOffline(marks: OfflineMarks, isSynced: boolean): void {
    this.syncedOffline = isSynced ? undefined : (this.syncedOffline ?? this.offline);
    this.offline = marks;
  }

  /** @internal */
  commitRanges(record: RangeRecord): void {
    this.ranges = record;
    this.saveSnapshot();
  }

  /** Follows each durable write, which also syncs the earlier ones. */
  private saveSnapshot(): void {
    this.syncedOffline = undefined;
    const { register, updates, acceptors, attempted, notes, offline, ranges, checkpoint } = this;
    const otherFields = { acceptors, attempted, notes, offline, ranges, checkpoint };
    this.history.push({ register, updates: updates.length, nameLog: this.nameLog, ...otherFields });
  }

  commitCheckpoint(bytes: Uint8Array): void {
    this.flushed = this.updates.length;
    this.checkpoint = bytes;
    this.isCompacted = false;
    this.saveSnapshot();
  }

  compact(updates: readonly Update[]): void {
    if (this.isFull) return;
    const firstUncompacted =
      this.history.findLastIndex((state) => this.updatesBeforeCompaction.has(state)) + 1;
    for (const state of this.history.slice(firstUncompacted))
      this.updatesBeforeCompaction.set(state, this.updates);
    this.updates = [...updates];
    this.flushed = updates.length;
    this.isCompacted = true;
    this.saveSnapshot();
  }

  commit(register: Versioned | undefined, update: Update | undefined): void {
    if (update !== undefined) this.updates.push(update);
    this.flushed = this.updates.length;
    this.syncedOffline = undefined;
    if (register === undefined) return;
    this.register = register;
    this.saveSnapshot();
  }

  storeLater(update: Update, nowMs: number): void {
    this.flushIfDue(nowMs);
    if (this.flushed === this.updates.length) this.unflushedSinceMs = nowMs;
    this.updates.push(update);
  }

  private flushIfDue(nowMs: number): void {
    if (nowMs - this.unflushedSinceMs >= flushDelayMs) this.flushed = this.updates.length;
  }

  crash(losesUnflushed: boolean, nowMs: number): readonly Update[] {
    this.flushIfDue(nowMs);
    const lostUpdates = losesUnflushed ? this.updates.splice(this.flushed) : [];
    this.flushed = this.updates.length;
    if (losesUnflushed) this.offline = this.syncedOffline ?? this.offline;
    this.syncedOffline = undefined;
    return lostUpdates;
  }

  get guardedWrites(): number {
    const firstGuardedIndex = this.history.findIndex(
      ({ register }) => register.estate.guardians.epoch > 1,
    );
    return firstGuardedIndex < 0 ? 0 : this.history.length - 1 - firstGuardedIndex;
  }

  get bootedWrites(): number {
    const first = this.history.findIndex(({ register }) => register.estate.bootNonce !== '');
    return first < 0 ? 0 : this.history.length - 1 - first;
  }

  updatesBefore(writes: number): readonly Update[] {
    const state = this.history[Math.max(0, this.history.length - 1 - writes)] as Snapshot;
    return (this.updatesBeforeCompaction.get(state) ?? this.updates).slice(0, state.updates);
  }

  keepsNotes(writes: number): boolean {
    const at = Math.max(0, this.history.length - 1 - writes);
    return journalBootId(this.notes) === journalBootId(this.history[at]?.notes ?? new Map());
  }

  forgottenBy(writes: number): readonly AcceptorRecord<Estate>[] {
    const at = Math.max(0, this.history.length - 1 - writes);
    const before = this.history[at]?.acceptors;
    return [...this.acceptors].flatMap(([key, record]) =>
      before?.get(key) === record ? [] : [record],
    );
  }

  rollBack(writes: number): void {
    const at = Math.max(0, this.history.length - 1 - writes);
    const state = this.history[at] as Snapshot;
    const { register, acceptors, attempted, notes } = state;
    this.updates = [...this.updatesBefore(writes)];
    this.updatesBeforeCompaction.delete(state);
    this.acceptors = acceptors;
    this.attempted = attempted;
    this.nameLog = state.nameLog;
    this.notes = notes;
    if (this.ranges !== undefined) this.revived = revivedBlocks(this, state);
    this.ranges = state.ranges;
    this.offline = state.offline;
    this.checkpoint = state.checkpoint;
    this.isCompacted = state.checkpoint === undefined;
    this.history.length = at + 1;
    this.register = register;
    this.flushed = this.updates.length;
  }

  wipe(estate: Estate, storeId: string, updates: readonly Update[]): void {
    const ballot = { counter: 0, proposer: estate.member, bootNonce: '' };
    this.register = { ballot, estate };
    this.storeId = storeId;
    this.updates = [...updates];
    this.flushed = updates.length;
    this.history.length = 0;
    this.acceptors = new Map();
    this.attempted = [];
    this.clones = undefined;
    this.nameLog = undefined;
    this.notes = new Map();
    this.offline = undefined;
    this.ranges = undefined;
    this.checkpoint = undefined;
    this.isCompacted = true;
    this.saveSnapshot();
  }

  copy(): SimDisk {
    const copy = new SimDisk(this.register, this.storeId, this.updates);
    copy.acceptors = this.acceptors;
    copy.attempted = this.attempted;
    copy.nameLog = this.nameLog;
    copy.notes = this.notes;
    copy.clones = this.clones;
    copy.offline = this.offline;
    copy.ranges = this.ranges;
    copy.checkpoint = this.checkpoint;
    copy.isCompacted = this.isCompacted;
    // Add the checkpoint to the copy's first snapshot, because its compacted updates are unusable without it.
    copy.history[0] = { ...(copy.history[0] as Snapshot), checkpoint: this.checkpoint };
    return copy;
  }
}

/** The blocks that a peer has given up since this snapshot, and those that an earlier rollback has revived. */
function revivedBlocks({ ranges, revived = [] }: SimDisk, snapshot: Snapshot): readonly string[] {
  const earlier = [...(snapshot.ranges?.ranges ?? []), ...(snapshot.offline?.blocks ?? [])];
  const givenUp = earlier.filter((block) => !listsBlock(ranges?.ranges, block));
  return [...revived, ...givenUp.map(({ prefix }) => prefix)];
}

/** The boot to which the block journal belongs. Undefined if the journal is empty. */
function journalBootId(notes: ReadonlyMap<string, string>): string | undefined {
  return notes.get(journalCounterKey)?.split(' ')[1];
}
