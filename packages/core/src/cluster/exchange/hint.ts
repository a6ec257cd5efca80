/** What every answer of a donor says beside the answer: what is left here, and who may have more. */

import type { MemberId } from '../../crypto/types.ts';
import { reserveBlocks } from '../../estate/index.ts';
import { estateFor, usableShares } from '../blocks/index.ts';
import type { FreeHint } from '../contract/index.ts';
import type { Turn } from '../state/index.ts';

/** Members that an answer names. */
const maxHinted = 3;

/** What is left here, and up to three members that own more, as the view has it. */
export function hintFor(turn: Turn, pool: string, asker: MemberId): FreeHint {
  const { state, env } = turn;
  const shape = state.pools.get(pool);
  if (shape === undefined) return { left: 0, better: [] };
  const left = reserveBlocks(estateFor(turn, 'grant').holdings, pool, shape.blockLength);
  const shares = usableShares(env.replica.view, shape);
  const ours = shares.get(state.member) ?? 0n;
  const better: MemberId[] = [];
  for (const [member, share] of byShare(shares)) {
    if (share <= ours || better.length === maxHinted) break;
    if (member !== asker && member !== state.member) better.push(member);
  }
  return { left, better };
}

/** Members by share, the largest first. The view makes new shares when something changes. */
const orders = new WeakMap<
  ReadonlyMap<MemberId, bigint>,
  readonly (readonly [MemberId, bigint])[]
>();

function byShare(shares: ReadonlyMap<MemberId, bigint>): readonly (readonly [MemberId, bigint])[] {
  let order = orders.get(shares);
  if (order === undefined) {
    order = [...shares].sort((a, b) => (isLarger(a, b) ? -1 : 1));
    orders.set(shares, order);
  }
  return order;
}

function isLarger(one: readonly [MemberId, bigint], other: readonly [MemberId, bigint]): boolean {
  return one[1] > other[1] || (one[1] === other[1] && one[0] < other[0]);
}
