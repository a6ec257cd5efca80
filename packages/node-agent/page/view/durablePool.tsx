/** The address view of a pool with `durable=only`. It has no blocks to draw, so this lists its names. */
import { useMemo } from 'preact/hooks';
import type { ClusterAddress } from '../../src/contract/clusterView.ts';
import { staleDurableNamesText } from '../../src/member/wording/clusterTexts.ts';
import { plural } from '../../src/support/text.ts';
import type { Listing } from '../feed/listing.ts';
import { HolderList } from '../hosts/holderList.tsx';
import { holdersOf } from '../hosts/hosts.ts';
import { prefixText } from '../text/prefixText.ts';
import type { MapSelection } from '../types.ts';

interface Props {
  readonly pool: string;
  readonly listing: Listing;
  readonly isPast: boolean;
  readonly choice: MapSelection;
  readonly onAddress: (row: ClusterAddress) => void;
}

export function DurablePool({ pool, listing, isPast, choice, onAddress }: Props) {
  const holders = useMemo(() => {
    const rows = [...listing.hosts.values()].flatMap(({ addresses }) => addresses);
    return holdersOf(rows.filter((row) => row.pool === pool));
  }, [listing, pool]);
  if (isPast) return <main class="map empty">The timeline does not record durable names.</main>;
  if (!listing.isComplete) return <main class="map empty">Listing the names…</main>;
  const address = choice.place && prefixText(choice.place);
  const chosen = holders.find(({ addresses }) => addresses.some((row) => row.address === address));
  return (
    <main class="hosts durable">
      <h2>
        Pool {pool}: {plural(holders.length, 'durable name')}
      </h2>
      <p>These addresses belong to names, and to no host.</p>
      {listing.areNamesStale && <p class="fault">Warning: {staleDurableNamesText}.</p>}
      {address !== undefined && (
        <output class="card" aria-current="true">
          {address}: {chosen?.name ?? 'no name'}
        </output>
      )}
      <div class="card" hidden={holders.length === 0}>
        <HolderList holders={holders} initialCount={300} onAddress={onAddress} />
      </div>
    </main>
  );
}
