/** Watches the containers of this host during and after a migration. */

import { formatAddress, type Prefix } from '@hedgerow/core/address';
import type { Host } from '../containers/host.ts';
import {
  addressesInSandboxes,
  addressesOfHost,
  netnsPathByLiveAddress,
} from '../containers/leaks/index.ts';
import { runLocation } from '../containers/locations.ts';
import { effectiveCooldownMs } from '../member/addresses/cooldown.ts';
import type { Task } from '../member/runtime/tasks.ts';
import { intervalTask, skipIfRunning } from '../member/tasks/schedule.ts';
import {
  holdOrphans,
  holdRemainingOrphans,
  isImporting,
  oldAllocatorRange,
  tickMs,
} from './orphans.ts';
import { isReservedByRange } from './rangeReserved.ts';

type Dependencies = Pick<Host, 'bootId' | 'env' | 'options' | 'pools' | 'runDirectory' | 'shell'>;

/** The interval between scans of this host's interfaces. */
const scanIntervalMs = 5_000;

/** Watches the addresses that a migration holds. */
export interface HeldAddressWatch extends Task {
  /** Why this node cannot see whether they are still in use. */
  problem(): string | undefined;
}

/**
 * Creates the task that releases the addresses that a migration holds on this node, once their containers have ended.
 *
 * Guarantee: the task releases an address only if it was on no interface of this machine at every scan during a whole
 * cooldown, and at two scans at least. An address that the import found on no interface stays held until its sandbox
 * has ended. The task releases nothing while the agent is blind. Nor does it while the import is unfinished, because
 * the old allocator may still list the addresses. The host's own interfaces do not count for an address that a range reserves.
 */
export function watchHeldAddresses(parts: Dependencies): HeldAddressWatch {
  let problem: string | undefined;
  let absentSinceMs = new Map<string, number>();
  async function check(): Promise<void> {
    const poolsWithHolds = parts.pools.filter(({ name }) => heldPrefixes(parts, name).length > 0);
    const observed = poolsWithHolds.length === 0 ? undefined : await netnsPathByLiveAddress();
    problem = observed?.ok === false ? observed.error.message : undefined;
    const [before, nowMs] = [absentSinceMs, parts.env.nowMs];
    absentSinceMs = new Map();
    if (observed?.ok !== true) return;
    const onHost = new Set(addressesOfHost());
    for (const pool of poolsWithHolds) {
      const all = heldPrefixes(parts, pool.name);
      const sandboxAddresses = await addressesInSandboxes(
        runLocation(parts),
        all.map(formatAddress),
      );
      if (isImporting(parts, pool.name)) continue;
      const held = all.filter((address) => {
        const text = formatAddress(address);
        const isOnHost = onHost.has(text) && !isReservedByRange(pool, address);
        if (isOnHost || observed.value.has(text) || sandboxAddresses.has(text)) return false;
        const sinceMs = before.get(text);
        absentSinceMs.set(text, sinceMs ?? nowMs);
        return sinceMs !== undefined && nowMs - sinceMs >= effectiveCooldownMs(parts.options, pool);
      });
      if (held.length === 0) continue;
      parts.shell.dispatch({ type: 'migration', pool: pool.name, step: { step: 'release', held } });
    }
  }
  // Release nothing if leak collection is off, because containers that this agent cannot see may then be running.
  if (parts.options.leakCollection === 'off') return { problem: () => undefined };
  return { ...intervalTask(scanIntervalMs, skipIfRunning(check)), problem: () => problem };
}

function heldPrefixes({ shell: { state } }: Dependencies, pool: string): readonly Prefix[] {
  return state.fences.get(pool)?.held.get(state.member) ?? [];
}

/** Watches for orphaned addresses. Call `changed` when a fence has changed. */
export interface OrphanWatch extends Task {
  changed(): void;
}

/**
 * Creates the task that looks for orphaned addresses. It scans periodically after `hedgerow import` has finished on
 * this node, and once more when the migration ends.
 */
export function watchOrphans(parts: Host): OrphanWatch {
  const watchedPrefixesByPool = new Map<string, readonly Prefix[]>();
  let lastScanMs = performance.now();
  async function check(): Promise<void> {
    const isDue = performance.now() - lastScanMs >= scanIntervalMs;
    if (isDue) lastScanMs = performance.now();
    for (const [pool, fence] of [...parts.shell.state.fences]) {
      const range = oldAllocatorRange(parts, pool);
      if (range.length > 0) watchedPrefixesByPool.set(pool, range);
      if (fence.state !== 'ended') {
        if (isDue) await holdOrphans(parts, pool);
        continue;
      }
      const last = watchedPrefixesByPool.get(pool) ?? [];
      watchedPrefixesByPool.delete(pool);
      await holdRemainingOrphans(parts, pool, last);
    }
    const fences = [...parts.shell.state.fences.values()];
    if (watchedPrefixesByPool.size === 0 && fences.every(({ state }) => state !== 'open'))
      timer.stop();
  }
  const timer = intervalTask(tickMs, skipIfRunning(check));
  let isRunning = false;
  return {
    changed: () => void (isRunning && timer.start()),
    start() {
      isRunning = true;
      timer.start();
    },
    stop() {
      isRunning = false;
      timer.stop();
    },
  };
}
