/** Delays the opening of blocks. Guarantee: the effects on one block run in their order, and none runs after `stop`. */

/** The gate. */
export interface BlockGate {
  /** Runs once `after` has resolved. Earlier effects on the block that still wait run just before it. */
  open(block: string, run: () => void, after: Promise<unknown>): void;
  /** Runs after the effects that wait. If plugins can allocate from the block already, waiting protects nothing, so all run now. */
  close(block: string, run: () => void, isOpen: () => boolean): void;
  stop(): void;
}

/** A gate at which nothing waits yet. */
export function createBlockGate(): BlockGate {
  const waiting = new Map<string, (() => void)[]>();
  const flush = (block: string, runs: readonly (() => void)[]): void => {
    if (waiting.get(block) !== runs) return;
    waiting.delete(block);
    for (const each of runs) each();
  };
  return {
    open(block, run, after) {
      const runs = [...(waiting.get(block) ?? []), run];
      waiting.set(block, runs);
      void after.then(() => flush(block, runs));
    },
    close(block, run, isOpen) {
      const runs = waiting.get(block);
      if (runs === undefined) return run();
      runs.push(run);
      if (isOpen()) flush(block, runs);
    },
    stop: () => waiting.clear(),
  };
}
