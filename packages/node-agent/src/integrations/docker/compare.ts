/**
 * Releases addresses that Docker has leaked. Calls to a stopped driver are lost, and Docker names no namespace that the
 * agent could check. So the driver compares its claims with Docker's endpoints, and releases an address that is missing
 * in two consecutive polls. It releases nothing while Docker does not answer.
 */

import type { Result } from '@hedgerow/core';
import type { Allocator, Held } from '../../allocator/index.ts';
import type { Seen } from './engine.ts';
import { addressOf, type Reservations } from './kept.ts';

/** The result of comparing allocations and reservations with Docker's state. */
export interface Comparison {
  /** Allocations that no endpoint had in two consecutive polls. */
  readonly left: readonly Held[];
  /** The reserved gateways and auxiliary addresses that no Docker network listed in two consecutive polls. */
  readonly unnamed: readonly string[];
  /** The allocations and reservations that Docker did not list in this poll. The caller passes them to the next. */
  readonly missing: ReadonlySet<string>;
}

/**
 * Finds the allocations (`held`) and reservations (`reservations`) that Docker's state (`seen`) lacks. The caller must read
 * `seen` last, so that an address added in between does not look leaked.
 */
export function compare(
  held: readonly Held[],
  reservations: Iterable<string>,
  seen: Seen,
  before: ReadonlySet<string>,
): Comparison {
  const absent = held.filter(({ address }) => !seen.inUse.has(address));
  const unnamed = [...reservations].filter((entry) => !seen.named.has(addressOf(entry)));
  return {
    left: absent.filter((one) => before.has(keyOf(one))),
    unnamed: unnamed.filter((entry) => before.has(entry)),
    missing: new Set([...absent.map(keyOf), ...unnamed]),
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
  readonly readDocker: () => Promise<Result<Seen>>;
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
  let missing: ReadonlySet<string> = new Set();
  let trouble = '';
  function logSkip(message: string): void {
    if (message !== trouble && message !== '')
      log(`skipped the check for leaked addresses: ${message}`);
    trouble = message;
  }
  return async () => {
    const held = allocator.list();
    const named = reservations.entries();
    const seen = await readDocker();
    if (!held.ok) return logSkip(held.error.message);
    if (!seen.ok) return logSkip(seen.error.message);
    logSkip('');
    const found = compare(held.value, named, seen.value, missing);
    missing = found.missing;
    for (const { attachment, address } of found.left) {
      const freed = allocator.release({ attachment, address });
      if (freed.ok) log(`released ${address}, which no Docker container uses any more`);
      else logSkip(freed.error.message);
    }
    const removed = reservations.remove(found.unnamed);
    if (!removed.ok) logSkip(removed.error.message);
  };
}
