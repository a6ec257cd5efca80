/** Counts the file operations of a scan, and acts between its slices. */
import type { Files } from '@hedgerow/core/internal/claims';

/** What a scan cost. */
export interface Cost {
  readonly operations: number;
  readonly maxInOneTurn: number;
}

/** Files that count their operations, and a way to run a scan over them. */
export class CountedFiles {
  readonly files: Files;
  #operations = 0;

  constructor(inner: Files) {
    const names = ['readdir', 'readlink', 'lstat', 'mkdir', 'rmdir', 'symlink', 'unlink'] as const;
    const calls = [...names, 'rename', 'readText', 'writeText', 'touch'] as const;
    const counted = calls.map((name) => [
      name,
      (...args: readonly unknown[]) => {
        this.#operations += 1;
        return Reflect.apply(inner[name], inner, args);
      },
    ]);
    this.files = Object.fromEntries(counted) as Files;
  }

  /** Runs a scan and counts its file operations. `betweenTurns` runs once in each turn of the event loop meanwhile. */
  async measure(scan: () => Promise<unknown>, betweenTurns: () => void = () => {}): Promise<Cost> {
    this.#operations = 0;
    let [before, maxInOneTurn] = [0, 0];
    const recordTurn = (): void => {
      maxInOneTurn = Math.max(maxInOneTurn, this.#operations - before);
      before = this.#operations;
    };
    let next = setImmediate(function turn() {
      recordTurn();
      betweenTurns();
      next = setImmediate(turn);
    });
    try {
      await scan();
    } finally {
      clearImmediate(next);
    }
    recordTurn();
    return { operations: this.#operations, maxInOneTurn };
  }
}
