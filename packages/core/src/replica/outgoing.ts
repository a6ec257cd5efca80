// The updates that this replica has prepared for publishing. Preparing reserves the next positions of its own log, so
// pending updates never conflict. A position is assigned once, and only `abandon` frees it.
import type { MemberId } from '../crypto/types.ts';
import type { RecordId, SignedEntry } from '../entries/index.ts';
import type { Log } from './log.ts';
import type { Place, Update } from './types.ts';

/** The encoding-specific operations that create updates and retain log positions. */
export interface UpdatePacker {
  /** The client id of this replica's own log. */
  readonly client: number;
  /** The member in whose name this replica publishes. */
  readonly publisher: MemberId;
  /** Validates an entry and returns its id. Throws if peers would reject the entry, which is a bug. */
  idOf(entry: SignedEntry): RecordId;
  /**
   * Returns the object to keep in memory for an accepted log position: `place` itself, or a smaller object that loads
   * the entry on demand. `first` is the first position of the same log, if any.
   */
  keep(place: Place, first: Place | undefined): Place;
  /**
   * Builds one update that puts the entries at consecutive clocks, starting at `clock`. It includes as many entries as
   * the limits of an update allow, and at least one.
   */
  pack(clock: number, entries: ReadonlyMap<RecordId, SignedEntry>): PreparedUpdate;
}

/** An update that this replica has prepared, with its log positions. */
interface PreparedUpdate {
  readonly update: Update;
  readonly places: readonly Place[];
}

interface PendingUpdate extends PreparedUpdate {
  /** The ids of all entries passed to `prepare`, including any that did not fit into this update. */
  readonly requestedIds: readonly RecordId[];
}

/** Gives access to the current logs. Do not cache `log`: checkpoints and shared simulated content replace it. */
interface LogHolder {
  readonly log: Log;
}

/** Prepared updates that were not received yet, oldest first. */
export class PreparedUpdateQueue {
  readonly #packer: UpdatePacker;
  readonly #content: LogHolder;
  #pending: PendingUpdate[] = [];

  constructor(packer: UpdatePacker, content: LogHolder) {
    this.#packer = packer;
    this.#content = content;
  }

  /** Copies the prepared updates for a copy of the replica. */
  static copy(other: PreparedUpdateQueue, content: LogHolder): PreparedUpdateQueue {
    const outgoing = new PreparedUpdateQueue(other.#packer, content);
    outgoing.#pending = [...other.#pending];
    return outgoing;
  }

  /** Assigns log positions to these entries. If the same entries are already pending, returns that same update. */
  prepare(entries: ReadonlyMap<RecordId, SignedEntry>): Update | undefined {
    if (entries.size === 0) return undefined;
    const requestedIds = [...entries.keys()];
    const existing = this.#pending.find((other) => equalIds(other.requestedIds, requestedIds));
    if (existing !== undefined) return existing.update;
    const lastPendingClock = this.#pending.at(-1)?.places.at(-1)?.clock ?? -1;
    const clock = Math.max(lastPendingClock + 1, this.#content.log.next(this.#packer.client));
    const prepared = this.#packer.pack(clock, entries);
    this.#pending.push({ ...prepared, requestedIds });
    return prepared.update;
  }

  /** The positions of a pending update, which need no validation. Undefined for any other update. */
  placesOf(update: Update): readonly Place[] | undefined {
    return this.#pending.find((prepared) => prepared.update === update)?.places;
  }

  /** Drops the pending updates whose positions are now filled, either by themselves or by entries from a peer. */
  settle(): void {
    const nextClock = this.#content.log.next(this.#packer.client);
    this.#pending = this.#pending.filter(({ places }) => (places[0]?.clock ?? 0) >= nextClock);
  }

  /** Drops all pending updates, which frees their positions. */
  abandon(): void {
    this.#pending = [];
  }
}

function equalIds(one: readonly RecordId[], other: readonly RecordId[]): boolean {
  return one.length === other.length && one.every((id, at) => id === other[at]);
}
