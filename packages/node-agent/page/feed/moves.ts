/** What went from one member to another in a change. Pure. */
import { enclosingPrefix, formatPrefix, prefixOf } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import { type Change, keyOf, placeOf, type Snapshot } from '../../src/api/map/snapshot.ts';

/** Addresses that have another owner now. */
export interface Move {
  readonly pool: string;
  readonly prefix: string;
  readonly to: MemberId;
}

/** Pieces that were only cut or joined are none. `before`: without the change. */
export function movesIn(before: Snapshot, { set, gone }: Change): readonly Move[] {
  const former = (gone.pieces ?? []).map((key) => ({
    ...placeOf(key),
    owner: before.pieces[key]?.owner,
  }));
  return Object.entries(set.pieces ?? {}).flatMap(([key, { owner }]) => {
    const { pool, prefix } = placeOf(key);
    const was = ownerAround(before, pool, prefix);
    const parts = former.filter((each) => each.pool === pool && isWithin(each.prefix, prefix));
    const isSame =
      was === owner || (was === undefined && parts.every((part) => part.owner === owner));
    return isSame ? [] : [{ pool, prefix, to: owner }];
  });
}

/** Who owned the whole prefix. */
function ownerAround(
  { pieces, pools }: Snapshot,
  pool: string,
  cidr: string,
): MemberId | undefined {
  const prefix = prefixOf(cidr);
  const shortest = prefixOf(pools[pool]?.prefix ?? cidr).length;
  for (let length = prefix.length; length >= shortest; length--) {
    const piece = pieces[keyOf(pool, formatPrefix(enclosingPrefix(prefix, length)))];
    if (piece !== undefined) return piece.owner;
  }
  return undefined;
}

function isWithin(inner: string, outer: string): boolean {
  const [one, other] = [prefixOf(inner), prefixOf(outer)];
  return one.length >= other.length && enclosingPrefix(one, other.length).value === other.value;
}
