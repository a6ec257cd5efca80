/** Keeps the host's own LAN from becoming a range. Its peer would allocate the addresses of hosts, and others would route them away. */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  contains,
  covers,
  enclosingPrefix,
  formatPrefix,
  type Prefix,
  prefixOf,
  subtract,
} from '@hedgerow/core/address';
import { bookPool, withheldSpans } from '@hedgerow/core/internal/book';
import { type Pool, parseProperties, withProperties } from '@hedgerow/core/internal/pool';
import { prefixesOf } from '@hedgerow/core/internal/spans';
import { lanAddresses } from '../../host/machine/interfaces.ts';
import { hostPrefix, validAddresses } from '../../support/addresses.ts';
import { changeableSettings } from '../poolSpecs.ts';

/** Addresses of this host's LAN that a peer could get without asking for them. */
interface Exposure {
  readonly cidr: string;
  readonly device: string;
}

/** Checks the option `pools` before a cluster is founded with it. Code: `bad-pool`. */
export function checkFoundingAvoidsLan(pools: readonly Pool[]): Result<void> {
  return checkPools(pools, (_, cidr) => `Append ",exclude=${cidr}" to it in \`pools\`.`);
}

/** Checks the pools of the cluster that a new peer has joined. Code: `bad-pool`. */
export function checkClusterAvoidsLan(pools: readonly Pool[]): Result<void> {
  return checkPools(
    pools,
    ({ name, prefix }, cidr) =>
      `Call setPool('${name}=${prefix},exclude+=${cidr}') on a running peer, and open this one again.`,
  );
}

/** Refuses a `setPool` that would expose more of the LAN than the pool does now. `defined` is the parsed `spec`. Code: `bad-pool`. */
export function checkChangeAvoidsLan(
  current: Pool | undefined,
  defined: Pool,
  spec: string,
): Result<void> {
  const adviseExclusion = (cidr: string): string => `Append ",exclude+=${cidr}" to its definition.`;
  if (current === undefined) return checkPools([defined], (_, cidr) => adviseExclusion(cidr));
  const properties = parseProperties(current, changeableSettings(spec));
  // `setPool` refuses such settings itself.
  if (!properties.ok) return ok(undefined);
  const isGrowth = !covers(prefixOf(current.prefix), prefixOf(defined.prefix));
  const prefix = isGrowth ? defined.prefix : current.prefix;
  const changed = withProperties({ ...current, prefix }, properties.value);
  const earlier = exposuresOf(current).map(({ cidr }) => cidr);
  const exposure = exposuresOf(changed).find(({ cidr }) => !earlier.includes(cidr));
  if (exposure === undefined) return ok(undefined);
  const advice = isGrowth
    ? 'Add a pool with another name instead of widening this one.'
    : adviseExclusion(exposure.cidr);
  return refuseExposure(changed, exposure, advice);
}

function checkPools(
  pools: readonly Pool[],
  advise: (pool: Pool, cidr: string) => string,
): Result<void> {
  for (const pool of pools) {
    const [exposure] = exposuresOf(pool);
    if (exposure !== undefined) return refuseExposure(pool, exposure, advise(pool, exposure.cidr));
  }
  return ok(undefined);
}

/** If a pool is only part of a LAN, its operator may have set that part aside, so only the host's own address counts. */
function exposuresOf(pool: Pool): readonly Exposure[] {
  const poolPrefix = prefixOf(pool.prefix);
  const withheld = withheldBlocks(pool);
  return lanAddresses().flatMap(({ device, address: text, length }) => {
    const [address] = validAddresses([text]);
    if (address === undefined || !contains(poolPrefix, address)) return [];
    const area =
      length >= poolPrefix.length ? enclosingPrefix(address, length) : hostPrefix(address);
    return subtract(area, withheld).length === 0 ? [] : { cidr: formatPrefix(area), device };
  });
}

/** The blocks that become ranges never, or only on request. */
function withheldBlocks(pool: Pool): readonly Prefix[] {
  const layout = bookPool(pool);
  return [...(layout.excluded ?? []), ...withheldSpans(layout).flatMap(prefixesOf)].map((each) =>
    enclosingPrefix(each, Math.min(each.length, pool.blockLength)),
  );
}

function refuseExposure({ name, prefix }: Pool, exposure: Exposure, advice: string): Result<never> {
  const step = exposure.cidr === prefix ? 'Use a pool with other addresses.' : advice;
  return refuse(
    'bad-pool',
    `Pool ${name} (${prefix}) contains ${exposure.cidr}, which is on this host's ${exposure.device}, so a peer could get those addresses as its range. ${step}`,
  );
}
