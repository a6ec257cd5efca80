/** Reports how the list of ranges differs from what a reader has seen. */
import { isDeepStrictEqual } from 'node:util';
import type { AddressRange, RangeChange } from '../../contract/ranges.ts';
import { describeAllRanges } from './list.ts';
import { checkPeerOpen, type Peer } from './peer.ts';

/** The ranges by their peer and prefix, so that a range that moves is `removed` and then `added`. */
type Snapshot = ReadonlyMap<string, AddressRange>;

/** Implements `Ranges.watch`. */
export async function* watchRanges(
  peer: Peer,
  signal: AbortSignal | undefined,
): AsyncIterableIterator<RangeChange> {
  const hasEnded = (): boolean => signal?.aborted === true || !checkPeerOpen(peer).ok;
  let seen: Snapshot = new Map();
  while (!hasEnded()) {
    const current = new Map(
      describeAllRanges(peer).map((each) => [`${each.peer.id} ${each.cidr}`, each]),
    );
    const changes = changesBetween(seen, current);
    seen = current;
    if (changes.length === 0) await nextUpdate(peer, signal);
    for (const change of changes) if (!hasEnded()) yield change;
  }
}

function changesBetween(before: Snapshot, after: Snapshot): readonly RangeChange[] {
  const changes: RangeChange[] = [];
  for (const [key, range] of before) if (!after.has(key)) changes.push({ type: 'removed', range });
  for (const [key, range] of after) {
    if (!before.has(key)) changes.push({ type: 'added', range });
    else if (!isDeepStrictEqual(before.get(key), range)) changes.push({ type: 'changed', range });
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
