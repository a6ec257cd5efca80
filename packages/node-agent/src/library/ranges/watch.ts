/** Reports how the list of ranges differs from what a reader has seen. */
import { isDeepStrictEqual } from 'node:util';
import { listRanges } from '@hedgerow/core/internal/ranges';
import type { AddressRange, RangeChange } from '../../contract/ranges.ts';
import { describeRange } from './list.ts';
import { checkPeerOpen, type Peer } from './peer.ts';

/** A range as the reader has seen it, and the immutable objects that it was described from. */
interface SeenRange {
  readonly range: AddressRange;
  readonly announcement: object | undefined;
  readonly pool: object | undefined;
}

/** The ranges by their prefix. */
type Snapshot = ReadonlyMap<string, SeenRange>;

/** Implements `Ranges.watch`. */
export async function* watchRanges(
  peer: Peer,
  signal: AbortSignal | undefined,
): AsyncIterableIterator<RangeChange> {
  const hasEnded = (): boolean => signal?.aborted === true || !checkPeerOpen(peer).ok;
  let seen: Snapshot = new Map();
  while (!hasEnded()) {
    const current = takeSnapshot(peer, seen);
    const changes = changesBetween(seen, current);
    seen = current;
    if (changes.length === 0) await nextUpdate(peer, signal);
    for (const change of changes) if (!hasEnded()) yield change;
  }
}

/** Describes only the ranges that may differ from `previous`. */
function takeSnapshot(peer: Peer, previous: Snapshot): Snapshot {
  const { members, pools } = peer.ranges.node.env.replica;
  const snapshot = new Map<string, SeenRange>();
  for (const listed of listRanges(peer.ranges)) {
    const [announcement, pool] = [members.get(listed.member), pools.current.get(listed.pool)];
    const seen = previous.get(listed.prefix);
    const isUnchanged =
      seen?.range.peer.id === listed.member &&
      seen.announcement === announcement &&
      seen.pool === pool;
    const range = isUnchanged ? seen.range : describeRange(peer, listed, listed.member);
    snapshot.set(listed.prefix, { range, announcement, pool });
  }
  return snapshot;
}

/** A range that has moved to another peer is `removed`, and then `added`. */
function changesBetween(before: Snapshot, after: Snapshot): readonly RangeChange[] {
  const changes: RangeChange[] = [];
  for (const [prefix, { range }] of before)
    if (after.get(prefix)?.range.peer.id !== range.peer.id)
      changes.push({ type: 'removed', range });
  for (const [prefix, { range }] of after) {
    const earlier = before.get(prefix)?.range;
    if (earlier?.peer.id !== range.peer.id) changes.push({ type: 'added', range });
    else if (earlier !== range && !isDeepStrictEqual(earlier, range))
      changes.push({ type: 'changed', range });
  }
  return changes;
}

function nextUpdate({ ranges }: Peer, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve) => {
    function wake(): void {
      ranges.listeners.delete(wake);
      signal?.removeEventListener('abort', wake);
      resolve();
    }
    ranges.listeners.add(wake);
    signal?.addEventListener('abort', wake);
  });
}
