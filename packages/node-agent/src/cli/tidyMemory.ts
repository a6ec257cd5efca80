/**
 * Gives memory back that a busy time has left behind. V8 looks for garbage among old objects when it needs room, and an agent that has nothing to
 * do needs none: what a crowd of newcomers or a flood of messages left would stay for hours.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Milliseconds. */
const lookMs = 20_000;
/** Since the last time so much must have come: an agent at rest makes nothing that lasts. */
const growth = 1.2;
/** An agent that used more of a processor since the last look is still busy: it would compile anew what it needs, and fill memory again. */
const busyShare = 0.01;
/** One that is always busy is tidied at one of so many looks. */
const mostLooks = 30;

/** An ordinary collection keeps the pages that it has emptied. */
const thoroughly = { type: 'major', execution: 'sync', flavor: 'last-resort' } as const;

/** Looks three times a minute, until it is closed. `cpuMs`: what this process has used so far. */
export function tidyMemory(cpuMs: () => number = usedCpuMs): { close(): Promise<void> } {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as (how: typeof thoroughly) => void;
  // V8 accepts a code cache only under the flags with which it was written.
  setFlagsFromString('--no-expose-gc');
  // A start leaves garbage as well, the more the larger the set is.
  let leftBytes = 0;
  let [lastMs, busyLooks] = [cpuMs(), 0];
  const timer = setInterval(() => {
    const isBusy = cpuMs() - lastMs > busyShare * lookMs;
    busyLooks = isBusy ? (busyLooks + 1) % mostLooks : 0;
    if (busyLooks === 0 && usedBytes() >= growth * leftBytes) {
      collect(thoroughly);
      leftBytes = usedBytes();
    }
    lastMs = cpuMs();
  }, lookMs).unref();
  return { close: async () => clearInterval(timer) };
}

function usedBytes(): number {
  return getHeapStatistics().used_heap_size;
}

function usedCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
