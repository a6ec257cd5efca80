/**
 * The blocks that other members own and do not list as their ranges. That is a guess from the replicated set: only an
 * owner's register shows whether a block is free.
 */
import { type Prefix, prefixOf, sizeOf, subtract } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import type { Pool } from '../../pool/types.ts';
import type { Turn } from '../state/index.ts';
import { announcedRanges } from './announcedRanges.ts';
import { capacityOf, usableShares } from './usable.ts';

/** The ranges that a member lists in the pool: a peer in its pin statement, and a host in its announcement. */
function listedRanges({ env }: Turn, pool: Pool, member: MemberId): readonly Prefix[] {
  const { pins, members } = env.replica;
  const announced = announcedRanges([pool], members.get(member) ?? {});
  return [...(pins.of(member)?.blocks ?? []), ...announced]
    .filter((each) => each.pool === pool.name)
    .map(({ prefix }) => prefixOf(prefix));
}

/** True if the member owns more blocks than it lists as ranges. It is cheap enough to ask of every donor. */
export function seemsToHaveSpare(turn: Turn, pool: Pool, member: MemberId): boolean {
  const share = usableShares(turn.env.replica.view, pool).get(member) ?? 0n;
  const blockSize = sizeOf({ ...prefixOf(pool.prefix), length: pool.blockLength });
  return share > 0n && share > BigInt(listedRanges(turn, pool, member).length) * blockSize;
}

/** The usable whole blocks outside `excluded` that are no ranges, as prefixes by owner. Leaves out this node. */
export function spareSpaceInView(
  turn: Turn,
  pool: Pool,
  excluded: readonly Prefix[],
): ReadonlyMap<MemberId, readonly Prefix[]> {
  const unusable = [...excluded, ...capacityOf(pool).unusable];
  const pieces = Map.groupBy(turn.env.replica.view.pieces(pool.name), ({ owner }) => owner);
  pieces.delete(turn.state.member);
  const spare = new Map<MemberId, readonly Prefix[]>();
  for (const [owner, owned] of pieces) {
    const taken = [...unusable, ...listedRanges(turn, pool, owner)];
    const prefixes = owned
      .flatMap(({ prefix, disputed }) => (disputed ? [] : subtract(prefixOf(prefix), taken)))
      .filter(({ length }) => length <= pool.blockLength);
    if (prefixes.length > 0) spare.set(owner, prefixes);
  }
  return spare;
}
