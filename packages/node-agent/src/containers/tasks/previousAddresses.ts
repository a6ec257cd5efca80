/** Stores which containers have which addresses within about a second, and restores that record after a reboot. */

import { formatAddress } from '@hedgerow/core/address';
import { previousAddressPath } from '@hedgerow/core/internal/claims';
import type { Task } from '../../member/runtime/tasks.ts';
import { intervalTask, skipIfRunning } from '../../member/tasks/schedule.ts';
import { detach } from '../../support/bugs.ts';
import { runAllSteps, runInTurns, type Steps } from '../../support/turns.ts';
import type { Host } from '../host.ts';
import { runLocation } from '../locations.ts';
import { announceMac } from '../networks/announceMac.ts';
import {
  blocksByClaimedAddress,
  claimsFingerprint,
  nodeFiles as files,
  PreviousAddresses,
  type PreviousAddressesContext,
} from '../rundir/index.ts';

/** An update runs at least this often, because released addresses age and a write may have failed. */
const refreshIntervalMs = 60_000;
/** After an update, the task pauses for a second per this many allocated addresses. */
const addressesPerSecond = 1_000;

/** Creates the task that maintains the previous addresses of all pools. It must start before a block opens. */
export function keepPreviousAddresses(parts: Host): Task {
  const stopController = new AbortController();
  const context = contextOf(parts, stopController.signal);
  const { place, hasReserve } = context;
  const records = new Map<string, PreviousAddresses>();
  function recordOf(pool: string): PreviousAddresses {
    const record = records.get(pool) ?? new PreviousAddresses(context, pool);
    records.set(pool, record);
    return record;
  }
  let [lastFingerprint, updatedMs, pauseSeconds] = ['', 0, 0];
  let running: Steps<void> | undefined;
  function* update(): Steps<void> {
    const { pools } = parts;
    const poolStamps = pools.map(({ name }) => [
      files.lstat(previousAddressPath(place, name)),
      hasReserve(name),
    ]);
    const fingerprint = JSON.stringify(poolStamps) + (yield* claimsFingerprint(files, place));
    const hasSameClaims = fingerprint === lastFingerprint;
    if (hasSameClaims && performance.now() - updatedMs < refreshIntervalMs) return;
    [lastFingerprint, updatedMs] = [fingerprint, performance.now()];
    // After a clean stop, the record is complete.
    const isStopping = stopController.signal.aborted;
    const upcoming = pools.map(({ name }) => (isStopping ? [] : recordOf(name).listUpcoming()));
    const claimedBlocks = yield* blocksByClaimedAddress(files, place);
    for (const [at, pool] of pools.entries()) {
      const record = recordOf(pool.name);
      yield* record.update(pool, claimedBlocks, upcoming[at], hasSameClaims);
      parts.runDirectory.setPrevious(pool.name, record.countByBlock(pool));
    }
    pauseSeconds = Math.floor(claimedBlocks.size / addressesPerSecond);
  }
  const timer = intervalTask(
    1000,
    skipIfRunning(async () => {
      if (pauseSeconds-- > 0) return;
      running = update();
      await runInTurns(running);
    }),
  );
  return {
    start() {
      for (const { name } of parts.pools) recordOf(name).restore();
      timer.start();
    },
    stop() {
      timer.stop();
      stopController.abort();
      running?.return();
      lastFingerprint = '';
      runAllSteps(update());
    },
  };
}

function contextOf(parts: Host, stopSignal: AbortSignal): PreviousAddressesContext {
  return {
    files,
    place: runLocation(parts),
    notes: parts.state.store,
    wallMs: Date.now,
    members: () => parts.env.replica.present.size,
    hasReserve(name) {
      const { holdings } = parts.shell.state.register.value.estate;
      return holdings.some(({ pool, use }) => pool === name && use === 'reserve');
    },
    onReuse({ address }, { network, containerId }) {
      // Docker generates a new MAC address at each start, and not every version announces it.
      if (network === 'docker' && address.family === 4 && parts.routing !== undefined)
        detach(announceMac(formatAddress(address), containerId.replaceAll('-', ':'), stopSignal));
    },
  };
}
