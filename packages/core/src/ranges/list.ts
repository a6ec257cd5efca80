/**
 * Lists the ranges of all members: those of peers from their pin statements, and those of hosts from their announcements.
 *
 * Guarantee: no list has two ranges that overlap. A statement can be outdated or false, so it counts only for whole blocks
 * that the ownership view assigns to its signer. That view has one owner for each address.
 */
import { compareAddress, prefixOf } from '../address/index.ts';
import { announcedRanges } from '../cluster/blocks/index.ts';
import type { Piece } from '../cluster/contract/index.ts';
import type { MemberId } from '../crypto/types.ts';
import type { Replica } from '../replica/types.ts';
import type { RangeKeeper } from './keeper.ts';

/** A range, and the host or peer that has it. */
export interface ListedRange extends Piece {
  readonly member: MemberId;
}

/** The ranges of all members in address order, as far as this peer knows them. Its own are those that it may use. */
export function listRanges(keeper: RangeKeeper): readonly ListedRange[] {
  const { state, env } = keeper.ports;
  return inAddressOrder([
    ...ownedRanges(env.replica).filter(({ member }) => member !== state.member),
    ...keeper.usable.map((block) => ({ ...block, member: state.member })),
  ]);
}

/** The ranges that all members have published, in address order. */
export function publishedRanges(replica: Replica): readonly ListedRange[] {
  return inAddressOrder(ownedRanges(replica));
}

/** The other member that has this block as a range. That includes a departed peer whose ranges were not freed, apart from `except`. */
export function findRangeHolder(
  { ports }: RangeKeeper,
  block: Piece,
  except?: MemberId,
): MemberId | undefined {
  const { replica } = ports.env;
  const departed = pinnedRanges(replica).filter(({ member }) => replica.registers.isGone(member));
  return [...ownedRanges(replica), ...departed].find(
    ({ member, pool, prefix }) =>
      member !== ports.state.member &&
      member !== except &&
      pool === block.pool &&
      prefix === block.prefix,
  )?.member;
}

/** True if the member has announced a range, which only a host does. */
export function announcesRanges({ pools, members }: Replica, member: MemberId): boolean {
  return announcedRanges([...pools.current.values()], members.get(member) ?? {}).length > 0;
}

function ownedRanges(replica: Replica): readonly ListedRange[] {
  const pools = [...replica.pools.current.values()];
  const announced = [...replica.members].flatMap(([member, body]) =>
    announcedRanges(pools, body).map((range) => ({ ...range, member })),
  );
  const claimed = [...pinnedRanges(replica), ...announced];
  return claimed.filter((range) => isBlockOf(replica, range.member, range));
}

function pinnedRanges({ pins }: Replica): readonly ListedRange[] {
  return pins
    .inForce()
    .flatMap(({ member, blocks }) => blocks.map(({ pool, prefix }) => ({ pool, prefix, member })));
}

/** Of two entries for one prefix, the later one stays. */
function inAddressOrder(ranges: readonly ListedRange[]): readonly ListedRange[] {
  const distinct = new Map(ranges.map((range) => [range.prefix, range])).values();
  return [...distinct].sort((a, b) => compareAddress(prefixOf(a.prefix), prefixOf(b.prefix)));
}

/** True if this is a whole block that the ownership view assigns to the member. */
export function isBlockOf(
  { pools, view }: Replica,
  member: MemberId,
  { pool, prefix }: Piece,
): boolean {
  const isWholeBlock = prefixOf(prefix).length === pools.current.get(pool)?.blockLength;
  return isWholeBlock && view.lookup(pool, prefix)?.owner === member;
}
