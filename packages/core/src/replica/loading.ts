// Loads stored updates in batches, because decoding all at once would take several times the set's own memory. Updates
// are mostly stored in log order. A struct that is read before its predecessors waits here.
import type { Result } from '../result.ts';
import type { Log } from './log.ts';
import type { YjsItem } from './wire.ts';

/** Maximum bytes and updates per batch. Loading them singly would be slow: each Yjs transaction visits all logs. */
export const loadBatchLimits = { size: 131_072, count: 512 } as const;

/** A store whose updates are loaded. */
export interface StoredUpdateSource {
  /** The number that an update is stored under. */
  numberOf(update: Uint8Array): number;
  /** Called when the replica no longer needs this update's buffer. */
  release(update: Uint8Array): void;
}

/** One Yjs item, and the number of the stored update that has it. */
export interface StoredStruct extends YjsItem {
  readonly stored: number;
}

/** Stored structs that are not in the log yet. If two have the same position, the first wins. */
export class LoadQueue {
  readonly #log: Pick<Log, 'next'>;
  /** The waiting structs, keyed by their log's client id and then by clock. */
  readonly #waiting = new Map<number, Map<number, StoredStruct>>();

  constructor(log: Pick<Log, 'next'>) {
    this.#log = log;
  }

  /**
   * Queues these Yjs items. Then calls `append` with all queued items that continue their logs without a gap, sorted by
   * descending client id and then by clock.
   */
  add(structs: readonly StoredStruct[], append: (next: readonly StoredStruct[]) => void): void {
    const clients = new Set<number>();
    for (const struct of structs) {
      const { client, clock } = struct;
      const byClock = this.#waiting.get(client) ?? new Map<number, StoredStruct>();
      if (clock < this.#log.next(client) || byClock.has(clock)) continue;
      this.#waiting.set(client, byClock.set(clock, struct));
      clients.add(client);
    }
    const readyStructs = [...clients]
      .sort((one, other) => other - one)
      .flatMap((client) => [...this.#contiguousStructs(client)]);
    append(readyStructs);
    for (const { client, clock } of readyStructs) {
      if (clock < this.#log.next(client)) this.#waiting.get(client)?.delete(clock);
      if (this.#waiting.get(client)?.size === 0) this.#waiting.delete(client);
    }
    // Copy the values of the structs that still wait. They share memory with their updates, whose buffers may be
    // released now.
    for (const struct of structs) {
      const byClock = this.#waiting.get(struct.client);
      if (byClock?.get(struct.clock) === struct)
        byClock.set(struct.clock, { ...struct, value: Uint8Array.from(struct.value) });
    }
  }

  /** The number of stored Yjs items that could not be added to their logs so far. */
  get waitingCount(): number {
    return [...this.#waiting.values()].reduce((sum, { size }) => sum + size, 0);
  }

  *#contiguousStructs(client: number): Generator<StoredStruct> {
    const byClock = this.#waiting.get(client);
    for (let clock = this.#log.next(client); byClock?.has(clock); clock += 1) {
      yield byClock.get(clock) as StoredStruct;
    }
  }
}

/** Splits `all` into batches within the limits of `limits`. A single item that exceeds the size gets its own batch. */
export function* inBatches<T>(
  all: Iterable<T>,
  sizeOf: (each: T) => number,
  limits: { readonly size: number; readonly count: number },
): Generator<readonly T[]> {
  let batch: T[] = [];
  let size = 0;
  for (const each of all) {
    size += sizeOf(each);
    if (batch.length > 0 && (size > limits.size || batch.length === limits.count)) {
      yield batch;
      [batch, size] = [[], sizeOf(each)];
    }
    batch.push(each);
  }
  if (batch.length > 0) yield batch;
}

/** Returns the successful values, and adds each failure's message to `problems`. */
export function collectValues<T>(all: readonly Result<T>[], problems: Set<string>): T[] {
  for (const each of all) if (!each.ok) problems.add(each.error.message);
  return all.flatMap((each) => (each.ok ? [each.value] : []));
}
