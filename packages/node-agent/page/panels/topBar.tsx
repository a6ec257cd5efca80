/** The top bar: this node's name and state, the pool selector, and the search. */
import type { Snapshot } from '../../src/api/map/snapshot.ts';
import type { Found } from '../words/find.ts';
import { Search } from './search.tsx';

interface Props {
  readonly snapshot: Snapshot;
  readonly isHeard: boolean;
  readonly pool: string;
  readonly onPool: (pool: string) => void;
  readonly onGo: (found: Found) => void;
}

export function TopBar({ snapshot, isHeard, pool, onPool, onGo }: Props) {
  const here = Object.values(snapshot.members).find(({ health }) => health === 'here');
  const hasNoQuorum = Object.values(snapshot.notices).some(
    (each) => each.kind === 'waiting' && each.code === 'quorum',
  );
  const phase = hasNoQuorum && here?.state === 'ready' ? 'no quorum' : (here?.state ?? '');
  const state = isHeard ? phase : 'agent unreachable';
  const pools = Object.entries(snapshot.pools);
  return (
    <header>
      <h1>
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <path d="M1 1h6v6H1zM9 1h6v6H9zM1 9h6v6H1zM9 9h6v6H9z" />
        </svg>
        Hedgerow
      </h1>
      <p>
        {here?.name} <span class={`state ${isHeard ? state : 'away'}`}>{state}</span>
      </p>
      <label class="pool">
        Pool
        <select value={pool} onChange={({ currentTarget }) => onPool(currentTarget.value)}>
          {pools.map(([name, { prefix }]) => (
            <option key={name} value={name}>
              {name} {prefix}
            </option>
          ))}
        </select>
      </label>
      <Search snapshot={snapshot} onGo={onGo} />
    </header>
  );
}
