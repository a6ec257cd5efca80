/**
 * The addresses that an attempt had chosen when it had to wait for a later pool. The plugin holds them while it sleeps. A program
 * releases them between attempts, and would wait for them again, so the next attempt requests them.
 */
import type { Address } from '@hedgerow/core/address';
import type { PoolWish } from '@hedgerow/core/claims';

/** By the name of the pool. */
export type EarlierChoices = Map<string, Address>;

/** The wish with the earlier choice of its pool or a fallback as the requested address, unless the caller requests one. */
export function withEarlierChoice(wish: PoolWish, earlier: EarlierChoices): PoolWish {
  const { fallbacks = [] } = wish;
  const chain = [wish, ...fallbacks];
  if (chain.some(({ requested }) => requested !== undefined)) {
    for (const { pool } of chain) earlier.delete(pool.name);
    return wish;
  }
  const request = (each: PoolWish): PoolWish => {
    const requested = earlier.get(each.pool.name);
    return requested === undefined ? each : { ...each, requested };
  };
  return { ...request(wish), fallbacks: fallbacks.map(request) };
}
