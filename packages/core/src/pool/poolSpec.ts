/** Pools, and changes to them, as people write them on a command line. */
import {
  covers,
  enclosingPrefix,
  formatPrefix,
  type Prefix,
  parsePrefix,
  prefixOf,
  quote,
} from '../address/index.ts';
import { ok, type Result, refuse } from '../result.ts';
import { parseSpan, prefixesOf } from '../spans/spans.ts';
import { wrongTypeMessage } from '../wrongType.ts';
import { autoBlockLength, largeBlockLength } from './blockSize.ts';
import { checkPool, type PoolRefusal, refuseBadPool } from './pool.ts';
import {
  containersOnlyMessage,
  propertyConflictProblem,
  propertyProblem,
  withProperties,
} from './properties.ts';
import { parseSettings, poolSettings, splitSettings } from './settings.ts';
import { poolProperties } from './table.ts';
import type { Pool, Properties } from './types.ts';

/**
 * Parses `NAME=CIDR`, followed by comma-separated settings, as in `lan=192.0.2.0/24,gateway=192.0.2.254`. The settings
 * are `block=LEN`, `subnet=pool|block`, `durable=only` and the keys of `poolProperties`; `hedgerow pool add --help` describes them.
 * `lan=192.0.2.200-192.0.2.250/24` is short for the /24 with that `range`. `subnet` defaults to `pool`. `block`
 * defaults to a size that fits the usable addresses: from single addresses for up to 256 of them, to /26 or /122 for a
 * large pool.
 */
export function parsePoolSpec(text: string): Result<Pool, PoolRefusal> {
  return parseWithDefault('pool', text);
}

/** Like `parsePoolSpec`, for the ranges of programs. `subnet` defaults to `block`. */
export function parseRangePool(text: string): Result<Pool, PoolRefusal> {
  return parseWithDefault('block', text);
}

function parseWithDefault(usualSubnet: Pool['subnet'], text: string): Result<Pool, PoolRefusal> {
  const parsed = readSpec(text);
  if (!parsed.ok) return parsed;
  const defaultSubnet = parsed.value.durable ? 'pool' : usualSubnet;
  const { name, prefix, subnet = defaultSubnet, blockLength, ...properties } = parsed.value;
  const withBlockLength = (length: number): Pool => ({
    name,
    prefix,
    blockLength: length,
    subnet,
    ...properties,
  });
  if (blockLength !== undefined && properties.durable)
    return refuseBadPool(name, containersOnlyMessage('block'));
  if (blockLength !== undefined) return checkPool(withBlockLength(blockLength));
  const poolWithLargeBlocks = withBlockLength(largeBlockLength({ prefix }));
  // Validate without `reserve-blocks` first, because its limit depends on the block size, which is not chosen yet.
  const { reserveBlocks: _, ...withoutReserve } = poolWithLargeBlocks;
  const checked = checkPool(withoutReserve);
  if (!checked.ok) return checked;
  const autoSizedPool = checkPool(withBlockLength(autoBlockLength(poolWithLargeBlocks)));
  return autoSizedPool.ok || !checkPool(poolWithLargeBlocks).ok
    ? autoSizedPool
    : ok(poolWithLargeBlocks);
}

/**
 * Parses pools that are created together, or beside `existing` ones. A sticky IPv6 pool without `block=` gets
 * single-address blocks if a sticky IPv4 pool has them, so that both addresses of a dual-stack name follow it from node
 * to node. A `Pool` is taken as it is.
 */
export function parseNewPools(
  specs: readonly (string | Pool)[],
  existing: readonly Pool[] = [],
): Result<readonly Pool[], PoolRefusal> {
  const pools: Pool[] = [];
  for (const spec of specs) {
    const pool = typeof spec === 'string' ? parsePoolSpec(spec) : ok(spec);
    if (!pool.ok) return pool;
    pools.push(pool.value);
  }
  const isIpv6 = ({ prefix }: Pool): boolean => String(prefix).includes(':');
  const isStickySingleIpv4 = (pool: Pool): boolean =>
    !!pool?.stickyMs && pool.blockLength === 32 && !isIpv6(pool);
  if (![...existing, ...pools].some(isStickySingleIpv4)) return ok(pools);
  return ok(
    pools.map((pool, at) => {
      const spec = specs[at];
      if (typeof spec !== 'string' || specifiesBlockLength(spec) || !pool.stickyMs || !isIpv6(pool))
        return pool;
      const singleAddressCheck = checkPool({ ...pool, blockLength: 128 });
      return singleAddressCheck.ok && pool.subnet === 'pool' ? singleAddressCheck.value : pool;
    }),
  );
}

