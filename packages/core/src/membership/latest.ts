/** Picks the effective entry on a subject: the highest sequence among entitled writers, regardless of arrival order. */

import type { MemberId } from '../crypto/types.ts';
import { membershipEntryId } from '../entries/clusterEntry.ts';
import type { ClusterEntry } from '../entries/types.ts';

/** Each writer's latest entry on one subject. The usual case of a single writer needs no map. */
export type LatestByWriter<E> = E | Map<MemberId, E>;

/** Stores an entry under the subject `subject`, unless its writer already has a later one there. */
export function storeIfLatest<E extends ClusterEntry>(
  bySubject: Map<string, LatestByWriter<E>>,
  subject: string,
  entry: E,
): void {
  const entries = bySubject.get(subject);
  if (entries === undefined) return void bySubject.set(subject, entry);
  if (hasSeveralWriters(entries)) {
    const previous = entries.get(entry.writer);
    if (previous === undefined || takesPrecedence(entry, previous))
      entries.set(entry.writer, entry);
  } else if (entries.writer !== entry.writer) {
    const entriesByWriter = [entries, entry].map((each) => [each.writer, each] as const);
    bySubject.set(subject, new Map(entriesByWriter));
  } else if (takesPrecedence(entry, entries)) bySubject.set(subject, entry);
}

function hasSeveralWriters<E extends ClusterEntry>(
  entries: LatestByWriter<E>,
): entries is Map<MemberId, E> {
  return entries instanceof Map;
}

/** The winning entry among the writers that `isEntitled` allows. By default, the highest sequence wins. */
export function latestEntry<E extends ClusterEntry>(
  entries: LatestByWriter<E> | undefined,
  isEntitled: (writer: MemberId) => boolean,
  outranks: (one: E, other: E) => boolean = takesPrecedence,
): E | undefined {
  if (entries === undefined) return undefined;
  if (!hasSeveralWriters(entries)) return isEntitled(entries.writer) ? entries : undefined;
  let best: E | undefined;
  for (const entry of entries.values()) {
    if (isEntitled(entry.writer) && (best === undefined || outranks(entry, best))) best = entry;
  }
  return best;
}

/** True if `one` takes precedence: it has the higher sequence or, in a tie, the lower id. */
export function takesPrecedence(one: ClusterEntry, other: ClusterEntry): boolean {
  const sequenceDiff = one.body.sequence - other.body.sequence;
  return (
    sequenceDiff > 0 || (sequenceDiff === 0 && membershipEntryId(one) < membershipEntryId(other))
  );
}
