/** Validates durable calls, and passes each to the name log or to this node's register, by the kind of its pools. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatAddress, parseAddress } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import type {
  DurableAllocation,
  DurableList,
  DurableMethods,
  DurableQuery,
  DurableRelease,
  DurableRequest,
  DurableUpdateMethods,
} from '../../contract/durable.ts';
import { readPoolsWithFallbacks } from '../../contract/poolChains.ts';
import { durableRequestSchemas, durableSelectorSchemas } from '../../contract/requestSchemas.ts';
import type { MethodContext } from '../../member/operations/guard.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import { allPools, durablePools } from '../../member/runtime/poolKinds.ts';
import { checkHolderName, nameToLabel } from '../../support/holderNames.ts';
import { checkStrictOptions, type OptionSchemas, optional } from '../../support/options.ts';
import { releaseAtRevision } from './conditionalRelease.ts';
import { containerPools } from './containerPools.ts';
import {
  allocateDurableOnly,
  type DurableOnlyQuery,
  findDurableOnly,
  releaseDurableOnly,
} from './methods.ts';
import { updateDurableOnly } from './sharedUpdate.ts';

type Dependencies = Pick<Parts, 'audience' | 'blocks' | 'env' | 'shell' | 'features'>;
type DurableOutcome = Promise<Result<readonly DurableAllocation[]>>;

const durableQuerySchemas: OptionSchemas<DurableQuery> = {
  ...durableSelectorSchemas,
  allowStale: optional.boolean,
};
const durableReleaseSchemas: OptionSchemas<DurableRelease> = {
  ...durableSelectorSchemas,
  ifRevision: optional.number,
};

const badPoolListRefusal = refuse('bad-option', 'Name at least one pool, and each only once.');
const noValuesRefusal = refuse(
  'bad-option',
  'Only a durable=only pool stores values. Use such a pool, or omit `value`.',
);
const noRevisionsRefusal = refuse(
  'bad-option',
  'Only names in durable=only pools have revisions. Select only such pools, or omit `ifRevision`.',
);

/** Extends `local`, the methods for ordinary pools, to `durable=only` pools. */
export function withDurableOnlyPools(
  { parts }: MethodContext,
  local: DurableMethods,
): DurableMethods & DurableUpdateMethods {
  return {
    allocateDurable: (request) => allocate(parts, local, request),
    updateDurable: (update) => updateDurableOnly(parts, update),
    releaseDurable: (selector) => release(parts, local, selector),
    findDurable: (query = {}) => find(parts, local, query),
    async listDurable() {
      const found = await find(parts, local, { allowStale: true });
      if (!found.ok) return found;
      const { allocations, stale } = found.value;
      // Refuse a stale result in which no allocation is marked `stale`. This method returns a plain array, so the
      // caller could not tell that the result is stale.
      if (stale && !allocations.some((each) => each.stale))
        return refuse(
          'not-ready',
          'This host reaches no quorum, and knows no names of `durable=only` pools. "hedgerow status" shows why.',
        );
      return ok(allocations);
    },
  };
}

async function allocate(
  parts: Dependencies,
  local: DurableMethods,
  request: DurableRequest,
): DurableOutcome {
  const optionsCheck = checkStrictOptions(request, durableRequestSchemas);
  if (!optionsCheck.ok) return optionsCheck;
  const parsedChains = readPoolsWithFallbacks(request);
  if (!parsedChains.ok) return parsedChains;
  const chains = parsedChains.value;
  const pools = findPools(parts, [...new Set(chains.flat())]);
  if (!pools.ok) return pools;
  if (!pools.value.some((pool) => pool.durable))
    return request.value === undefined ? local.allocateDurable(request) : noValuesRefusal;
  const containerPool = pools.value.find((pool) => !pool.durable);
  if (containerPool !== undefined)
    return refuse(
      'bad-option',
      `Pool ${containerPool.name} keeps its names per host, so it cannot share a request with a durable=only pool. Make one request for each kind.`,
    );
  if (pools.value.length < chains.flat().length) return badPoolListRefusal;
  const { name, waitMs = 0, adopt, requested = [] } = request;
  if (adopt && requested.length === 0)
    return refuse('bad-option', '`adopt` needs the address that the device uses.');
  if (waitMs < 0) return refuse('bad-option', `\`waitMs\` must be 0 or more, not ${waitMs}.`);
  const checked = checkHolderName(name);
  if (!checked.ok) return checked;
  const poolsOf = (chain: readonly string[]): readonly Pool[] =>
    pools.value.filter((pool) => chain.includes(pool.name));
  return allocateDurableOnly(parts, request, chains.map(poolsOf));
}

