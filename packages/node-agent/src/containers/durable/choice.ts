/**
 * Chooses the pools of a durable request by the rule for containers in core's `claims/allocation/choose.ts`. Pools of
 * other zones are skipped. A pool and its fallbacks supply one address together. In order of preference, that is the
 * address that the name already has, a requested address, a free address, or one that is kept for a sticky name.
 */
import { aborted } from 'node:util';
import { ok, type Result, refuse } from '@hedgerow/core';
import { contains } from '@hedgerow/core/address';
import { bookPool, parseRequested } from '@hedgerow/core/internal/book';
import type { OpenPool } from '@hedgerow/core/internal/claims';
import { chooseInZone, durableId, zoneAdvice } from '@hedgerow/core/internal/claims';
import { obeyedPools } from '@hedgerow/core/internal/cluster';
import { durableKey } from '@hedgerow/core/internal/estate';
import { servesZone } from '@hedgerow/core/internal/pool';
import type { DurableMethods, DurableRequest } from '../../contract/durable.ts';
import { checkFallbackPools, readPoolsWithFallbacks } from '../../contract/poolChains.ts';
import { durableRequestSchemas } from '../../contract/requestSchemas.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import { checkStrictOptions } from '../../support/options.ts';
import type { DurableAddresses } from '../rundir/durable.ts';

type Dependencies = Pick<Parts, 'env' | 'options'> & { readonly durable: DurableAddresses };
type DurableOutcome = ReturnType<DurableMethods['allocateDurable']>;

/** One pool to try for an address. */
interface PoolCandidate {
  readonly pool: string;
  /** The other pools to try before this one reuses an address that it keeps for a sticky name. */
  readonly fallbacks?: readonly string[];
}

/** Adds the choice of pools to methods that allocate from exactly the pools they are given. */
export function withPoolChoice(parts: Dependencies, methods: DurableMethods): DurableMethods {
  /**
   * The allocation in progress for each durable name. Calls for one name run in turn, because concurrent calls could
   * allocate from both a pool and its fallback.
   */
  const allocationsInProgress = new Map<string, DurableOutcome>();
  async function allocateDurable(request: DurableRequest): DurableOutcome {
    const optionsCheck = checkStrictOptions(request, durableRequestSchemas);
    if (!optionsCheck.ok) return optionsCheck;
    const { name, pools, fallbackPools, adopt, requested = [], signal } = request;
    if (adopt && requested.length === 0)
      return refuse('bad-option', '`adopt` needs the address that the device uses.');
    const isInZone = (pool: string): boolean =>
      servesZone(parts.env.replica.pools.current.get(pool) ?? {}, parts.options.zone);
    if (fallbackPools === undefined && pools.every(isInZone))
      return methods.allocateDurable(request);
    while (allocationsInProgress.has(name) && !signal?.aborted)
      await Promise.race([
        allocationsInProgress.get(name),
        ...(signal ? [aborted(signal, request)] : []),
      ]);
    if (signal?.aborted)
      return refuse('aborted', 'The caller stopped waiting; nothing was allocated.');
    const pendingAllocation = chooseAndAllocate(parts, methods, request).finally(() =>
      allocationsInProgress.delete(name),
    );
    allocationsInProgress.set(name, pendingAllocation);
    return pendingAllocation;
  }
  return { ...methods, allocateDurable };
}

async function chooseAndAllocate(
  parts: Dependencies,
  methods: DurableMethods,
  request: DurableRequest,
): DurableOutcome {
  const { name, signal, requested = [] } = request;
  const poolsWithFallbacks = readPoolsWithFallbacks(request);
  if (!poolsWithFallbacks.ok) return poolsWithFallbacks;
  // This lookup waits until the node has confirmed its register.
  const found = await methods.findDurable({
    name,
    pools: [...new Set(poolsWithFallbacks.value.flat())],
    signal,
  });
  if (!found.ok) return found;
  const boundPools = new Set(found.value.allocations.map(({ pool }) => pool));
  // Add the pools in which the name has a binding that `findDurable` did not return. An unconfirmed allocation may
  // still take effect, and a restored disk may have only the key of a binding, without its name.
  for (const pool of poolsWithFallbacks.value.flat()) {
    const id = durableId({ key: durableKey(name), pool });
    if (parts.durable.bound.has(id) || parts.durable.pending.has(id)) boundPools.add(pool);
  }
  const describedChains = poolsWithFallbacks.value.map((chain) =>
    chain.flatMap((pool) => describePool(parts, pool, boundPools)),
  );
  const zoneChoice = chooseInZone(describedChains, requested);
  if (!zoneChoice.ok)
    return refuse(zoneChoice.error.code, `${zoneChoice.error.message}: ${zoneAdvice}`);
  const fallbackCheck = checkFallbackPools(zoneChoice.value.chains);
  if (!fallbackCheck.ok) return fallbackCheck;
  const zoneRequest = { ...request, requested: zoneChoice.value.requested };
  const candidateQueues: PoolCandidate[][] = [];
  for (const chain of zoneChoice.value.chains) {
    const candidates = candidatesOf(chain, boundPools, zoneRequest);
    if (!candidates.ok) return candidates;
    candidateQueues.push(candidates.value);
  }
  return tryPoolsInOrder(methods, zoneRequest, candidateQueues);
}

