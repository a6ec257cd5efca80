/** Reads and checks the pools of a request. A chain is a pool followed by its fallbacks, and supplies one address. */
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import type { OpenPool } from '@hedgerow/core/internal/claims';
import type { AllocationRequest } from './allocator.ts';

type OptionResult<T> = Result<T, Refusal<'bad-option'>>;

/** Returns one list of names for each requested pool: that pool, followed by its fallback pools. */
export function readPoolsWithFallbacks({
  pools,
  fallbackPools = {},
}: Pick<AllocationRequest, 'pools' | 'fallbackPools'>): OptionResult<
  readonly (readonly string[])[]
> {
  const fallbacks = new Map(Object.entries(fallbackPools));
  const isList = (list: unknown): boolean =>
    Array.isArray(list) && list.every((name) => typeof name === 'string');
  if ([...fallbacks].some(([pool, list]) => !pools.includes(pool) || !isList(list)))
    return refuse('bad-option', '`fallbackPools` must map pools of `pools` to lists of pool names');
  return ok(pools.map((name) => [name, ...(fallbacks.get(name) ?? [])]));
}

/** Refuses fallbacks that repeat a pool, or are of another address family than their pool. */
export function checkFallbackPools(chains: readonly (readonly OpenPool[])[]): OptionResult<void> {
  const pools = chains.flat();
  if (pools.length > chains.length && new Set(pools.map(({ name }) => name)).size < pools.length)
    return refuse('bad-option', '`pools` and `fallbackPools` must name each pool only once');
  for (const [first, ...fallbacks] of chains) {
    if (first && fallbacks.some(({ prefix }) => prefix.family !== first.prefix.family))
      return refuse(
        'bad-option',
        `The fallbacks of pool ${first.name} must be IPv${first.prefix.family} pools`,
      );
  }
  return ok(undefined);
}
