/** The addresses of a pool that are in use twice, or that a forgotten host still uses. Pure. */
import { prefixOf } from '@hedgerow/core/address';
import type { Snapshot } from '../../src/map/snapshot.ts';
import { withPrefixLength } from '../../src/support/addresses.ts';
import type { Listing } from '../feed/listing.ts';
import { nameOf } from '../text/names.ts';
import type { Conflict } from '../types.ts';

/** The members that were forgotten, but are still connected. */
export function forgottenMembers({ members }: Snapshot): readonly string[] {
  return Object.keys(members).filter((member) => members[member]?.health === 'gone');
}

/** Lists the conflicts of a pool. An address can have one of each kind. */
export function conflictsOf(
  snapshot: Snapshot,
  { hosts }: Listing,
  pool: string,
): readonly Conflict[] {
  const duplicates = Object.entries(snapshot.duplicates)
    .filter(([, row]) => row.pool === pool)
    .map(([address]) => conflictAt(address, 'in use twice'));
  const forgotten = forgottenMembers(snapshot).flatMap((member) =>
    (hosts.get(member)?.addresses ?? [])
      .filter((row) => row.pool === pool)
      .map(({ address, pod, container }) =>
        conflictAt(
          address,
          `used by ${pod ?? container} on the forgotten host ${nameOf(snapshot, member)}`,
        ),
      ),
  );
  return [...duplicates, ...forgotten];
}

function conflictAt(address: string, text: string): Conflict {
  return { place: prefixOf(withPrefixLength(address)), text };
}
