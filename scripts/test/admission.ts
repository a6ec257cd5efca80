/**
 * Decides when the next test file starts. One file keeps several cores busy, and another only waits for timers, so a fixed number of
 * workers overloads the machine at some times and leaves it idle at others. Beyond the first few, a file starts only while CPU is idle.
 */
import { cpus } from 'node:os';

/** This many files run however busy the machine is. */
const MIN_RUNNING_FILES = 3;
/** Long enough for a new file to show in the load. */
const WINDOW_MS = 2_000;
/** The idle time within a window, summed over all cores, that admits another file. */
const MIN_IDLE_MS = 250;

/** Starts a file. */
type Start = () => void;

/** A queue of files, which start in the order of their arrival. */
export class Admission {
  readonly #waiting = new Set<Start>();
  readonly #running = new Set<Start>();
  readonly #idleMs: () => number;
  #timer: NodeJS.Timeout | undefined;

  /** `idleMs` reads a counter of idle CPU time. */
  constructor(idleMs: () => number = machineIdleMs) {
    this.#idleMs = idleMs;
  }

  /** Calls `start` when it is the file's turn. The returned function gives up the file's place, and is safe to repeat. */
  enter(start: Start): () => void {
    this.#waiting.add(start);
    this.#fill();
    return () => {
      this.#waiting.delete(start);
      this.#running.delete(start);
      this.#fill();
    };
  }

  #fill(): void {
    if (this.#running.size < MIN_RUNNING_FILES) this.#startNext();
  }

  #startNext(): void {
    this.#beginWindow();
    const [start] = this.#waiting;
    if (start === undefined) return;
    this.#waiting.delete(start);
    this.#running.add(start);
    start();
  }

  #beginWindow(): void {
    clearTimeout(this.#timer);
    const beforeMs = this.#idleMs();
    this.#timer = setTimeout(() => {
      if (this.#idleMs() - beforeMs >= MIN_IDLE_MS) this.#startNext();
      else this.#beginWindow();
    }, WINDOW_MS).unref();
  }
}

/** The idle time of all cores since the boot. */
export function machineIdleMs(): number {
  return cpus().reduce((sum, { times }) => sum + times.idle, 0);
}
