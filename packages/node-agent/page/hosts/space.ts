/** What each host has in each pool. Pure. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type HostRanges, ownedText } from '../../src/map/hostSpace.ts';
import { keyOf, type Snapshot, splitKey } from '../../src/map/snapshot.ts';

/** A host's ranges in one pool, or the space that it owns in a pool without ranges. */
export type PoolSpace =
  | { readonly pool: string; readonly ranges: HostRanges | undefined }
  | { readonly pool: string; readonly owned: string };

/** The space of each member, in the order of the pools. */
export function spaceByHost({
  pools,
  members,
  pieces,
  ranges,
}: Pick<Snapshot, 'pools' | 'members' | 'pieces' | 'ranges'>): ReadonlyMap<
  MemberId,
  readonly PoolSpace[]
> {
  const piecesByOwner = new Map<MemberId, ReturnType<typeof splitKey>[]>();
  for (const [key, { owner }] of Object.entries(pieces)) {
    const owned = piecesByOwner.get(owner) ?? [];
    owned.push(splitKey(key));
    piecesByOwner.set(owner, owned);
  }
  const spaceOf = (member: MemberId): readonly PoolSpace[] =>
    Object.entries(pools).flatMap(([pool, { hasRanges }]): readonly PoolSpace[] => {
      if (hasRanges) return [{ pool, ranges: ranges[keyOf(pool, member)] }];
      const owned = piecesByOwner.get(member)?.filter((piece) => piece.pool === pool) ?? [];
      return owned.length === 0 ? [] : [{ pool, owned: ownedText(owned) }];
    });
  return new Map(Object.keys(members).map((member) => [member, spaceOf(member)]));
}
