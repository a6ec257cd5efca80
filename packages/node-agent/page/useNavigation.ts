/** What the page shows and what is selected. The page's address holds both, so that a reload keeps them. */
import { covers, formatPrefix, type Prefix, parsePrefix, prefixOf } from '@hedgerow/core/address';
import { useEffect, useState } from 'preact/hooks';
import type { ClusterAddress } from '../src/contract/clusterView.ts';
import type { Snapshot } from '../src/map/snapshot.ts';
import { withPrefixLength } from '../src/support/addresses.ts';
import type { SearchResult } from './text/find.ts';
import type { MapSelection, View } from './types.ts';

interface PageLocation {
  readonly view: View;
  readonly pool: string;
  readonly choice: MapSelection;
}

/** The shown view and pool, the selection, and the ways to change them. */
export function useNavigation({ pools, durablePools }: Snapshot) {
  const [initial] = useState(() => parseLocation(location.hash));
  const [view, setView] = useState(initial.view);
  const [requestedPool, setRequestedPool] = useState(initial.pool);
  const [requestedChoice, onChoose] = useState(initial.choice);
  const [zoomTarget, setZoomTarget] = useState(initial.choice.place);
  const names = Object.keys({ ...pools, ...durablePools });
  const pool = names.includes(requestedPool) ? requestedPool : (names[0] ?? '');
  const poolPrefix = (pools[pool] ?? durablePools[pool])?.prefix;
  // A saved address may name a place that the shown pool lacks.
  const isInPool = (place: Prefix | undefined): boolean =>
    place === undefined || (poolPrefix !== undefined && covers(prefixOf(poolPrefix), place));
  const hash = formatLocation({ view, pool: requestedPool, choice: requestedChoice });
  useEffect(() => history.replaceState(null, '', hash), [hash]);

  function show(nextView: View, nextPool: string, target?: Prefix): void {
    setView(nextView);
    setRequestedPool(nextPool);
    onChoose(target === undefined ? {} : { place: target });
    setZoomTarget(target && { ...target });
  }

  return {
    view,
    pool,
    choice: isInPool(requestedChoice.place) ? requestedChoice : {},
    zoomTarget: isInPool(zoomTarget) ? zoomTarget : undefined,
    onChoose,
    onView: (next: View) => show(next, pool),
    onPool: (next: string) => show(view, next),
    onAddress: (row: ClusterAddress) =>
      show('addresses', row.pool, prefixOf(withPrefixLength(row.address))),
    onNavigate({ member, place: target }: SearchResult): void {
      if (member !== undefined) onChoose({ member });
      if (target !== undefined && names.includes(target.pool))
        show('addresses', target.pool, target.prefix);
    },
  };
}

function formatLocation({ view, pool, choice: { place, member } }: PageLocation): string {
  const fields = {
    view,
    ...(pool && { pool }),
    ...(place && { place: formatPrefix(place) }),
    ...(member && { member }),
  };
  return `#${new URLSearchParams(fields)}`;
}

function parseLocation(hash: string): PageLocation {
  const {
    view,
    pool = '',
    place = '',
    member,
  } = Object.fromEntries(new URLSearchParams(hash.slice(1)));
  const prefix = parsePrefix(place);
  return {
    view: view === 'addresses' ? view : 'hosts',
    pool,
    choice: { ...(prefix.ok && { place: prefix.value }), ...(member && { member }) },
  };
}
