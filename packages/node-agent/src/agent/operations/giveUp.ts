/** `forget --unsafe`: members whose registers have no quorum left are given up, on the orders of an authority. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import { type GiveUpOrder, isGiveUpOrdered } from '@hedgerow/core/entries';
import type { Unsafe } from '../../contract/agent.ts';
import type { Parts } from '../runtime/parts.ts';
import { findMember } from './findMember.ts';

/**
 * Has the reducer begin, with `member` and all that were lost together with it. Codes: `not-authority`, and those of
 * `findMember`.
 */
export function giveUp(
  parts: Parts,
  member: MemberId,
  now: boolean,
  { orders }: Unsafe,
): Result<void> {
  const own = orders.find((order) => order.member === member);
  if (own === undefined) return notOrdered(orders[0]?.by);
  for (const order of orders) {
    const found = findMember(parts, order.member);
    if (!found.ok) return found;
    if (found.value !== order.member || !isForUs(parts, order)) return notOrdered(order.by);
  }
  for (const each of orders) parts.departures.forgets.set(each.member, undefined);
  const others = orders.filter((order) => order !== own);
  parts.shell.dispatch({ type: 'giveUp', orders: [own, ...others], now });
  return ok(undefined);
}

/** Views believe whoever ever was an authority; a new order must come from one of now. */
function isForUs({ env, state }: Parts, order: GiveUpOrder): boolean {
  const authorities = new Set(env.replica.admissions.authorities.current);
  const trust = { authorities, verify: env.verify };
  const { network } = state.store.identity;
  return order.heir === state.key.member && isGiveUpOrdered(network, trust, order);
}

/** Refuses the order of a key that may not give it, as `not-authority`. */
export function notOrdered(by: string = 'that signed'): ReturnType<typeof refuse<'not-authority'>> {
  return refuse(
    'not-authority',
    `The key ${by} is not an authority of this cluster, or signed a different order. Specify the ` +
      'correct file with `authorityKey`. Nothing was changed.',
  );
}
