/** The orders of authorities that a census stands on. */

import type { MemberId } from '../../crypto/types.ts';
import { type GiveUpOrder, isGiveUpOrdered } from '../../entries/order.ts';
import type { Turn } from '../state/index.ts';

/** True when authorities ordered that `heir` gives up all of these. */
export function areOrdered(
  { state, env }: Turn,
  heir: MemberId,
  owners: readonly MemberId[],
  orders: readonly GiveUpOrder[],
): boolean {
  const trust = { authorities: env.replica.admissions.authorities.ever, verify: env.verify };
  const named = new Set(orders.map(({ member }) => member));
  return (
    orders.length > 0 &&
    owners.every((owner) => named.has(owner)) &&
    orders.every((each) => each.heir === heir && isGiveUpOrdered(state.network, trust, each))
  );
}

/** The order to give this member up. Throws where there is none: our own bug, since a census begins with all of them. */
export function orderFor(orders: readonly GiveUpOrder[], owner: MemberId): GiveUpOrder {
  const order = orders.find(({ member }) => member === owner);
  if (order === undefined) throw new Error(`there is no order to force-forget ${owner}`);
  return order;
}
