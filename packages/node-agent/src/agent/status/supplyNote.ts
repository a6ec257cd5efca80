/** What plugins must know about how this node gets blocks of a pool. */
import { prefixOf } from '@hedgerow/core/address';
import type { NodeState } from '@hedgerow/core/cluster';
import { wishId } from '@hedgerow/core/internal/noSpace';
import type { Readiness } from '../../rundir/index.ts';

/** Whether the node needs no block to be ready, and what the search for the latest waiting container found. */
export function supplyNote(state: NodeState, pool: string): Readiness['pools'][string] {
  const { quarantined, isLeaving, small, onDemand, searches } = state;
  if (quarantined || isLeaving) return {};
  const isOnDemand = small?.has(pool) === true || onDemand?.has(pool) === true;
  const note = isOnDemand ? { isOnDemand } : {};
  const { shortage, excluded = [] } =
    [...(searches?.values() ?? [])]
      .filter((search) => search.pool === pool)
      .sort((a, b) => a.wishedAtMs - b.wishedAtMs)
      .at(-1) ?? {};
  if (shortage === undefined) return note;
  const wish = wishId(excluded.map(prefixOf));
  return { ...note, shortage: { kind: shortage.kind, checkedMs: shortage.checkedWallMs, wish } };
}
