/** The interface of one replica. The replica sends no promise or vote before its caller has written it to disk. */
import type { MemberId } from '../crypto/types.ts';
import { refuse } from '../result.ts';
import { cancelCall } from './calls.ts';
import { authorAt } from './forks.ts';
import { defaultSizeLimits, heartbeatIntervalMs, type SizeLimits } from './limits.ts';
import type { Message } from './messages.ts';
import type { OutgoingMessage, Replica } from './replica.ts';
import type { Position } from './rows.ts';
import { advanceClock, wake } from './sleep.ts';
import { statusOf } from './status.ts';
import { handleMessage, runDueTasks } from './step.ts';
import { type NameLogLoader, Storage } from './storage.ts';
import type {
  NameBinding,
  NameCommand,
  NameLogIdentity,
  NameLogOutput,
  NameLogStatus,
  NameLogView,
  NameTableReader,
} from './types.ts';
import { commandProblem, decodeMessage, encodeMessage } from './wire.ts';

/**
 * One replica of the names of all pools with `durable=only`. It is deterministic and performs no I/O. Call `flush` after
 * its other methods, and at least every 100 ms. All times are milliseconds of a monotonic clock.
 */
export class NameLog {
  readonly #replica: Replica;
  /** The messages that wait for the write in flight, or undefined if there is no such write. */
  #sendsAfterWrite: readonly OutgoingMessage[] | undefined;
  #lastWriteAtMs: number;

  /** Creates a replica from the stored rows in `loaded`. The caller must not use that loader again. */
  constructor(
    self: NameLogIdentity,
    loaded: NameLogLoader,
    view: NameLogView,
    nowMs: number,
    sizes: SizeLimits = defaultSizeLimits,
  ) {
    this.#lastWriteAtMs = nowMs;
    this.#replica = {
      self: { ...self, store: self.store + (loaded.head.storeSuffix ?? '') },
      sizes,
      view,
      nowMs,
      sleep: {
        realClockMs: nowMs,
        lastActiveMs: nowMs,
        pausedAtMs: -Infinity,
        remainingMs: 0,
        idlePeers: new Set(),
      },
      storage: new Storage(loaded),
      peers: new Map(),
      serial: 0,
      witnesses: new Map(),
      heartbeatAtMs: nowMs,
      tail: new Map(),
      tailWeight: 0,
      uploads: new Map(),
      fetchAtMs: nowMs,
      queue: new Map(),
      outbox: [],
      heldMessages: new Map(),
      answers: [],
      changes: [],
    };
  }

  /** This replica's table. A snapshot replaces the object, so do not keep a reference to it. */
  get table(): NameTableReader {
    return this.#replica.storage.table;
  }

  /** The names that this replica had when it last lost a fork, and that the winning table lacked. */
  get discarded(): readonly NameBinding[] {
    return this.#replica.storage.discarded;
  }

  /** True if this replica's history is known to include that position. The table lists only its recent authors. */
  hasPassed({ index, author }: Position): boolean {
    const { head, table } = this.#replica.storage;
    return index <= head.at.index && authorAt(table, index) === author;
  }

  status(nowMs: number): NameLogStatus {
    advanceClock(this.#replica, nowMs);
    return statusOf(this.#replica);
  }

  setView(view: NameLogView): void {
    const { peers } = this.#replica;
    this.#replica.view = view;
    for (const member of peers.keys()) if (!view.members.includes(member)) peers.delete(member);
  }

  /** Starts a command, and returns the number that its answer will carry. It is retried until `cancel`. */
  call(command: NameCommand): number {
    const replica = this.#replica;
    const call = ++replica.serial;
    const problem = commandProblem(command);
    if (problem === undefined) replica.queue.set(call, command);
    else replica.answers.push({ call, outcome: refuse('bad-request', problem) });
    return call;
  }

  /** Stops waiting for a call. Returns true if it may still take effect. */
  cancel(call: number): boolean {
    return cancelCall(this.#replica, call);
  }

  /** Handles a message from an authenticated peer. Drops it if it is invalid, or if the peer is not a current member. */
  receive(from: MemberId, bytes: Uint8Array, nowMs: number): void {
    const replica = this.#replica;
    advanceClock(replica, nowMs);
    if (from === replica.self.member || !replica.view.members.includes(from)) return;
    const message = decodeMessage(bytes);
    if (message) handleMessage(replica, from, message);
  }

  /** Makes a sleeping replica check that it still has a quorum. */
  wake(): void {
    wake(this.#replica);
  }

  /** Reports that the last write is durable. */
  stored(): void {
    this.#replica.outbox.push(...(this.#sendsAfterWrite ?? []));
    this.#sendsAfterWrite = undefined;
  }

  /** Does the work that is due, and returns what the program must do. */
  flush(nowMs: number): NameLogOutput {
    const replica = this.#replica;
    advanceClock(replica, nowMs);
    const outgoing: OutgoingMessage[] = [];
    let writes: NameLogOutput['writes'] | undefined;
    do {
      for (const envelope of replica.outbox.splice(0)) {
        if (envelope.to === replica.self.member)
          handleMessage(replica, envelope.to, envelope.message);
        else outgoing.push(envelope);
      }
      runDueTasks(replica);
      if (replica.outbox.length === 0) writes = this.#startWrite();
    } while (replica.outbox.length > 0);
    return {
      sends: encodeAll(outgoing),
      writes: writes ?? new Map(),
      answers: replica.answers.splice(0),
      changes: replica.changes.splice(0),
    };
  }

  /**
   * Returns the next disk write, if one is due. A decided entry is already on a quorum's disks, so its rows can wait
   * for the write of the next vote.
   */
  #startWrite(): NameLogOutput['writes'] | undefined {
    const { heldMessages, storage, nowMs } = this.#replica;
    if (this.#sendsAfterWrite !== undefined) return undefined;
    if (heldMessages.size === 0 && nowMs - this.#lastWriteAtMs < heartbeatIntervalMs)
      return undefined;
    this.#lastWriteAtMs = nowMs;
    this.#sendsAfterWrite = [...heldMessages.values()];
    heldMessages.clear();
    const writes = storage.takeWrite();
    if (writes.size === 0) this.stored();
    return writes;
  }
}

/** Encodes a message only once, however many recipients it has. */
function encodeAll(envelopes: readonly OutgoingMessage[]): NameLogOutput['sends'] {
  const encoded = new Map<Message, Uint8Array>();
  return envelopes.map(({ to, message }) => {
    const bytes = encoded.get(message) ?? encodeMessage(message);
    encoded.set(message, bytes);
    return { to, bytes };
  });
}
