/**
 * The last hour, as its first moment and what changed since. The agent keeps one for whoever opens the live map, and the page
 * keeps the same: so it can show any moment of it.
 */
import { applied, nothing, sizeOf } from './changes.ts';
import type { Change, Past, Snapshot } from './snapshot.ts';

/** How far back it goes. */
export const keptMs: number = 3_600_000;
/** Rows of all changes together: a busy hour is cut short before it takes much memory. */
const maxRows = 50_000;

/** See the head of this file. */
export class History {
  #start: Snapshot;
  #startMs: number;
  #changes: Change[];
  #rows: number;
  #now: Snapshot;

  constructor({ start, startMs, changes }: Past = { start: nothing, startMs: 0, changes: [] }) {
    this.#start = start;
    this.#startMs = startMs;
    this.#changes = [...changes];
    this.#rows = changes.reduce((sum, change) => sum + sizeOf(change), 0);
    this.#now = applied(start, changes);
  }

  /** How it is. */
  get now(): Snapshot {
    return this.#now;
  }

  /** All that is kept. The list goes on growing. */
  get past(): Past {
    return { start: this.#start, startMs: this.#startMs, changes: this.#changes };
  }

  /** How it was then; before the first moment: as in that. */
  at(timeMs: number): Snapshot {
    const after = this.#changes.findIndex(({ atMs }) => atMs > timeMs);
    if (after < 0) return this.#now;
    return applied(this.#start, this.#changes.slice(0, after));
  }

  /** Adds what came next, and lets go of what is too old. */
  add(change: Change): void {
    this.#now = applied(this.#now, [change]);
    this.#changes.push(change);
    this.#rows += sizeOf(change);
    let count = 0;
    for (const old of this.#changes) {
      if (old.atMs >= change.atMs - keptMs && this.#rows <= maxRows) break;
      this.#rows -= sizeOf(old);
      count += 1;
    }
    const forgotten = this.#changes.splice(0, count);
    this.#start = applied(this.#start, forgotten);
    const cutMs = forgotten.at(-1)?.atMs ?? 0;
    this.#startMs = Math.max(this.#startMs, cutMs, change.atMs - keptMs);
  }
}
