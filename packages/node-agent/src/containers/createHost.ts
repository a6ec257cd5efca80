/** The tasks that inspect or change the machine. Only a host loads this file. */

import type { Result } from '@hedgerow/core';
import type { FeatureTasks } from '../member/feature.ts';
import type { Parts } from '../member/runtime/parts.ts';
import { assembleHost } from './assembleHost.ts';
import { hostAllocations } from './localAllocations.ts';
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
export function createHost(
  member: Parts,
  bootId: string,
  durable: DurableAddresses,
): Promise<Result<WatchedHost>> {
  return assembleHost(member, bootId, durable, createWatchers);
}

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

function hostOrder(parts: WatchedHost): Required<FeatureTasks> {
  const { hints, lan, names, networks } = parts.watchers;
  return {
    beforeReducer: [logAllocations(parts), keepPreviousAddresses(parts), hints, lan, names],
    afterReducer: [
      { start: names.check },
      networks,
      probeHoldDowns(parts),
      sweepKilledProbes(parts),
    ],
    lastToStop: [hints, names, networks, lan],
  };
}
