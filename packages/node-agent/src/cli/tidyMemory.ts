/**
 * Gives memory back that a busy time has left behind. V8 looks for garbage among old objects when it needs room, and an agent that has nothing to
 * do needs none: what a crowd of newcomers or a flood of messages left would stay for hours.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** It takes a tenth of a second or more, so not more often. Milliseconds. */
const lookMs = 60_000;
/** Since the last time so much must have come: an agent at rest makes nothing that lasts. */
const growth = 1.2;

/** An ordinary collection keeps the pages that it has emptied. */
const thoroughly = { type: 'major', execution: 'sync', flavor: 'last-resort' } as const;

/** Looks once a minute, until it is closed. */
export function tidyMemory(): { close(): Promise<void> } {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as (how: typeof thoroughly) => void;
  // A start leaves garbage as well, the more the larger the set is.
  let leftBytes = 0;
  const timer = setInterval(() => {
    if (usedBytes() < growth * leftBytes) return;
    collect(thoroughly);
    leftBytes = usedBytes();
  }, lookMs).unref();
  return { close: async () => clearInterval(timer) };
}

function usedBytes(): number {
  return getHeapStatistics().used_heap_size;
}
