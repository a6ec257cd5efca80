/** Reports how the list of ranges differs from what a reader has seen. */
import { isDeepStrictEqual } from 'node:util';
import { compareAddress, prefixOf } from '@hedgerow/core/address';
import { RangeListFollower } from '@hedgerow/core/internal/ranges';
import type { AddressRange, RangeChange } from '../contract/ranges.ts';
import { describeRange } from './list.ts';
import { checkPeerOpen, type Peer } from './peer.ts';

/** Implements `Ranges.watch`. */
export async function* watchRanges(
  peer: Peer,
  signal: AbortSignal | undefined,
): AsyncIterableIterator<RangeChange> {
  const hasEnded = (): boolean => signal?.aborted === true || !checkPeerOpen(peer).ok;
  const list = new RangeListFollower(peer.ranges);
  const seen = new Map<string, AddressRange>();
  while (!hasEnded()) {
    const changes = takeChanges(peer, list, seen);
    if (changes.length === 0) await nextUpdate(peer, signal);
    for (const change of changes) if (!hasEnded()) yield change;
  }
}

/** Brings `seen` up to date, and returns the differences. All removals come first, also that of a range that has moved. */
function takeChanges(
  peer: Peer,
  list: RangeListFollower,
  seen: Map<string, AddressRange>,
): readonly RangeChange[] {
  const removals: RangeChange[] = [];
  const others: RangeChange[] = [];
  for (const prefix of [...list.update()].sort((a, b) =>
    compareAddress(prefixOf(a), prefixOf(b)),
  )) {
    const [earlier, listed] = [seen.get(prefix), list.at(prefix)];
    const hasSamePeer = earlier?.peer.id === listed?.member;
    if (earlier !== undefined && !hasSamePeer) removals.push({ type: 'removed', range: earlier });
    seen.delete(prefix);
    if (listed === undefined) continue;
    const range = describeRange(peer, listed, listed.member);
    seen.set(prefix, range);
    if (!hasSamePeer) others.push({ type: 'added', range });
    else if (!isDeepStrictEqual(earlier, range)) others.push({ type: 'changed', range });
  }
  return [...removals, ...others];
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