async function release(
  parts: Dependencies,
  local: DurableMethods,
  request: DurableRelease,
): DurableOutcome {
  const optionsCheck = checkStrictOptions(request, durableReleaseSchemas);
  if (!optionsCheck.ok) return optionsCheck;
  const { ifRevision, ...selector } = request;
  const split = splitByPoolKind(parts, selector);
  if (!split.ok) return split;
  const { shared, own } = split.value;
  if (selector.name === undefined && selector.address === undefined)
    return refuse('bad-option', 'Specify the name or the address to release.');
  if (ifRevision !== undefined) {
    const selectsContainerPool = selector.pools !== undefined && own.pools.length > 0;
    if (selectsContainerPool || shared.pools.length === 0) return noRevisionsRefusal;
    return releaseAtRevision(parts, shared, ifRevision);
  }
  const durableOnlyResult =
    shared.pools.length > 0 ? await releaseDurableOnly(parts, shared) : ok([]);
  if (!durableOnlyResult.ok || own.pools.length === 0) return durableOnlyResult;
  const localResult = await local.releaseDurable(own);
  if (localResult.ok) return ok([...durableOnlyResult.value, ...localResult.value]);
  if (durableOnlyResult.value.length === 0) return localResult;
  return refuse(
    'unconfirmed',
    'Only the release in the durable=only pools is confirmed. Repeat the request; "hedgerow status" shows what this host waits for.',
  );
}

async function find(
  parts: Dependencies,
  local: DurableMethods,
  query: DurableQuery,
): Promise<Result<DurableList>> {
  const optionsCheck = checkStrictOptions(query, durableQuerySchemas);
  const split = optionsCheck.ok ? splitByPoolKind(parts, query) : optionsCheck;
  if (!split.ok) return split;
  const { shared, own } = split.value;
  if (own.pools.length === 0) return findDurableOnly(parts, shared);
  const [first, second] = await Promise.all([
    findDurableOnly(parts, shared),
    local.findDurable(own),
  ]);
  if (!first.ok) return first;
  if (!second.ok) return second;
  return ok({
    ...first.value,
    allocations: first.value.allocations.concat(second.value.allocations),
  });
}

/** Validates a query, and divides it into one for the `durable=only` pools and one for the others. */
function splitByPoolKind(
  parts: Dependencies,
  query: DurableQuery,
): Result<Record<'shared' | 'own', DurableOnlyQuery>> {
  const name = query.name === undefined ? undefined : checkHolderName(query.name);
  if (name?.ok === false) return name;
  const parsed = query.address === undefined ? undefined : parseAddress(query.address);
  if (parsed?.ok === false) return refuse('bad-request', parsed.error.message);
  const pools = query.pools
    ? findPools(parts, query.pools)
    : ok([...durablePools(parts), ...containerPools(parts)]);
  if (!pools.ok) return pools;
  const queryForKind = (durable: Pool['durable']): DurableOnlyQuery => ({
    ...query,
    address: parsed && formatAddress(parsed.value),
    pools: pools.value.filter((pool) => pool.durable === durable).map((pool) => pool.name),
  });
  return ok({ shared: queryForKind('only'), own: queryForKind(undefined) });
}

/** Finds the pools with these names. Codes: `bad-option`, `unknown-pool`. */
export function findPools(parts: Dependencies, names: readonly string[]): Result<readonly Pool[]> {
  if (names.length === 0 || new Set(names).size < names.length) return badPoolListRefusal;
  const all = allPools(parts);
  const pools: Pool[] = [];
  for (const name of names) {
    const pool = all.find((each) => each.name === name);
    if (pool === undefined)
      return refuse(
        'unknown-pool',
        `There is no pool ${nameToLabel(name)}. Available pools: ${all.map((each) => each.name).join(', ')}.`,
      );
    pools.push(pool);
  }
  return ok(pools);
}
