/** Calls of an agent as release 623671a took them. */
import { type Result, refuse } from '@hedgerow/core';
import type { Agent, Prepared } from '../../contract/agent.ts';
import type { TokenWish } from '../../identity/token/index.ts';

type Calls = Pick<Agent, 'createToken' | 'forget'>;

/** The same calls without their deprecated forms. */
export interface CurrentCalls extends Pick<Agent, 'forget'> {
  createToken(wish?: TokenWish, prepared?: Prepared): Result<string>;
}

const ordersNeeded =
  'forget: `unsafe` needs `orders`, because only an authority may force-forget a member. Nothing was changed. Sign an order for each lost member with `signGiveUp` of @hedgerow/core/entries.';

/** The same verbs, which also take a lifetime in milliseconds for a token, and say what replaces `unsafe.others`. */
export function withDeprecatedCalls<T extends CurrentCalls>(verbs: T): T & Calls {
  const adapted: Calls = {
    createToken: (wish?: TokenWish | number, prepared?: Prepared) =>
      verbs.createToken(typeof wish === 'number' ? { ttlMs: wish } : wish, prepared),
    forget: (member, now, unsafe, order) =>
      unsafe instanceof Object && !Array.isArray(unsafe.orders)
        ? refuse('input', ordersNeeded)
        : verbs.forget(member, now, unsafe, order),
  };
  return { ...verbs, ...adapted };
}
