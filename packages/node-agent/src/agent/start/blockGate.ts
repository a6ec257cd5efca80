/** Delays the opening of blocks. Guarantee: the effects on one block run in their order, and none runs after `stop`. */

/** The reducer stops counting on a block that is not open after 2 s. Milliseconds. */
export const maxDelayMs = 1_000;

/** The gate. */
export interface BlockGate {
  /** Runs now, or once `after` has resolved or `maxDelayMs` has passed. An earlier effect on the block that still waits runs first. */
  pass(block: string, run: () => void, after?: Promise<void>): void;
  stop(): void;
}

/** A gate at which nothing waits yet. */
export function createBlockGate(): BlockGate {
  const waiting = new Map<string, { readonly open: () => void; readonly timer: NodeJS.Timeout }>();
  return {
    pass(block, run, after) {
      waiting.get(block)?.open();
      if (after === undefined) return run();
      const open = (): void => {
        if (waiting.get(block)?.open !== open) return;
        clearTimeout(timer);
        waiting.delete(block);
        run();
      };
      const timer = setTimeout(open, maxDelayMs);
      waiting.set(block, { open, timer });
      void after.then(open);
    },
    stop() {
      for (const { timer } of waiting.values()) clearTimeout(timer);
      waiting.clear();
    },
  };
}
