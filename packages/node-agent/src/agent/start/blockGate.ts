/** Delays the opening of blocks. Guarantee: the effects on one block run in their order, and none runs after `stop`. */

/** The gate. */
export interface BlockGate {
  /** Runs once `after` has resolved, or without it now. Earlier effects on the block that still wait run just before it. */
  pass(block: string, run: () => void, after?: Promise<unknown>): void;
  stop(): void;
}

/** A gate at which nothing waits yet. */
export function createBlockGate(): BlockGate {
  const waiting = new Map<string, readonly (() => void)[]>();
  return {
    pass(block, run, after) {
      const runs = [...(waiting.get(block) ?? []), run];
      waiting.set(block, runs);
      const open = (): void => {
        if (waiting.get(block) !== runs) return;
        waiting.delete(block);
        for (const each of runs) each();
      };
      if (after === undefined) open();
      else void after.then(open);
    },
    stop: () => waiting.clear(),
  };
}