/**
 * Describes the pool `name` for `chooseInZone`. A pool of another zone is marked to be skipped, unless it is in `boundPools`,
 * the pools in which the durable name already has an address.
 */
function describePool(
  { env, options }: Dependencies,
  name: string,
  boundPools: ReadonlySet<string>,
): OpenPool[] {
  const pool = obeyedPools(env).get(name);
  if (pool === undefined) return [];
  const isSkipped = !boundPools.has(name) && !servesZone(pool, options.zone);
  const zoneMismatch = { node: options.zone ?? '', pool: pool.zone ?? [] };
  return [
    {
      ...bookPool(pool),
      restMs: 0,
      ...(pool.disabled && { isDisabled: true }),
      ...(isSkipped && { outsideZone: zoneMismatch }),
    },
  ];
}

function candidatesOf(
  chain: readonly OpenPool[],
  boundPools: ReadonlySet<string>,
  { name, requested = [] }: DurableRequest,
): Result<PoolCandidate[]> {
  const addresses = requested.map(parseRequested).flatMap((each) => (each.ok ? each.value : []));
  const [requestedPool, other] = chain.filter(({ prefix }) =>
    addresses.some((each) => contains(prefix, each)),
  );
  if (requestedPool && other)
    return refuse(
      'taken',
      `Addresses of both ${requestedPool.name} and ${other.name} are requested, but a pool and its fallbacks supply only one.`,
    );
  const boundPool = chain.find((pool) => boundPools.has(pool.name));
  if (boundPool && requestedPool && !boundPools.has(requestedPool.name))
    return refuse(
      'held',
      `${JSON.stringify(name)} already has an address in pool ${boundPool.name}. Release it first; nothing was changed.`,
    );
  const onlyPool = requestedPool ?? boundPool ?? (chain.length === 1 ? chain[0] : undefined);
  if (onlyPool) return ok([{ pool: onlyPool.name }]);
  const names = chain.map((pool) => pool.name);
  return ok([
    ...names.map((pool) => ({ pool, fallbacks: names.filter((each) => each !== pool) })),
    ...chain.filter(({ isDisabled }) => !isDisabled).map((pool) => ({ pool: pool.name })),
  ]);
}

/** Requests the first candidate of each queue, and replaces a candidate that has no space with the next one. */
async function tryPoolsInOrder(
  methods: DurableMethods,
  request: DurableRequest,
  queues: readonly PoolCandidate[][],
): DurableOutcome {
  const startMs = performance.now();
  for (;;) {
    const { waitMs = 0 } = request;
    const firstCandidates = queues.flatMap((queue) => queue.slice(0, 1));
    const outcome = await methods.allocateDurable({
      ...request,
      ...(waitMs > 0 && { waitMs: Math.max(0, startMs + waitMs - performance.now()) }),
      pools: firstCandidates.map(({ pool }) => pool),
      fallbackPools: Object.fromEntries(
        firstCandidates.map(({ pool, fallbacks = [] }) => [pool, fallbacks]),
      ),
    });
    if (outcome.ok || outcome.error.code !== 'no-space') return outcome;
    const fullPool = 'pool' in outcome.error ? outcome.error.pool : undefined;
    const queue = queues.find(([first]) => first?.pool === fullPool);
    if (queue === undefined || queue.length === 1) return outcome;
    queue.shift();
  }
}
