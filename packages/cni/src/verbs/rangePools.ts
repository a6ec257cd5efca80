/**
 * Turns host-local's ranges into pools, fallbacks, exclusions and gateways.
 *
 * Guarantee: a network allocates only inside its ranges, also after their pools have grown.
 */

import { ok } from '@hedgerow/core';
import { formatAddress, formatPrefix, subtract } from '@hedgerow/core/address';
import { gatewayOf } from '@hedgerow/core/internal/book';
import {
  type OpenPool,
  openPoolNames,
  readPool,
  startAgentAdvice,
} from '@hedgerow/core/internal/claims';
import { type CniResult, cniError } from '../contract/errors.ts';
import type { IpamConfig } from '../contract/ipam.ts';
import type { Range } from '../contract/ranges.ts';
import type { SubnetLink } from '../contract/subnets.ts';
import { newPoolAdvice, overlappingPoolAdvice } from './missingPoolAdvice.ts';
import type { OpenedRunDir } from './openRunDir.ts';
import { readPools } from './pools.ts';
import type { Request } from './request.ts';
import { moveGatewayCommand, routerOf } from './router.ts';

/** A range with its pool, and the index of its set. */
interface PoolRange extends Range {
  readonly pool: OpenPool;
  readonly set: number;
}

/**
 * Returns the configuration with the pools that its ranges select. One without ranges stays as it is. `startupCode`
 * is the error code to use if the agent may still write a missing pool's file.
 */
export function withRangePools(
  request: Pick<Request, 'port' | 'config'>,
  runDir: Pick<OpenedRunDir, 'place' | 'agent'>,
  ipam: IpamConfig,
  startupCode: 'tryAgain' | 'notAvailable' = 'tryAgain',
): CniResult<IpamConfig> {
  if (ipam.rangeSets === undefined) return ok(ipam);
  const { port } = request;
  const { place } = runDir;
  const names = openPoolNames(port.files, place);
  const pools = names.flatMap((name) => readPool(port.files, place, name) ?? []);
  const selected: PoolRange[] = [];
  for (const [set, ranges] of ipam.rangeSets.entries()) {
    for (const range of ranges) {
      const pool = pools.find((each) => rangeSelectsPool(range, each));
      if (pool === undefined) return missingPoolError(request, runDir, ipam, range, startupCode);
      const checkedRange = checkRange({ ...range, pool, set }, selected);
      if (!checkedRange.ok) return checkedRange;
      selected.push(checkedRange.value);
    }
  }
  return ok(ipamConfigForRanges(selected, ipam));
}

function rangeSelectsPool({ subnet }: Range, { prefix, grownFrom = [] }: OpenPool): boolean {
  return [formatPrefix(prefix), ...grownFrom].includes(formatPrefix(subnet));
}

/** The error for a range without a pool. It blames the network only if the run directory has all pools. */
function missingPoolError(
  { port, config }: Pick<Request, 'port' | 'config'>,
  { place, agent }: Pick<OpenedRunDir, 'place' | 'agent'>,
  ipam: IpamConfig,
  range: Range,
  startupCode: 'tryAgain' | 'notAvailable',
): CniResult<never> {
  if (agent?.wasReady !== true) {
    const why = agent?.reasons.join('; ') || startAgentAdvice;
    return cniError(startupCode, 'the agent has not been ready since it started', why);
  }
  const { field, subnet } = range;
  const agentPoolNames = Object.keys(agent.pools).filter(
    (name) => !agent.pools[name]?.isDurableOnly,
  );
  const names = [...new Set([...openPoolNames(port.files, place), ...agentPoolNames])];
  const pools = readPools(port, place, { pools: names, setting: field }, agent, startupCode);
  if (!pools.ok) return pools;
  const advice =
    overlappingPoolAdvice(config, range, pools.value) ??
    newPoolAdvice(config, ipam, range, [...names, ...Object.keys(agent.pools)]);
  const msg = `${field}.subnet ${formatPrefix(subnet)} is not the prefix of a pool`;
  return cniError('config', msg, advice);
}

/** Refuses a gateway other than the pool's. The agent would treat a bridge with it as a LAN, and write no routes. */
function checkGateway({ field, pool, gateway }: PoolRange): CniResult<undefined> {
  if (gateway === undefined) return ok(undefined);
  if (pool.subnet === 'block') {
    const msg = `${field}.gateway cannot apply to pool ${pool.name}, whose blocks each have their own gateway`;
    return cniError('config', msg, 'remove it');
  }
  if (routerOf(pool)?.value === gateway.value) return ok(undefined);
  const text = formatAddress(gateway);
  const msg = `${field}.gateway ${text} is not the gateway of pool ${pool.name}`;
  const advice = `if it is the router of every network in that pool, run \`${moveGatewayCommand(pool, text)}\`; otherwise remove it`;
  return cniError('config', msg, advice);
}

/** Refuses a range that its pool cannot serve, alone or together with the earlier ranges. */
function checkRange(range: PoolRange, earlier: readonly PoolRange[]): CniResult<PoolRange> {
  const { field, pool, gateway, subnet } = range;
  const gatewayCheck = checkGateway(range);
  if (!gatewayCheck.ok) return gatewayCheck;
  const other = earlier.find((each) => each.pool === pool);
  if (other === undefined) return ok(range);
  const conflictText = `${other.field} and ${field} select pool ${pool.name}`;
  if (other.set !== range.set) {
    const msg = `${conflictText}, but a container gets only one address of a pool`;
    return cniError('config', msg, 'put both ranges into one list');
  }
  if (other.gateway?.value === gateway?.value && other.subnet.length === subnet.length)
    return ok(range);
  return cniError('config', `${conflictText}, but differ in subnet or gateway`, 'make them equal');
}

function ipamConfigForRanges(selected: readonly PoolRange[], ipam: IpamConfig): IpamConfig {
  const onePerPool = [...new Map(selected.map((range) => [range.pool, range])).values()];
  // The first pool of each set has the others as its fallbacks.
  const fallbacks = new Map<string, readonly string[]>();
  for (const range of onePerPool) {
    const [first, ...others] = onePerPool.filter(({ set }) => set === range.set);
    if (range === first)
      fallbacks.set(
        range.pool.name,
        others.map(({ pool }) => pool.name),
      );
  }
  const prefixesOutsideRanges = onePerPool.flatMap(({ pool }) => {
    const allowed = selected.flatMap((range) => (range.pool === pool ? range.allowed : []));
    return subtract(pool.prefix, allowed);
  });
  return {
    ...ipam,
    pools: [...fallbacks.keys()],
    fallbackPools: onePerPool.length > fallbacks.size ? fallbacks : undefined,
    subnets: onePerPool.flatMap((range) => subnetLinkOf(range, ipam) ?? []),
    excluded: [...ipam.excluded, ...prefixesOutsideRanges],
  };
}

/** The prefix length and gateway of a range's containers, or undefined if those of the pool apply. */
function subnetLinkOf(
  { pool, subnet, gateway }: PoolRange,
  ipam: IpamConfig,
): SubnetLink | undefined {
  const hasGrown = subnet.length !== pool.prefix.length;
  if (pool.subnet === 'block' || (gateway === undefined && !hasGrown)) return undefined;
  const router = gateway ?? ipam.gateway ?? pool.gateway ?? gatewayOf(pool);
  return { address: subnet, prefix: subnet, gateway: router === 'none' ? undefined : router };
}
