/** Chooses the pools of an `allocate` that names none. A pool and the fallbacks that were added to it supply one address. */
import { ok, type Result } from '@hedgerow/core';
import { contains, parseAddress, prefixOf } from '@hedgerow/core/address';
import { chainPools, type Pool } from '@hedgerow/core/internal/pool';
import type { Agent } from '../contract/agent.ts';
import type { DurableAllocation, DurableRequest } from '../contract/durable.ts';
import type { PoolReport } from '../contract/pools.ts';

type Chain = readonly PoolReport[];
type Request = Omit<DurableRequest, 'pools'>;
type Outcome = Promise<Result<readonly DurableAllocation[]>>;

/** Returns all addresses of the name, after allocating one in each chain in which it has none. */
export async function allocateInDefaultPools(
  agent: Agent,
  pools: readonly PoolReport[],
  foundingPools: readonly Pool[],
  request: Request,
): Outcome {
  const chains = chainPools(pools, foundingPools).flatMap((chain) => {
    const requestedPools = chain.filter((pool) => isRequested(pool, request));
    return requestedPools.length > 1 ? requestedPools.map((pool) => [pool]) : [chain];
  });
  const allocated = await allocateSkippingDisabled(agent, chains, request);
  if (!allocated.ok || allocated.value.length === pools.length) return allocated;
  // A name has several addresses in one chain if a call named those pools, or preceded fallbacks. The allocation
  // has succeeded, so a failed lookup must not fail the call.
  const others = pools
    .map(({ name }) => name)
    .filter((name) => !allocated.value.some(({ pool }) => pool === name));
  const { name, signal } = request;
  const found = await agent.findDurable({ name, pools: others, signal, allowStale: true });
  return found.ok ? ok([...allocated.value, ...found.value.allocations]) : allocated;
}

/** Allocates in each chain, except the wholly disabled ones in which the name has no address. */
async function allocateSkippingDisabled(
  agent: Agent,
  chains: readonly Chain[],
  request: Request,
): Outcome {
  const { name, signal } = request;
  // A refused request changes nothing, and one for a name that has all its addresses succeeds even in disabled pools.
  const firstAttempt = await allocateInChains(agent, chains, request);
  if (firstAttempt.ok || firstAttempt.error.code !== 'no-space') return firstAttempt;
  const disabledChains = chains.filter((chain) =>
    chain.every((pool) => pool.disabled && !isRequested(pool, request)),
  );
  if (disabledChains.length === 0) return firstAttempt;
  const pools = disabledChains.flat().map((pool) => pool.name);
  const found = await agent.findDurable({ name, pools, signal });
  if (!found.ok) return found;
  const allocatedPools = found.value.allocations.map(({ pool }) => pool);
  const remaining = chains.filter(
    (chain) =>
      !disabledChains.includes(chain) || chain.some((pool) => allocatedPools.includes(pool.name)),
  );
  return remaining.length === 0 ? firstAttempt : allocateInChains(agent, remaining, request);
}

function allocateInChains(agent: Agent, chains: readonly Chain[], request: Request): Outcome {
  // A refusal gives the reason of a chain's first pool, so that should be the most relevant one.
  function rank(pool: PoolReport): number {
    if (isRequested(pool, request)) return 0;
    return pool.disabled ? 2 : 1;
  }
  const entries = chains.map((chain) => {
    const sorted = chain.toSorted((a, b) => rank(a) - rank(b));
    const [first = '', ...fallbacks] = sorted.map(({ name }) => name);
    return [first, fallbacks] as const;
  });
  const pools = entries.map(([first]) => first);
  return agent.allocateDurable({ ...request, pools, fallbackPools: Object.fromEntries(entries) });
}

function isRequested({ prefix }: PoolReport, { requested = [] }: Request): boolean {
  return requested.some((text) => {
    const address = parseAddress(text.replace(/\/.*/, ''));
    return address.ok && contains(prefixOf(prefix), address.value);
  });
}
