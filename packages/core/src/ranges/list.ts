/**
 * Lists the ranges of all peers, from the pin statements in the replicated set.
 *
 * Guarantee: no list has two ranges that overlap. A statement can be outdated or false, so it counts only for whole blocks
 * that the ownership view assigns to its signer. That view has one owner for each address.
 */
import { compareAddress, prefixOf } from '../address/index.ts';
import type { Piece } from '../cluster/contract/index.ts';
import { listsBlock } from '../cluster/state/index.ts';
import type { MemberId } from '../crypto/types.ts';
import type { Replica } from '../replica/types.ts';
import type { RangeKeeper } from './keeper.ts';

/** A range, and the peer that has it. */
export interface ListedRange extends Piece {
  readonly member: MemberId;
}

/** The ranges of all peers in address order, as far as this peer knows them. */
export function listRanges(keeper: RangeKeeper): readonly ListedRange[] {
  const { state, env } = keeper.ports;
  const found = new Map<string, ListedRange>();
  for (const { member, blocks } of env.replica.pins.inForce()) {
    if (member === state.member) continue;
    for (const { pool, prefix } of blocks)
      if (isBlockOf(env.replica, member, { pool, prefix }))
        found.set(prefix, { pool, prefix, member });
  }
  for (const block of keeper.usable) found.set(block.prefix, { ...block, member: state.member });
  return [...found.values()].sort((a, b) => compareAddress(prefixOf(a.prefix), prefixOf(b.prefix)));
}

/** The other peer that has this block as a range. That includes a departed one whose ranges were not freed. */
export function findRangeHolder({ ports }: RangeKeeper, block: Piece): MemberId | undefined {
  const { replica } = ports.env;
  return replica.pins
    .inForce()
    .filter(({ blocks }) => listsBlock(blocks, block))
    .map(({ member }) => member)
    .filter((member) => member !== ports.state.member)
    .find((member) => isBlockOf(replica, member, block) || replica.registers.isGone(member));
}

function isBlockOf({ pools, view }: Replica, member: MemberId, { pool, prefix }: Piece): boolean {
  const isWholeBlock = prefixOf(prefix).length === pools.current.get(pool)?.blockLength;
  return isWholeBlock && view.lookup(pool, prefix)?.owner === member;
}
