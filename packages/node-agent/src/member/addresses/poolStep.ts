/** What an addition, a growth or a change does to a pool. The checks of pools judge only this. */
import { type Address, contains, prefixOf } from '@hedgerow/core/address';
import { bookPool, gatewayOf, withheldSpans } from '@hedgerow/core/internal/book';
import type { Pool } from '@hedgerow/core/internal/pool';
import { inSpans } from '@hedgerow/core/internal/spans';
import { isAllocatable } from '../machine/poolAddresses.ts';

/** A pool before and after a plan. */
export interface PoolStep {
  /** Undefined for a new pool. */
  readonly before: Pool | undefined;
  readonly after: Pool;
  /** The `KEY=VALUE` settings of a change, as the caller wrote them. */
  readonly changes?: readonly string[];
}

/** True if the pool allocates the address to a caller that has not requested it. */
export function isAutomatic(pool: Pool, address: Address): boolean {
  return isAllocatable(pool, address) && !isWithheld(pool, address);
}

/** True if the pool is disabled, or if the address is static or outside its ranges. */
export function isWithheld(pool: Pool, address: Address): boolean {
  return inSpans(withheldSpans(bookPool(pool)), address);
}

/** True if an exclusion covers the address. Unlike `isExcluded`, also if the subnet reserves it. */
export function hasExclusion({ exclude = [] }: Pool, address: Address): boolean {
  return exclude.some((each) => contains(prefixOf(each), address));
}

/** The pool as it is once enabled. */
export function asEnabled({ disabled: _, ...pool }: Pool): Pool {
  return pool;
}

/** The gateway that all containers of the pool share, if there is one. */
export function sharedGateway(pool: Pool): Address | undefined {
  return pool.gateway === 'none' ? undefined : gatewayOf(bookPool(pool));
}

/** The gateway that an existing pool gets, unless it has that one already. */
export function movedGateway({ before, after }: PoolStep): Address | undefined {
  const gateway = sharedGateway(after);
  return before && sharedGateway(before)?.value !== gateway?.value ? gateway : undefined;
}
