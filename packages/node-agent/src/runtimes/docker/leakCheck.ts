/**
 * Releases addresses that Docker has leaked. Calls to a stopped driver are lost, and Docker names no namespace that the
 * agent could check. So the driver compares its claims with Docker's endpoints, and releases an address that is missing
 * in two consecutive polls. It releases nothing while Docker does not answer.
 */

import type { Result } from '@hedgerow/core';
import type { Allocator, Held } from '../../containers/allocator/index.ts';
import type { DockerAddresses } from './engine.ts';
import { addressOf, type Reservations } from './reservations.ts';

/** The result of comparing allocations and reservations with Docker's state. */
export interface LeakFindings {
  /** Allocations that no endpoint had in two consecutive polls. */
  readonly leakedAllocations: readonly Held[];
  /** The reserved gateways and auxiliary addresses that no Docker network listed in two consecutive polls. */
  readonly leakedReservations: readonly string[];
  /** The allocations and reservations that Docker did not list in this poll. The caller passes them to the next. */
  readonly missing: ReadonlySet<string>;
}

/**
 * Finds the `allocations` and `reservations` that Docker's state (`dockerAddresses`) lacks. The caller must read
 * `dockerAddresses` last, so that an address added in between does not look leaked.
 */
export function findLeaks(
  allocations: readonly Held[],
  reservations: Iterable<string>,
  dockerAddresses: DockerAddresses,
  missingBefore: ReadonlySet<string>,
): LeakFindings {
  const absentAllocations = allocations.filter(
    ({ address }) => !dockerAddresses.inUse.has(address),
  );
  const unlistedReservations = [...reservations].filter(
    (entry) => !dockerAddresses.reserved.has(addressOf(entry)),
  );
  return {
    leakedAllocations: absentAllocations.filter((one) => missingBefore.has(keyOf(one))),
    leakedReservations: unlistedReservations.filter((entry) => missingBefore.has(entry)),
    missing: new Set([...absentAllocations.map(keyOf), ...unlistedReservations]),
  };
}

/** A key that is unique to one allocation, because the interface name is random. */
function keyOf({ attachment, address }: Held): string {
  return `${attachment.container} ${attachment.interface} ${address}`;
}

/** The dependencies of the leak check. */
interface LeakCheckContext {
  readonly allocator: Allocator;
  readonly reservations: Reservations;
  readonly readDocker: () => Promise<Result<DockerAddresses>>;
  /** Logs each released address, and each new reason why a check was skipped. */
  readonly log: (message: string) => void;
}

/** Returns a function that runs one leak check per call. */
export function createLeakCheck({
  allocator,
  reservations,
  readDocker,
  log,
}: LeakCheckContext): () => Promise<void> {
  let missingInLastPoll: ReadonlySet<string> = new Set();
  let lastSkipReason = '';
  function logSkip(message: string): void {
    if (message !== lastSkipReason && message !== '')
      log(`skipped the check for leaked addresses: ${message}`);
    lastSkipReason = message;
  }
  return async () => {
    const allocations = allocator.list();
    const reserved = reservations.entries();
    const dockerAddresses = await readDocker();
    if (!allocations.ok) return logSkip(allocations.error.message);
    if (!dockerAddresses.ok) return logSkip(dockerAddresses.error.message);
    logSkip('');
    const found = findLeaks(allocations.value, reserved, dockerAddresses.value, missingInLastPoll);
    missingInLastPoll = found.missing;
    for (const { attachment, address } of found.leakedAllocations) {
      const freed = allocator.release({ attachment, address });
      if (freed.ok) log(`released ${address}, which no Docker container uses any more`);
      else logSkip(freed.error.message);
    }
    const removed = reservations.remove(found.leakedReservations);
    if (!removed.ok) logSkip(removed.error.message);
  };
}
