/** Chooses the pools of an `allocate` that names none. */
import type { Result } from '@hedgerow/core';
import { contains, parseAddress, prefixOf } from '@hedgerow/core/address';
import type { Agent } from '../contract/agent.ts';
import type { DurableAllocation, DurableRequest } from '../contract/durable.ts';
import type { PoolReport } from '../contract/pools.ts';

/** Allocates in the request's pools, except the disabled ones in which the name has no address. */
export async function allocateSkippingDisabled(
  agent: Agent,
  request: DurableRequest,
): Promise<Result<readonly DurableAllocation[]>> {
  const { name, signal, requested = [] } = request;
  // A refused request changes nothing, and one for a name that has all its addresses succeeds even in disabled pools.
  const firstAttempt = await agent.allocateDurable(request);
  if (firstAttempt.ok || firstAttempt.error.code !== 'no-space') return firstAttempt;
  const disabledPools = agent
    .pools()
    .filter(
      (pool) => pool.durable && pool.disabled && !requested.some((each) => isInPool(pool, each)),
    )
    .map((pool) => pool.name);
  if (disabledPools.length === 0) return firstAttempt;
  const found = await agent.findDurable({ name, pools: disabledPools, signal });
  if (!found.ok) return found;
  const allocatedPools = found.value.allocations.map(({ pool }) => pool);
  const pools = request.pools.filter(
    (pool) => allocatedPools.includes(pool) || !disabledPools.includes(pool),
  );
  return pools.length === 0 ? firstAttempt : agent.allocateDurable({ ...request, pools });
}

function isInPool({ prefix }: PoolReport, requested: string): boolean {
  const address = parseAddress(requested.replace(/\/.*/, ''));
  return address.ok && contains(prefixOf(prefix), address.value);
}
