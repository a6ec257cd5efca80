/** Tells plugins why the blocks of requested addresses have not arrived, as the reducer has it. It decides nothing. */
import { prefixOf } from '@hedgerow/core/address';
import type { OwnerHint } from '@hedgerow/core/claims';
import { memberWord } from '@hedgerow/core/internal/diagnostics';
import type { Parts } from '../runtime/parts.ts';

/** Most blocks arrive sooner, and cost no write. Milliseconds. */
const lookMs = 100;

/** The obstacles of the containers that wait. */
export interface Obstacles {
  /** Call after each step of the reducer. */
  look(): void;
  hints(pool: string): readonly OwnerHint[];
  stop(): void;
}

/** Calls `changed` at most ten times a second, when the hints have changed. */
export function watchObstacles({ shell, env }: Parts, changed: () => void): Obstacles {
  let timer: NodeJS.Timeout | undefined;
  let told = '';
  let isStopped = false;
  const requests = () => [...(shell.state.requests?.values() ?? [])];
  function compare(): void {
    timer = undefined;
    const now = requests()
      .map(({ pool, block, owner, obstacle }) => JSON.stringify([pool, block, owner, obstacle]))
      .join();
    if (now !== told) changed();
    told = now;
  }
  return {
    look() {
      const isIdle = told === '' && !shell.state.requests?.size;
      if (!isIdle && !isStopped) timer ??= setTimeout(compare, lookMs);
    },
    hints: (name) =>
      requests().flatMap(({ pool, block, owner, obstacle }) => {
        if (pool !== name || owner === undefined || obstacle === undefined) return [];
        const { kind, ...detail } = obstacle;
        const node = memberWord(env.replica.members.get(owner)?.name, owner);
        return [{ prefix: prefixOf(block), name: node, obstacle: kind, ...detail }];
      }),
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}
