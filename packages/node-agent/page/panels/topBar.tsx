/** The top bar: this node's name and state, the choice of view and pool, and the search. */
import type { Snapshot } from '../../src/map/snapshot.ts';
import type { Connection } from '../feed/feed.ts';
import type { Listing } from '../feed/listing.ts';
import type { SearchResult } from '../text/find.ts';
import type { View } from '../types.ts';
import { Search } from './search.tsx';

interface Props {
  readonly snapshot: Snapshot;
  readonly listing: Listing;
  readonly connection: Connection;
  readonly view: View;
  readonly onView: (view: View) => void;
  readonly pool: string;
  readonly onPool: (pool: string) => void;
  readonly onNavigate: (found: SearchResult) => void;
}

const views = [
  ['hosts', 'Hosts'],
  ['addresses', 'Addresses'],
] as const;

const outageTexts = { lost: 'agent unreachable', refused: 'link outdated' } as const;

/** What the top bar says in place of `ready` while something needs an operator. */
function alarmText({ duplicates, notices }: Snapshot): string | undefined {
  if (Object.keys(duplicates).length > 0) return 'duplicate address';
  return Object.values(notices).some(({ kind }) => kind === 'alarm') ? 'alarm' : undefined;
}

export function TopBar({
  snapshot,
  listing,
  connection,
  view,
  onView,
  pool,
  onPool,
  onNavigate,
}: Props) {
  const localMember = Object.values(snapshot.members).find(({ health }) => health === 'here');
  const isConnected = connection === 'open';
  const state = isConnected ? (localMember?.state ?? '') : outageTexts[connection];
  const alarm = state === 'ready' ? alarmText(snapshot) : undefined;
  const stateClass = alarm === undefined ? state : 'alarmed';
  const pools = Object.entries({ ...snapshot.pools, ...snapshot.durablePools });
  return (
    <header>
      <h1>
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <path d="M1 1h6v6H1zM9 1h6v6H9zM1 9h6v6H1zM9 9h6v6H9z" />
        </svg>
        Hedgerow
      </h1>
      <p>
        {localMember?.name}{' '}
        <span class={`state ${isConnected ? stateClass : 'away'}`}>{alarm ?? state}</span>
      </p>
      <nav aria-label="View">
        {views.map(([each, label]) => (
          <button
            key={each}
            type="button"
            aria-pressed={each === view}
            onClick={() => onView(each)}
          >
            {label}
          </button>
        ))}
      </nav>
      <label class="pool" hidden={view === 'hosts'}>
        Pool
        <select value={pool} onChange={({ currentTarget }) => onPool(currentTarget.value)}>
          {pools.map(([name, { prefix }]) => (
            <option key={name} value={name}>
              {name} {prefix}
            </option>
          ))}
        </select>
      </label>
      <Search snapshot={snapshot} listing={listing} onNavigate={onNavigate} />
    </header>
  );
}
