/**
 * The advice for a network that has no address left. The agent knows only the pool, and its advice to add addresses
 * there would not help a network that limits itself.
 */
import { covers, formatPrefix, overlaps, subtract } from '@hedgerow/core/address';
import { addAddressesAdvice, extendPoolAdvice } from '@hedgerow/core/internal/book';
import type { OpenPool } from '@hedgerow/core/internal/claims';
import { excludeFewerAdvice } from '@hedgerow/core/internal/claims';
import { formatSpan, prefixesOf } from '@hedgerow/core/internal/spans';
import type { CniError } from '../contract/errors.ts';
import type { IpamConfig } from '../contract/ipam.ts';
import type { Range } from '../contract/ranges.ts';
import { bridgeBlocks } from './bridgeBlock.ts';
import type { Request } from './request.ts';

/** Replaces the general advice in a `no-space` error with the change that gives this network more addresses. */
export function withNetworkAdvice(
  error: CniError,
  request: Pick<Request, 'port' | 'config'>,
  ipam: IpamConfig,
  pool: OpenPool,
): CniError {
  const poolArgs = { pool: pool.name, hasRanges: pool.ranges !== undefined };
  const poolAdvice = extendPoolAdvice(poolArgs);
  const advice = networkAdvice(request, ipam, pool, poolAdvice);
  const generalAdvice = [
    addAddressesAdvice({ ...poolArgs, isRestricted: true }),
    addAddressesAdvice(poolArgs),
    ...(advice === undefined ? [] : [excludeFewerAdvice]),
  ].find((text) => error.details.includes(text));
  if (generalAdvice === undefined) return error;
  return { ...error, details: error.details.replace(generalAdvice, advice ?? poolAdvice) };
}

/** Undefined if the network can use any address that is added to the pool. */
function networkAdvice(
  request: Pick<Request, 'port' | 'config'>,
  { rangeSets = [], subnets = [] }: IpamConfig,
  pool: OpenPool,
  poolAdvice: string,
): string | undefined {
  if (bridgeBlocks(request, pool).length > 0)
    return "stop this network's containers and delete its bridge, which has the gateway of a range that this host cannot allocate from";
  const ranges = rangeSets.flat().filter(({ subnet }) => overlaps(subnet, pool.prefix));
  const [range] = ranges;
  if (range !== undefined)
    return poolRangeAdvice(ranges, pool) ?? rangeAdvice(range, pool, poolAdvice);
  const links = subnets.map(({ prefix }) => prefix).filter((each) => covers(pool.prefix, each));
  if (links.length === 0) return undefined;
  return subtract(pool.prefix, links).length > 0
    ? `add another part of ${formatPrefix(pool.prefix)} to ipam.subnets`
    : `${poolAdvice}, and list them in ipam.subnets`;
}

/** Advises to add the network's bounds to the pool's ranges, if those lack a part of them. */
function poolRangeAdvice(ranges: readonly Range[], pool: OpenPool): string | undefined {
  if (pool.ranges === undefined) return undefined;
  const listed = pool.ranges.flatMap(prefixesOf);
  const { bounds } =
    ranges.find(
      (each) => each.bounds && each.allowed.some((part) => subtract(part, listed).length > 0),
    ) ?? {};
  if (bounds === undefined) return undefined;
  return `add this network's range to the pool with \`hedgerow pool set ${pool.name} range+=${formatSpan(bounds)}\``;
}

function rangeAdvice(
  { field, subnet, bounds, boundKeys }: Range,
  pool: OpenPool,
  poolAdvice: string,
): string | undefined {
  if (bounds !== undefined) {
    const widen = `widen ${boundKeys} of ${field} within its subnet`;
    return pool.ranges === undefined ? widen : `${widen}, and ${poolAdvice}`;
  }
  if (subnet.length > pool.prefix.length)
    return `set ${field}.subnet to ${formatPrefix(pool.prefix)}, to which the pool has grown`;
  if (pool.ranges !== undefined) return undefined;
  return `${poolAdvice}, and then set ${field}.subnet to that CIDR on every host`;
}
