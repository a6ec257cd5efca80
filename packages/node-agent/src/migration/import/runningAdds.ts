/**
 * Waits for CNI calls that are under way. A runtime that read the network's file just before it changed still calls the previous
 * allocator, and that container's address is in no list until its ADD has ended.
 */

import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import { textOrEmpty } from '../../support/files.ts';
import { waitUntil } from '../../support/waitUntil.ts';

/** How long to wait for a container runtime to notice a rewritten network file. */
const reloadDelayMs = 1_000;
const addTimeoutMs = 60_000;
const pollIntervalMs = 100;

/**
 * Waits one second, and then until every ADD that has begun by then has ended. It skips the calls of the IPAM plugin
 * named `ignoredPlugin`. Code: `busy`.
 */
export async function waitForRunningAdds(ignoredPlugin?: string): Promise<Result<void>> {
  await sleep(reloadDelayMs);
  let pendingAdds = runningAdds(
    readdirSync('/proc').filter((name) => /^\d+$/.test(name)),
    ignoredPlugin,
  );
  function haveEnded(): boolean {
    pendingAdds = runningAdds(pendingAdds, ignoredPlugin);
    return pendingAdds.length === 0;
  }
  const timeoutMs = addTimeoutMs - reloadDelayMs;
  if (!(await waitUntil(haveEnded, { timeoutMs, intervalMs: pollIntervalMs }))) {
    return refuse(
      'busy',
      `A CNI plugin (process ${pendingAdds[0]}) has been adding a container for over ${addTimeoutMs / 1000} s, and its address cannot ` +
        'be seen yet. The addresses stay fenced. Run this command again when that process has ended.',
    );
  }
  return ok(undefined);
}

/**
 * Selects the processes that are running a CNI ADD. Omits the plugin `ignoredPlugin`, and the main plugins that called it.
 */
function runningAdds(
  pids: readonly string[],
  ignoredPlugin: string | undefined,
): readonly string[] {
  const adds = pids.filter((pid) =>
    textOrEmpty(`/proc/${pid}/environ`).split('\0').includes('CNI_COMMAND=ADD'),
  );
  const ignored = adds
    .filter((pid) => textOrEmpty(`/proc/${pid}/comm`).trim() === ignoredPlugin)
    .flatMap((pid) => [pid, /^PPid:\s*(\d+)/m.exec(textOrEmpty(`/proc/${pid}/status`))?.[1]]);
  return adds.filter((pid) => !ignored.includes(pid));
}
