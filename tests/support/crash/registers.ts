// Reads the registers, which decide ownership, from the databases of stopped nodes.

import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { addressAt, formatAddress, overlaps, prefixOf, sizeNumber } from '@hedgerow/core/address';
import type { Estate } from '@hedgerow/core/internal/estate';

/** The estate in the register. The database must be free. */
export function readEstate(stateDir: string): Estate {
  const database = new DatabaseSync(join(stateDir, 'hedgerow.db'));
  try {
    const row = database.prepare('SELECT value FROM register').get();
    return JSON.parse(String(row?.['value'])).estate;
  } finally {
    database.close();
  }
}

/** How many estates own each address of the pool, grants that can still be delivered included. */
export function countOwners(estates: readonly Estate[], pool: string): ReadonlyMap<string, number> {
  const owners = new Map(addressesOf(pool).map((address) => [address, 0]));
  for (const { member, holdings, outbox } of estates) {
    const inFlight = outbox.filter(({ to, counter }) => {
      const recipient = estates.find((estate) => estate.member === to);
      return (recipient?.in[member] ?? 0) < counter;
    });
    const owned = [...holdings, ...inFlight.map(({ record }) => record.body)];
    for (const address of owned.flatMap(({ prefix }) => addressesOf(prefix))) {
      owners.set(address, (owners.get(address) ?? 0) + 1);
    }
  }
  return owners;
}

function addressesOf(cidr: string): readonly string[] {
  const prefix = prefixOf(cidr);
  return Array.from({ length: sizeNumber(prefix) }, (_, at) =>
    formatAddress(addressAt(prefix, at) ?? prefix),
  );
}

/** The progress of a donor's grants. */
export type GrantPhase =
  'nothing under way' | 'granted, not accepted' | 'accepted, not acknowledged';

/** Classifies a donor's outbox by what the recipient holds. */
export function grantPhase(outbox: readonly string[], held: readonly string[]): GrantPhase {
  if (outbox.length === 0) return 'nothing under way';
  const isHeld = (prefix: string): boolean =>
    held.some((other) => overlaps(prefixOf(other), prefixOf(prefix)));
  return outbox.every(isHeld) ? 'accepted, not acknowledged' : 'granted, not accepted';
}
