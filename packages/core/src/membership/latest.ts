/** Picks the effective entry on a subject: the highest sequence among entitled writers, regardless of arrival order. */

import type { MemberId } from '../crypto/types.ts';
import { membershipEntryId } from '../entries/clusterEntry.ts';
import type { ClusterEntry } from '../entries/types.ts';

/** Each writer's latest entry on one subject. The usual case of a single writer needs no map. */
export type Words<E> = E | Map<MemberId, E>;

/** Stores an entry under the subject `matter`, unless its writer already has a later one there. */
export function keepLatest<E extends ClusterEntry>(
  all: Map<string, Words<E>>,
  matter: string,
  entry: E,
): void {
  const entries = all.get(matter);
  if (entries === undefined) return void all.set(matter, entry);
  if (hasSeveral(entries)) {
    const known = entries.get(entry.writer);
    if (known === undefined || isBefore(entry, known)) entries.set(entry.writer, entry);
  } else if (entries.writer !== entry.writer) {
    const both = [entries, entry].map((each) => [each.writer, each] as const);
    all.set(matter, new Map(both));
  } else if (isBefore(entry, entries)) all.set(matter, entry);
}

function hasSeveral<E extends ClusterEntry>(entries: Words<E>): entries is Map<MemberId, E> {
  return entries instanceof Map;
}

/** The winning entry among the writers that `may` allows. By default, the highest sequence wins. */
export function latest<E extends ClusterEntry>(
  entries: Words<E> | undefined,
  may: (writer: MemberId) => boolean,
  wins: (one: E, other: E) => boolean = isBefore,
): E | undefined {
  if (entries === undefined) return undefined;
  if (!hasSeveral(entries)) return may(entries.writer) ? entries : undefined;
  let best: E | undefined;
  for (const entry of entries.values()) {
    if (may(entry.writer) && (best === undefined || wins(entry, best))) best = entry;
  }
  return best;
}

/** True if `one` takes precedence: it has the higher sequence or, in a tie, the lower id. */
export function isBefore(one: ClusterEntry, other: ClusterEntry): boolean {
  const ahead = one.body.sequence - other.body.sequence;
  return ahead > 0 || (ahead === 0 && membershipEntryId(one) < membershipEntryId(other));
}
