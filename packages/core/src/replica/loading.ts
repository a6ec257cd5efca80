// Loads stored updates in batches, because decoding all at once would take several times the set's own memory. Updates
// are mostly stored in log order. A struct that is read before its predecessors waits here.
import type { Result } from '../result.ts';
import type { Log } from './log.ts';
import type { Struct } from './wire.ts';

/** Maximum bytes and updates per batch. Loading them singly would be slow: each Yjs transaction visits all logs. */
export const loadedAtOnce = { size: 131_072, count: 512 } as const;

/** A store whose updates are loaded. */
export interface Source {
  /** The number that an update is stored under. */
  numberOf(update: Uint8Array): number;
  /** Called when the replica no longer needs this update's buffer. */
  release(update: Uint8Array): void;
}

/** One Yjs item, and the number of the stored update that has it. */
export interface StoredStruct extends Struct {
  readonly stored: number;
}

/** Stored structs that are not in the log yet. If two have the same position, the first wins. */
export class Loading {
  readonly #log: Pick<Log, 'next'>;
  /** The waiting structs, keyed by their log's client id and then by clock. */
  readonly #waiting = new Map<number, Map<number, StoredStruct>>();

  constructor(log: Pick<Log, 'next'>) {
    this.#log = log;
  }

  /**
   * Queues these Yjs items. Then calls `place` with all queued items that continue their logs without a gap, sorted by
   * descending client id and then by clock.
   */
  add(structs: readonly StoredStruct[], place: (next: readonly StoredStruct[]) => void): void {
    const clients = new Set<number>();
    for (const struct of structs) {
      const { client, clock } = struct;
      const ofClient = this.#waiting.get(client) ?? new Map<number, StoredStruct>();
      if (clock < this.#log.next(client) || ofClient.has(clock)) continue;
      this.#waiting.set(client, ofClient.set(clock, struct));
      clients.add(client);
    }
    const next = [...clients]
      .sort((one, other) => other - one)
      .flatMap((client) => [...this.#following(client)]);
    place(next);
    for (const { client, clock } of next) {
      if (clock < this.#log.next(client)) this.#waiting.get(client)?.delete(clock);
      if (this.#waiting.get(client)?.size === 0) this.#waiting.delete(client);
    }
    // Copy the values of the structs that still wait. They share memory with their updates, whose buffers may be
    // released now.
    for (const struct of structs) {
      const ofClient = this.#waiting.get(struct.client);
      if (ofClient?.get(struct.clock) === struct)
        ofClient.set(struct.clock, { ...struct, value: Uint8Array.from(struct.value) });
    }
  }

  /** The number of stored Yjs items that could not be added to their logs so far. */
  get left(): number {
    return [...this.#waiting.values()].reduce((sum, { size }) => sum + size, 0);
  }

  *#following(client: number): Generator<StoredStruct> {
    const ofClient = this.#waiting.get(client);
    for (let clock = this.#log.next(client); ofClient?.has(clock); clock += 1) {
      yield ofClient.get(clock) as StoredStruct;
    }
  }
}

/** Splits `all` into batches within the limits of `limits`. A single item that exceeds the size gets its own batch. */
export function* inParts<T>(
  all: Iterable<T>,
  sizeOf: (each: T) => number,
  limits: { readonly size: number; readonly count: number },
): Generator<readonly T[]> {
  let part: T[] = [];
  let size = 0;
  for (const each of all) {
    size += sizeOf(each);
    if (part.length > 0 && (size > limits.size || part.length === limits.count)) {
      yield part;
      [part, size] = [[], sizeOf(each)];
    }
    part.push(each);
  }
  if (part.length > 0) yield part;
}

/** Returns the successful values, and adds each failure's message to `problems`. */
export function sound<T>(all: readonly Result<T>[], problems: Set<string>): T[] {
  for (const each of all) if (!each.ok) problems.add(each.error.message);
  return all.flatMap((each) => (each.ok ? [each.value] : []));
}
