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
  const words = all.get(matter);
  if (words === undefined) return void all.set(matter, entry);
  if (hasSeveral(words)) {
    const known = words.get(entry.writer);
    if (known === undefined || isBefore(entry, known)) words.set(entry.writer, entry);
  } else if (words.writer !== entry.writer) {
    const both = [words, entry].map((each) => [each.writer, each] as const);
    all.set(matter, new Map(both));
  } else if (isBefore(entry, words)) all.set(matter, entry);
}

function hasSeveral<E extends ClusterEntry>(words: Words<E>): words is Map<MemberId, E> {
  return words instanceof Map;
}

/** The winning entry among the writers that `may` allows. By default, the highest sequence wins. */
export function latest<E extends ClusterEntry>(
  words: Words<E> | undefined,
  may: (writer: MemberId) => boolean,
  wins: (one: E, other: E) => boolean = isBefore,
): E | undefined {
  if (words === undefined) return undefined;
  if (!hasSeveral(words)) return may(words.writer) ? words : undefined;
  let best: E | undefined;
  for (const entry of words.values()) {
    if (may(entry.writer) && (best === undefined || wins(entry, best))) best = entry;
  }
  return best;
}

/** True if `one` takes precedence: it has the higher sequence or, in a tie, the lower id. */
export function isBefore(one: ClusterEntry, other: ClusterEntry): boolean {
  const ahead = one.body.sequence - other.body.sequence;
  return ahead > 0 || (ahead === 0 && membershipEntryId(one) < membershipEntryId(other));
}
