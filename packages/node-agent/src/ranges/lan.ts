/** Keeps the host's own LAN from becoming a range. Its peer would allocate the addresses of hosts, and others would route them away. */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  covers,
  enclosingPrefix,
  formatPrefix,
  type Prefix,
  prefixOf,
  subtract,
} from '@hedgerow/core/address';
import { bookPool, withheldSpans } from '@hedgerow/core/internal/book';
import type { Pool } from '@hedgerow/core/internal/pool';
import { prefixesOf } from '@hedgerow/core/internal/spans';
import type { PoolStep } from '../member/addresses/poolStep.ts';
import { checkCanListInterfaces } from '../member/machine/host.ts';
import { lanAddresses, routersOf } from '../member/machine/interfaces.ts';
import { hostPrefix, validAddresses } from '../support/addresses.ts';

/** Addresses of this host's LAN that a peer could get without asking for them. */
interface Exposure {
  readonly area: Prefix;
  readonly device: string;
}

/** Checks the option `pools` before a cluster is founded with it. Codes: `bad-pool`, `interfaces`. */
export function checkFoundingAvoidsLan(pools: readonly Pool[]): Result<void> {
  const interfaces = checkCanListInterfaces();
  if (!interfaces.ok) return interfaces;
  return checkPools(
    pools,
    (_, exposures) => `Append "${exclusions('exclude=', exposures)}" to it in \`pools\`.`,
  );
}

/** Checks the pools of the cluster that a new peer has joined. Code: `bad-pool`. */
export function checkClusterAvoidsLan(pools: readonly Pool[]): Result<void> {
  return checkPools(
    pools,
    ({ name, prefix }, exposures) =>
      `Call setPool('${name}=${prefix}${exclusions('exclude+=', exposures)}') on a running peer, and open this one again.`,
  );
}

/** Describes what a step would expose of the LAN, beyond what the pool does now. */
export function lanProblem({ before, after }: PoolStep): string | undefined {
  if (after.durable) return undefined;
  const earlier = before === undefined ? [] : exposuresOf(before).map(cidrOf);
  const exposures = exposuresOf(after).filter((each) => !earlier.includes(cidrOf(each)));
  if (exposures.length === 0) return undefined;
  const advice =
    before === undefined || before.prefix === after.prefix
      ? `Append "${exclusions('exclude+=', exposures)}" to its definition.`
      : 'Add a pool with another name instead of widening this one.';
  return exposuresText(after, exposures, advice);
}

function checkPools(
  pools: readonly Pool[],
  advise: (pool: Pool, exposures: readonly Exposure[]) => string,
): Result<void> {
  for (const pool of pools) {
    const exposures = exposuresOf(pool);
    if (exposures.length > 0)
      return refuse('bad-pool', exposuresText(pool, exposures, advise(pool, exposures)));
  }
  return ok(undefined);
}

function cidrOf({ area }: Exposure): string {
  return formatPrefix(area);
}

function exclusions(key: 'exclude=' | 'exclude+=', exposures: readonly Exposure[]): string {
  return exposures.map((each) => `,${key}${cidrOf(each)}`).join('');
}

/** If a pool is only part of a LAN, its operator may have set that part aside, so only the host and its routers count. */
function exposuresOf(pool: Pool): readonly Exposure[] {
  const poolPrefix = prefixOf(pool.prefix);
  const withheld = withheldBlocks(pool);
  const exposures: Exposure[] = [];
  for (const { device, address, length } of lanAddresses()) {
    const ownAreas = validAddresses([address]).map((own) =>
      length >= poolPrefix.length ? enclosingPrefix(own, length) : hostPrefix(own),
    );
    for (const area of [...ownAreas, ...routersOf(device).map(hostPrefix)]) {
      const isExposed = covers(poolPrefix, area) && subtract(area, withheld).length > 0;
      const isListed = exposures.some((each) => covers(each.area, area));
      if (isExposed && !isListed) exposures.push({ area, device });
    }
  }
  return exposures;
}

/** The blocks that become ranges never, or only on request. */
function withheldBlocks(pool: Pool): readonly Prefix[] {
  const layout = bookPool(pool);
  return blocksAround(pool, [
    ...(layout.excluded ?? []),
    ...withheldSpans(layout).flatMap(prefixesOf),
  ]);
}

function blocksAround({ blockLength }: Pool, areas: readonly Prefix[]): readonly Prefix[] {
  return areas.map((each) => enclosingPrefix(each, Math.min(each.length, blockLength)));
}

function exposuresText(pool: Pool, exposures: readonly Exposure[], advice: string): string {
  const { name, prefix } = pool;
  const lostBlocks = blocksAround(
    pool,
    exposures.map(({ area }) => area),
  );
  const hasOtherBlocks = subtract(prefixOf(prefix), lostBlocks).length > 0;
  const step = hasOtherBlocks ? advice : 'Use a pool with other addresses.';
  const devices = [...new Set(exposures.map(({ device }) => device))];
  return `Pool ${name} (${prefix}) contains ${exposures.map(cidrOf).join(' and ')}, in use on this host's ${devices.join(' and ')} by the host, its routers or its LAN. A peer could get those addresses as its range. ${step}`;
}