/** True if a pool's definition has `block=LEN`. A definition without it matches an existing pool of any block size. */
export function specifiesBlockLength(text: string): boolean {
  const parsed = readSpec(text);
  return parsed.ok && parsed.value.blockLength !== undefined;
}

type ParsedSpec = Omit<Pool, 'blockLength' | 'subnet'> &
  Partial<Pick<Pool, 'blockLength' | 'subnet'>>;

function readSpec(text: string): Result<ParsedSpec, PoolRefusal> {
  if (typeof text !== 'string')
    return refuse('bad-pool', wrongTypeMessage('pool', 'a string', text));
  const [head = '', ...tail] = text.split(',');
  const [name = '', cidr] = head.split(/=(.*)/s, 2).map((part) => part.trim());
  if (cidr === undefined)
    return refuseBadPool(text, 'write NAME=CIDR, as in default=10.244.0.0/16');
  const isRange = /[.:].*-/.test(cidr);
  const prefix = isRange ? networkOf(cidr) : parsePrefix(cidr);
  if (!prefix.ok) return refuseBadPool(name, prefix.error.message);
  const range = isRange ? [`range=${cidr.replace(/\s*\/.*/, '')}`] : [];
  const settings = parseSettings(splitSettings([...range, ...tail]), poolSettings);
  if (!settings.ok) return refuseBadPool(name, settings.error.message);
  return ok({
    name,
    prefix: formatPrefix(prefix.value),
    ...Object.fromEntries(Object.entries(settings.value).filter(([, value]) => value !== null)),
  });
}

/** The prefix of `FIRST-LAST/LENGTH`. */
function networkOf(text: string): Result<Prefix> {
  const [, range = text, length] = /^([^/]*)\/(\d{1,3})$/.exec(text) ?? [];
  const span = parseSpan(range);
  if (!span.ok) return span;
  const { family, first } = span.value;
  const prefix = enclosingPrefix({ family, value: first }, Number(length ?? 0));
  const isInside = prefixesOf(span.value).every((part) => covers(prefix, part));
  if (length !== undefined && prefix.length === Number(length) && isInside) return ok(prefix);
  return refuse(
    'bad-pool',
    `${quote(text)} does not name a network that contains the range; write it as in 192.0.2.0/24,range=192.0.2.200-192.0.2.250`,
  );
}

/** Settings that cannot be changed, because the nodes' blocks and the containers' subnets depend on them. */
export const fixedKeys: readonly string[] = ['name', 'prefix', 'block', 'subnet', 'durable'];

/**
 * Parses changes to this pool, each written as in `parsePoolSpec`. `exclude=` replaces all exclusions; `exclude+=CIDR`
 * and `exclude-=CIDR` edit the current ones. `KEY=default` unsets a property.
 */
export function parseProperties(
  pool: Pool,
  texts: readonly string[],
): Result<Properties, PoolRefusal> {
  const rawSettings = splitSettings(texts);
  const fixedSetting = rawSettings.find(({ key }) => fixedKeys.includes(key.toLowerCase()));
  if (fixedSetting !== undefined) {
    const advice =
      fixedSetting.key.toLowerCase() === 'prefix'
        ? `to widen it, run "hedgerow pool grow ${pool.name} CIDR"`
        : 'add another pool instead, or remove this one and add it again';
    return refuseBadPool(
      pool.name,
      `${fixedSetting.key} cannot change, because allocated blocks and running containers depend on it; ${advice}`,
    );
  }
  const parsed = parseSettings(rawSettings, poolProperties, pool);
  if (!parsed.ok) return refuseBadPool(pool.name, parsed.error.message);
  const properties = parsed.value as Properties;
  const next = withProperties(pool, properties);
  const problem = propertyProblem(next, prefixOf(pool.prefix)) ?? propertyConflictProblem(next);
  return problem === undefined ? ok(properties) : refuseBadPool(pool.name, problem);
}
