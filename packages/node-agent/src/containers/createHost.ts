/** Builds a host: its findings, its run directory, and the tasks that inspect the machine. Only a host loads this file. */

import { ok, type Result } from '@hedgerow/core';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { FeatureTasks } from '../member/feature.ts';
import type { Parts } from '../member/runtime/parts.ts';
import { rangePools } from '../member/runtime/poolKinds.ts';
import { openFindings } from './findings.ts';
import { setIsolationObstacle } from './isolation.ts';
import { hostAllocations } from './localAllocations.ts';
import { openRunDirectory } from './openRunDirectory.ts';
import { createPoolFiles, publicationsOf } from './poolFiles.ts';
import type { DurableAddresses } from './rundir/durable.ts';
import { logAllocations } from './tasks/logAllocations.ts';
import { createOwnerHints } from './tasks/ownerHints.ts';
import { keepPreviousAddresses } from './tasks/previousAddresses.ts';
import { probeHoldDowns } from './tasks/probeHoldDowns.ts';
import { watchStickyNames } from './tasks/stickyNames.ts';
import { sweepKilledProbes } from './tasks/sweepProbes.ts';
import { watchHost } from './tasks/watchHost.ts';
import { watchKernel } from './tasks/watchKernel.ts';
import { watchLan } from './tasks/watchLan.ts';
import type { WatchedHost, Watchers } from './watchers.ts';

/** Makes a host of a member. */
export async function createHost(
  base: Parts,
  bootId: string,
  durable: DurableAddresses,
): Promise<Result<WatchedHost>> {
  const { state, log } = base;
  const pools = (): readonly Pool[] => rangePools(base);
  // Inspect the host before plugins can allocate, or a pool on the LAN could allocate this host's own address.
  const findings = await openFindings(state, log, bootId);
  const files = publicationsOf({ ...base, pools: pools(), findings }).map(({ file }) => file);
  const runDirectory = openRunDirectory({ ...base, durable }, bootId, files, (reuse) =>
    watchers.kernel.check(reuse),
  );
  if (!runDirectory.ok) return runDirectory;
  const parts: WatchedHost = {
    ...base,
    get blocks() {
      return base.blocks;
    },
    bootId,
    runDirectory: runDirectory.value,
    durable,
    findings,
    poolFiles: createPoolFiles(() => parts),
    probeExempt: new Map(),
    get pools() {
      return pools();
    },
    get watchers() {
      return watchers;
    },
  };
  const watchers = createWatchers(parts);
  return ok(parts);
}

/** No watcher may read `parts.watchers` while it is created. */
function createWatchers(parts: WatchedHost): Watchers {
  const { announcer, statusPublisher } = parts.tasks;
  const kernel = watchKernel(parts, () => announcer.check());
  const lan = watchLan(parts, { kernel, telling: statusPublisher });
  return {
    kernel,
    lan,
    hints: createOwnerHints(parts),
    names: watchStickyNames(parts),
    networks: watchHost(parts, {
      onScan() {
        lan.refresh();
        announcer.check();
      },
      onDuplicates: () => statusPublisher.publishSoon(),
    }),
    allocations: hostAllocations(parts),
    order: () => hostOrder(parts),
  };
}

/** The feature that manages firewall rules reports its own obstacles. */
function closeUnmanagedPools(parts: WatchedHost): void {
  if (parts.routing === undefined) setIsolationObstacle(parts, { cause: 'unmanaged' });
}

function hostOrder(parts: WatchedHost): Required<FeatureTasks> {
  const { hints, lan, names, networks } = parts.watchers;
  return {
    beforeReducer: [
      { start: () => closeUnmanagedPools(parts) },
      logAllocations(parts),
      keepPreviousAddresses(parts),
      hints,
      lan,
      names,
    ],
    afterReducer: [
      { start: names.check },
      networks,
      probeHoldDowns(parts),
      sweepKilledProbes(parts),
    ],
    lastToStop: [hints, names, networks, lan],
  };
}
