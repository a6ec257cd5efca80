/** What each host has in each pool. Pure. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { ownedText, rangesText } from '../../src/map/hostSpace.ts';
import { keyOf, type Snapshot, splitKey } from '../../src/map/snapshot.ts';

/** A host's ranges in one pool, or the space that it owns in a pool without ranges. */
export interface PoolSpace {
  readonly pool: string;
  readonly text: string;
}

/** The space of each owner, in the order of the pools. */
export function spaceByHost({
  pools,
  pieces,
  ranges,
}: Pick<Snapshot, 'pools' | 'pieces' | 'ranges'>): ReadonlyMap<MemberId, readonly PoolSpace[]> {
  const piecesByOwner = new Map<MemberId, ReturnType<typeof splitKey>[]>();
  for (const [key, { owner }] of Object.entries(pieces)) {
    const owned = piecesByOwner.get(owner) ?? [];
    owned.push(splitKey(key));
    piecesByOwner.set(owner, owned);
  }
  const spaceOf = (member: MemberId): readonly PoolSpace[] =>
    Object.entries(pools).flatMap(([pool, { hasRanges }]) => {
      const owned = piecesByOwner.get(member)?.filter((piece) => piece.pool === pool) ?? [];
      if (owned.length === 0) return [];
      const text = hasRanges ? rangesText(ranges[keyOf(pool, member)]) : `owns ${ownedText(owned)}`;
      return { pool, text };
    });
  return new Map([...piecesByOwner.keys()].map((member) => [member, spaceOf(member)]));
}
