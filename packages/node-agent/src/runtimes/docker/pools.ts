/** `RequestPool` and `ReleasePool`: a network names the pool that it wants by `--subnet`. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { covers, formatPrefix, type Prefix, parsePrefix, prefixOf } from '@hedgerow/core/address';
import { outsideZoneText, zoneAdvice } from '@hedgerow/core/internal/claims';
import {
  formatSpan,
  parseSpan,
  spanOf,
  spansOverlap,
  splitList,
} from '@hedgerow/core/internal/spans';
import type { Allocator, OpenPoolInfo } from '../../containers/allocator/index.ts';
import { checkNewRangeNetwork, type ReadRouteTable, rangeGateway } from './hostRange.ts';
import { formatPoolId, newNetworkId, parsePoolId } from './poolId.ts';
import { objectField, parseMaskedPrefix, type RequestBody, stringField } from './requestBody.ts';
import type { Reservations } from './reservations.ts';

/** Docker's name for a gateway, in requests and in answers. */
export const gatewayLabel = 'com.docker.network.gateway';

/**
 * Finds the pool for a new network. Requires `--subnet`: otherwise Docker would discard each answer that overlaps one
 * of its bridges, and retry forever.
 */
export function requestPool(
  {
    allocator,
    readRouteTable,
  }: { readonly allocator: Allocator; readonly readRouteTable: ReadRouteTable },
  body: RequestBody,
): Result<object> {
  const pools = allocator.pools();
  if (!pools.ok) return pools;
  const text = stringField(body, 'Pool');
  if (text === '')
    return refuse('no-subnet', `Specify the pool: ${subnetChoicesText(pools.value)}`);
  const subnet = parseMaskedPrefix(text);
  if (!subnet.ok) return subnet;
  const wanted = formatPrefix(subnet.value);
  // Also match the prefixes that a pool had before it grew, because Compose files and Swarm still name them.
  const pool = pools.value.find(({ prefix, grownFrom = [], subnet: kind }) =>
    kind === 'block'
      ? covers(prefixOf(prefix), subnet.value)
      : [prefix, ...grownFrom].includes(wanted),
  );
  if (pool === undefined) return refuse('no-pool', noPoolMessage(pools.value, subnet.value));
  if (pool.outsideZone !== undefined)
    return refuse('outside', `Cannot use ${wanted}: ${outsideZoneText([pool])}; ${zoneAdvice}`);
  if (pool.ranges !== undefined) {
    const rangeCheck = checkNewRangeNetwork(pool, subnet.value, readRouteTable);
    if (!rangeCheck.ok) return rangeCheck;
  } else if (pool.subnet === 'block') return refuse('blocks', singleAddressMessage(pool));
  const range = parseIpRange(pool, subnet.value, stringField(body, 'SubPool'));
  if (!range.ok) return range;
  const exclude = parseExclusions(objectField(body, 'Options'), subnet.value, pools.value);
  if (!exclude.ok) return exclude;
  const network = newNetworkId();
  const id = {
    pool: pool.name,
    prefix: subnet.value,
    network,
    ...range.value,
    exclude: exclude.value,
  };
  // Include the pool's gateway, because from Docker 29 on a macvlan network does not request one separately. Without
  // this field or `--gateway`, such a network would have no gateway.
  const gateway = pool.ranges ? rangeGateway(subnet.value) : pool.gateway;
  const Data = gateway ? { [gatewayLabel]: `${gateway}/${subnet.value.length}` } : {};
  return ok({ PoolID: formatPoolId(id), Pool: wanted, Data });
}

/** Removes the network's reserved addresses. Docker releases its containers' addresses one by one. */
export function releasePool(
  { reservations }: { readonly reservations: Reservations },
  body: RequestBody,
): Result<object> {
  const id = parsePoolId(stringField(body, 'PoolID'));
  if (id === undefined) return ok({});
  const removed = reservations.remove(
    reservations.entries().filter((entry) => entry.endsWith(` ${id.network}`)),
  );
  return removed.ok ? ok({}) : removed;
}

function subnetChoicesText(pools: readonly OpenPoolInfo[]): string {
  const subnetChoices = pools
    .filter(({ outsideZone }) => outsideZone === undefined)
    .flatMap(({ name, prefix, subnet, ranges = [] }) =>
      (subnet === 'block' ? ranges : [prefix]).map((each) => `--subnet ${each} for ${name}`),
    );
  if (subnetChoices.length === 0 && pools.length > 0) return outsideZoneText(pools);
  return subnetChoices.join(', ') || 'the cluster has none yet, see `hedgerow pool ls`';
}

function noPoolMessage(pools: readonly OpenPoolInfo[], subnet: Prefix): string {
  const text = formatPrefix(subnet);
  const enclosingPool = pools.find(({ prefix }) => {
    const outer = parsePrefix(prefix);
    return outer.ok && covers(outer.value, subnet);
  });
  if (enclosingPool === undefined) {
    return `No pool has the prefix ${text}. Specify one of: ${subnetChoicesText(pools)}`;
  }
  const suggestedFlags = `--subnet ${enclosingPool.prefix} --ip-range ${text}`;
  return `${text} is only part of pool ${enclosingPool.name}, and containers see the whole pool as their subnet: write ${suggestedFlags}`;
}

function singleAddressMessage({ name }: OpenPoolInfo): string {
  return (
    `Pool ${name} has a subnet for each address, but a Docker network has one subnet for all its ` +
    'containers. Use a pool that was created with subnet=pool'
  );
}

function parseIpRange(
  { name, ranges }: OpenPoolInfo,
  subnet: Prefix,
  text: string,
): Result<{ readonly range?: Prefix }> {
  if (text === '') return ok({});
  const range = parseMaskedPrefix(text);
  if (!range.ok) return range;
  // Ignore a range that covers the whole subnet, as Docker's own allocator does.
  if (covers(range.value, subnet)) return ok({});
  if (covers(subnet, range.value)) return ok({ range: range.value });
  const where = `${ranges ? "this host's range of " : ''}pool ${name}, which is ${formatPrefix(subnet)}`;
  return refuse('outside', `--ip-range ${text} is outside ${where}`);
}

/**
 * Returns the ranges of `--ipam-opt exclude=LIST` that overlap `subnet`, which the Docker network must not allocate.
 * Docker passes the same options for each subnet of a network, so items of other pools are skipped.
 */
function parseExclusions(
  options: RequestBody,
  subnet: Prefix,
  pools: readonly OpenPoolInfo[],
): Result<readonly string[]> {
  const keys = Object.keys(options).filter((key) => /^exclu(de[sd]?|sions?)$/i.test(key));
  const excluded: string[] = [];
  for (const item of keys.flatMap((key) => splitList(stringField(options, key).trim()))) {
    const span = parseSpan(item);
    if (!span.ok) return refuse('bad-exclude', `--ipam-opt exclude: ${span.error.message}`);
    const overlapsRange = (prefix: Prefix): boolean => spansOverlap(span.value, spanOf(prefix));
    if (overlapsRange(subnet)) excluded.push(formatSpan(span.value));
    else if (!pools.some(({ prefix }) => overlapsRange(prefixOf(prefix))))
      return refuse('outside', `--ipam-opt exclude: ${item} is in no pool; correct or remove it`);
  }
  return ok(excluded);
}
