/**
 * Builds the `ipam` section that replaces that of the old allocator. It keeps the network's addresses, prefix lengths,
 * gateways, routes and DNS settings.
 */

import { must, ok, type Result } from '@hedgerow/core';
import {
  type Address,
  contains,
  covers,
  formatAddress,
  formatPrefix,
  lastAddress,
  mergePrefixes,
  overlaps,
  type Prefix,
  parseAddress,
  prefixOf,
  subtract,
} from '@hedgerow/core/address';
import { defaultRunDir } from '@hedgerow/core/internal/claims';
import { namedRangesIn, withNamedRanges } from '@hedgerow/core/internal/pool';
import type { Allocator, OpenPoolInfo } from '../../containers/allocator/index.ts';
import { hostPrefix } from '../../support/addresses.ts';
import type { ClusterState } from './fence.ts';
import { type Fields, isFields, parseGoAddress, stringOrEmpty } from './goJson.ts';
import { isRewritable } from './networkFile.ts';
import type { OldNetwork } from './oldNetwork.ts';
import { checkPoolFit, poolAdvice } from './poolFit.ts';
import { allocatablePrefixes, offsetAddress, type SubnetRange } from './ranges.ts';

/** The rewritten network. */
export interface NewNetwork {
  readonly ipam: Fields;
  /** The full text of the rewritten network file. */
  readonly text: string;
  /** The gateways that new containers get. */
  readonly gateways: readonly string[];
  /** The old subnets that become this host's ranges. */
  readonly hostRanges: readonly string[];
  /** Why the file must not be written. */
  readonly objections: readonly string[];
  /** Notes for the operator on how the new network differs from the old one. They include those of `OldNetwork`. */
  readonly notes: readonly string[];
}

/** A range of the old allocator, with the pool that contains it. */
interface PooledRange extends SubnetRange {
  readonly pool: OpenPoolInfo;
}

/** The `cniVersion` for a file whose own is older than hedgerow-ipam supports. */
const upgradedCniVersion = '0.3.1';

/** The keys that hedgerow-ipam accepts only inside the `ipam` section, and rejects next to it. */
const ipamOnlyKeys = [
  'pools',
  'poolsByNamespace',
  'allowedPools',
  'exclude',
  'staticAddresses',
  'fallbackPools',
];

/** Matches the keys that hedgerow-ipam obeys next to the `ipam` section, where the old allocators ignore them. */
const routingKeyPattern =
  /^((default[-_]?)?(gw|gateway|via|next[-_]?hop|router)[-_]?(ip|addr|address|v?[46])?|routes?)$/i;

/** These CNI plugins are known to ignore the routing settings that hedgerow-ipam reads next to `ipam`. */
const standardPlugins: readonly unknown[] = [
  'bridge',
  'ptp',
  'macvlan',
  'ipvlan',
  'vlan',
  'host-device',
];

/** Builds the network's new file, without writing it. Codes: those of `Allocator.pools`. */
export function buildNewNetwork(
  allocator: Pick<Allocator, 'pools' | 'probe' | 'runDir'>,
  old: OldNetwork,
  cluster: Pick<ClusterState, 'pools' | 'members'>,
): Result<NewNetwork> {
  const openPools = allocator.pools();
  if (!openPools.ok) return openPools;
  const sets = old.sets.map((set) =>
    set.flatMap((range): PooledRange[] => {
      const pool = openPools.value.find((each) => covers(prefixOf(each.prefix), range.subnet));
      return pool === undefined ? [] : [{ ...range, pool }];
    }),
  );
  const widenedRanges = sets.flatMap((set) => (widensToWholePool(old, set) ? set : []));
  const exactRanges = sets.flat().filter((range) => !widenedRanges.includes(range));
  const narrowedRanges = exactRanges.filter((range) => usesPartOfSubnet(range, exactRanges));
  const exclude = mergePrefixes([
    ...unallocatedParts(exactRanges),
    ...widenedRanges.flatMap(reservedAddresses),
  ]);
  const ipam = withoutEmpty({
    type: 'hedgerow-ipam',
    ...ipamPoolFields(sets),
    ...ipamSubnetFields(exactRanges, narrowedRanges, widenedRanges.length > 0),
    routes: old.routes,
    dns: old.dns,
    staticAddresses: old.statics.map(staticAddressEntry),
    exclude: exclude.map(formatPrefix),
    runDir: allocator.runDir === defaultRunDir ? undefined : allocator.runDir,
  });
  const hostRanges = hostRangesOf(old, cluster);
  const poolFitFindings = sets.flatMap((set) => checkPoolFits(old, set, cluster));
  const file = rewriteNetworkFile(old, ipam);
  const objections = [
    ...poolObjections(old, openPools.value, cluster),
    ...poolFitFindings.flatMap((fit) => fit.objections),
    ...rangeSetObjections(sets),
    ...sets.flatMap((set) => fallbackObjections(old, set)),
    ...fileObjections(old),
  ];
  const notes = [
    ...old.notes,
    ...file.notes,
    ...widenedRanges.flatMap((range) => wholePoolNotes(range, hostRanges)),
    ...exactRanges.flatMap((range) => lostAddressNotes(allocator, range, hostRanges)),
    ...poolFitFindings.flatMap((fit) => fit.notes),
  ];
  return ok({
    ipam,
    text: file.text,
    hostRanges,
    gateways: newGateways(exactRanges, widenedRanges),
    objections: [...new Set(objections)],
    notes: [...new Set(notes)],
  });
}

/** The gateways that new containers get. */
function newGateways(
  exact: readonly PooledRange[],
  widened: readonly PooledRange[],
): readonly string[] {
  const gateways = [
    ...exact.map(({ gateway }) => gateway && formatAddress(gateway)),
    ...widened.map(({ pool }) => pool.gateway),
  ];
  return [...new Set(gateways.flatMap((each) => each ?? []))];
}

/** The subnets that host-local had for this host alone, and that are blocks of a pool with `subnet=block`. */
function hostRangesOf(old: OldNetwork, { pools }: Pick<ClusterState, 'pools'>): readonly string[] {
  const subnets = old.source === 'host-local' ? [...new Set(old.subnets.map(formatPrefix))] : [];
  return pools.flatMap((pool) => namedRangesIn(pool, subnets));
}

function staticAddressEntry({
  address: { address, prefix },
  gateway,
}: OldNetwork['statics'][number]): Fields {
  return {
    address: `${formatAddress(address)}/${prefix.length}`,
    ...(gateway && { gateway: formatAddress(gateway) }),
  };
}

/**
 * Checks that the pools can replace a set of ranges, from which each container gets one address. A pool that can serve
 * no container is acceptable if another pool of the set can.
 */
function checkPoolFits(
  old: OldNetwork,
  set: readonly PooledRange[],
  { pools, members }: Pick<ClusterState, 'pools' | 'members'>,
): readonly ReturnType<typeof checkPoolFit>[] {
  const { capabilities, args, runtimeConfig } = old.file.main;
  const mayRequest = /"ips":(true|\[)/.test(JSON.stringify([capabilities, args, runtimeConfig]));
  const nodes = old.source === 'whereabouts' ? members : 1;
  const checkFits = (hasFallback: boolean): readonly ReturnType<typeof checkPoolFit>[] =>
    pools.flatMap((pool) => {
      const own = set.filter((range) => range.pool.name === pool.name);
      if (own.length === 0) return [];
      const space = widensToWholePool(old, set)
        ? [prefixOf(pool.prefix)]
        : own.flatMap(allocatablePrefixes);
      const fit = checkPoolFit(withNamedRanges(pool, hostRangesOf(old, { pools })), {
        space,
        mayRequest,
        hasFallback,
        nodes,
      });
      return space.length === 0 ? [] : widensToWholePool(old, set) ? { ...fit, notes: [] } : fit;
    });
  return checkFits(checkFits(false).some(({ objections }) => objections.length === 0));
}

/**
 * True if the network may use only part of this subnet. Its `exclude` covers only addresses that the pool has today.
 * The new configuration must therefore also name the subnet, or the network would use the space that the pool gains
 * when it grows.
 */
function usesPartOfSubnet({ subnet }: SubnetRange, all: readonly SubnetRange[]): boolean {
  // Ignore an exclusion of only the subnet's last address, because whereabouts always skips it, even in IPv6.
  const last = hostPrefix(lastAddress(subnet));
  const own = all.filter((range) => overlaps(range.subnet, subnet));
  return unallocatedParts(own).some((part) => !covers(last, part));
}

function withoutEmpty(fields: Fields): Fields {
  const isSet = (value: unknown): boolean =>
    value !== undefined && (typeof value !== 'object' || Object.keys(value ?? {}).length > 0);
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => isSet(value)));
}

/**
 * True if the new network uses the whole pool instead of the old subnet. That applies to ptp with host-local's default
 * range and gateway, where the subnet only served to divide the addresses among nodes. Blocks do that now. Other
 * networks keep their subnet, because a link, a bridge or another program's routes depend on it.
 */
function widensToWholePool(
  { source, file, routes }: OldNetwork,
  [range, ...others]: readonly PooledRange[],
): boolean {
  if (
    source !== 'host-local' ||
    file.main['type'] !== 'ptp' ||
    range === undefined ||
    others.length > 0
  )
    return false;
  const { subnet, first, last, gateway, pool } = range;
  const firstUsable = subnet.value + 1n;
  const isDefaultRange =
    first.value === firstUsable &&
    gateway?.value === firstUsable &&
    last.value >= lastAddress(subnet).value - 1n;
  const hasGateway = pool.gateway !== undefined || pool.subnet === 'block';
  return (
    isDefaultRange &&
    hasGateway &&
    formatPrefix(subnet) !== pool.prefix &&
    !routes.some((route) => 'gw' in route)
  );
}

function wholePoolNotes(
  { subnet, pool }: PooledRange,
  hostRanges: readonly string[],
): readonly string[] {
  if (hostRanges.includes(formatPrefix(subnet))) return [];
  return [
    `new containers get addresses and the gateway of the whole pool ${pool.name} (${pool.prefix}), not only of ${formatPrefix(subnet)}: routes between hosts must follow Hedgerow's blocks`,
  ];
}

/**
 * Builds `ipam.pools` and `ipam.fallbackPools`. Each group of ranges in `sets` supplies one address: its first pool
 * goes into `pools`, and its other pools become the fallbacks.
 */
function ipamPoolFields(sets: readonly (readonly PooledRange[])[]): Fields {
  const names = sets.map((set) => [...new Set(set.map(({ pool }) => pool.name))]);
  const fallbackEntries = names
    .filter((each) => each.length > 1)
    .map(([first, ...rest]) => [first, rest]);
  return {
    pools: names.flatMap(([first]) => first ?? []),
    fallbackPools: Object.fromEntries(fallbackEntries),
  };
}

/**
 * Returns the fewest keys of `ipam` that give each range its prefix length and gateway: no key, `gateway`, or
 * `subnets`.
 */
function ipamSubnetFields(
  ranges: readonly PooledRange[],
  narrowedRanges: readonly PooledRange[],
  hasWidened: boolean,
): Fields {
  const gatewayOf = ({ gateway }: SubnetRange): string | undefined =>
    gateway && formatAddress(gateway);
  const matchesPool = (range: PooledRange): boolean =>
    range.pool.subnet === 'pool' &&
    range.pool.prefix === formatPrefix(range.subnet) &&
    !narrowedRanges.includes(range);
  const differingRanges = ranges.filter(
    (range) => !matchesPool(range) || gatewayOf(range) !== range.pool.gateway,
  );
  const [first] = differingRanges;
  if (first === undefined) return {};
  const gateway = gatewayOf(first);
  if (!hasWidened && ranges.every((range) => matchesPool(range) && gatewayOf(range) === gateway))
    return { gateway: gateway ?? 'none' };
  const bySubnet = new Map(
    differingRanges.map((range) => [formatPrefix(range.subnet), gatewayOf(range)]),
  );
  return { subnets: [...bySubnet].map(([subnet, gateway]) => withoutEmpty({ subnet, gateway })) };
}

/** Returns the reserved addresses of a subnet, which hedgerow-ipam never allocates. */
function reservedAddresses({ subnet, gateway }: SubnetRange): readonly Prefix[] {
  const broadcast = subnet.family === 4 ? lastAddress(subnet) : undefined;
  return [subnet, broadcast, gateway].flatMap((each) => (each ? [hostPrefix(each)] : []));
}

/** The parts of the subnets that no range allocates. */
function unallocatedParts(ranges: readonly SubnetRange[]): readonly Prefix[] {
  const space = ranges.flatMap(allocatablePrefixes);
  const reserved = ranges.flatMap(reservedAddresses);
  return ranges
    .flatMap(({ subnet }) => subtract(subnet, space))
    .filter((part) => subtract(part, reserved).length > 0);
}

/** Addresses that the old allocator could allocate and Hedgerow reserves. */
function lostAddressNotes(
  allocator: Pick<Allocator, 'probe'>,
  range: PooledRange,
  hostRanges: readonly string[],
): readonly string[] {
  const isHostRange = hostRanges.includes(formatPrefix(range.subnet));
  const space = allocatablePrefixes(range);
  const isInSpace = (address: Address): boolean => space.some((part) => contains(part, address));
  const own = reservedAddresses(range).filter(isInSpace).map(formatAddress);
  const poolPrefix = prefixOf(range.pool.prefix);
  const edgeAddresses = [
    offsetAddress(poolPrefix, 1n),
    offsetAddress(lastAddress(poolPrefix), -1n),
  ];
  const router = range.pool.gateway === undefined ? [] : [must(parseAddress(range.pool.gateway))];
  const poolReserved = [...edgeAddresses, ...router]
    .filter(isInSpace)
    .map(formatAddress)
    .filter((each) => !own.includes(each));
  return [
    ...own.map(
      (each) => `${each} is no longer allocated: it is the gateway, network or broadcast address`,
    ),
    ...poolReserved.flatMap((each) => {
      const probed = allocator.probe(each);
      return probed.ok || probed.error.code !== 'reserved'
        ? []
        : [`${each} is no longer allocated: pool ${range.pool.name} reserves or excludes it`];
    }),
    ...(range.pool.subnet === 'block' && !isHostRange
      ? [
          `pool ${range.pool.name} has subnet=block and reserves up to three addresses of each block`,
        ]
      : []),
    ...(isHostRange ? [] : routerNote(range)),
  ];
}

function routerNote({ gateway, pool }: PooledRange): readonly string[] {
  const text =
    gateway && contains(prefixOf(pool.prefix), gateway) ? formatAddress(gateway) : undefined;
  if (text === undefined || text === pool.gateway) return [];
  return [
    `only this network skips its gateway ${text}: if other networks use pool ${pool.name}, run \`hedgerow pool set ${pool.name} exclude+=${text}\``,
  ];
}

/** Advises which pool to add for a subnet that is in none. With flannel, it has a range for each host, and is routed. */
function missingPoolAdvice(
  old: OldNetwork,
  subnet: Prefix,
  cluster: Pick<ClusterState, 'members'>,
): string {
  const clusterSubnet = old.clusterSubnets.find(
    (each) => each.length < subnet.length && covers(each, subnet),
  );
  if (clusterSubnet !== undefined)
    return `\`hedgerow pool add NAME=${formatPrefix(clusterSubnet)},block=${subnet.length},subnet=block --migrating\` adds one in which each host keeps its subnet`;
  const ranges = old.sets.flat().filter((range) => covers(subnet, range.subnet));
  const command = poolAdvice(cluster, {
    subnet,
    space: mergePrefixes(ranges.flatMap(allocatablePrefixes)),
    gateway: ranges[0]?.gateway ?? 'none',
    isRouted: ['ptp', 'bridge'].includes(String(old.file.main['type'])),
  });
  if (old.source === 'whereabouts') return `${command} adds one`;
  const perHost = `To let each host keep its subnet, give the wider pool block=${subnet.length},subnet=block instead of a gateway`;
  return `${command} adds one. If other hosts have other subnets or ranges, widen it to cover those too. ${perHost}`;
}

function poolObjections(
  old: OldNetwork,
  pools: readonly OpenPoolInfo[],
  cluster: Pick<ClusterState, 'members'>,
): readonly string[] {
  const { subnets, statics } = old;
  const missingPoolObjections = subnets
    .filter((subnet) => !pools.some((pool) => covers(prefixOf(pool.prefix), subnet)))
    .map((subnet) => {
      const text = formatPrefix(subnet);
      const overlappingPool = pools.find((pool) => overlaps(prefixOf(pool.prefix), subnet));
      if (overlappingPool === undefined)
        return `no pool has ${text}: ${missingPoolAdvice(old, subnet, cluster)}`;
      return `no pool has all of ${text}: pool ${overlappingPool.name} is only ${overlappingPool.prefix}. \`hedgerow pool grow ${overlappingPool.name} ${text}\` widens it`;
    });
  const staticAddressObjections = statics.flatMap(({ address: { address } }) => {
    const pool = pools.find((each) => contains(prefixOf(each.prefix), address));
    return pool === undefined
      ? []
      : [
          `ipam.addresses assigns ${formatAddress(address)} to every container, but an address of pool ${pool.name} belongs to one: remove it from the file`,
        ];
  });
  return [...missingPoolObjections, ...staticAddressObjections];
}

function rangeSetObjections(sets: readonly (readonly PooledRange[])[]): readonly string[] {
  const all = sets.flatMap((set, at) => set.map((range) => ({ ...range, at })));
  return all.flatMap((one, index) =>
    all.slice(index + 1).flatMap((other) => {
      const pairText = `${formatPrefix(one.subnet)} and ${formatPrefix(other.subnet)}`;
      if (one.at !== other.at && one.pool === other.pool)
        return [
          `a container gets an address from each of ${pairText}, but only one from pool ${one.pool.name}: use a separate pool for each, or remove one from the file`,
        ];
      const hasSameSizeAndGateway =
        one.subnet.length === other.subnet.length && one.gateway?.value === other.gateway?.value;
      if (hasSameSizeAndGateway || !overlaps(one.subnet, other.subnet)) return [];
      return [
        `the ranges in ${pairText} differ in gateway or prefix length, but hedgerow-ipam has one of each for a subnet: make them equal in the file`,
      ];
    }),
  );
}

/**
 * Checks a set of ranges that lie in several pools. Returns the reasons for which hedgerow-ipam would refuse every ADD.
 */
function fallbackObjections(
  { file, routes }: OldNetwork,
  set: readonly PooledRange[],
): readonly string[] {
  const names = [...new Set(set.map(({ pool }) => pool.name))];
  if (names.length < 2) return [];
  const objectionText = (what: string): string =>
    `a set of ranges lies in the pools ${names.join(' and ')}, but ${what}: keep the ranges of one pool in the file`;
  const { type, isGateway, isDefaultGateway } = file.main;
  if (type === 'bridge' && (isGateway || isDefaultGateway) && set[0]?.subnet.family === 4)
    return [objectionText('a bridge is the gateway of only one IPv4 subnet')];
  return routes.flatMap(({ gw }) => {
    const hop = parseGoAddress(stringOrEmpty(gw));
    const isRouterInPools = hop && set.some(({ pool }) => contains(prefixOf(pool.prefix), hop));
    const isGatewayOfSet = set.some(({ gateway }) => gateway?.value === hop?.value);
    return isRouterInPools && !isGatewayOfSet
      ? [objectionText(`only one of them reaches the router ${gw}`)]
      : [];
  });
}

function fileObjections({ file, space }: OldNetwork): readonly string[] {
  const misplacedKeys = ipamOnlyKeys.filter((key) => file.main[key] !== undefined);
  const routingKeys = standardPlugins.includes(file.main['type'])
    ? []
    : Object.keys(file.main).filter((key) => routingKeyPattern.test(key));
  return [
    ...routingKeys.map(
      (key) =>
        `"${key}" stands beside ipam, where the old allocator ignores it and hedgerow-ipam would obey it: move or remove it`,
    ),
    ...misplacedKeys.map(
      (key) =>
        `"${key}" stands beside ipam, where it has no effect and hedgerow-ipam rejects it: move or remove it`,
    ),
    ...(/^(|0\.[1-4]\.0|0\.3\.1|1\.[01]\.0)$/.test(file.cniVersion)
      ? []
      : [
          `hedgerow-ipam does not support cniVersion ${JSON.stringify(file.cniVersion)}: write 1.0.0 into the file`,
        ]),
    ...(isRewritable(file.path)
      ? []
      : [`${file.path} is not a regular file and cannot be rewritten: save it as one`]),
    ...(space.length > 0 ? [] : ['the ranges and exclusions of the file leave no address']),
  ];
}

/** Returns the network's file with the new `ipam` section, and without the settings that hedgerow-ipam would reject. */
function rewriteNetworkFile(
  { file }: OldNetwork,
  ipam: Fields,
): Pick<NewNetwork, 'text' | 'notes'> {
  const notes: string[] = [];
  const main: Record<string, unknown> = { ...file.main, ipam };
  for (const key of ['capabilities', 'runtimeConfig']) {
    const fields = main[key];
    if (!isFields(fields) || !('ipRanges' in fields)) continue;
    main[key] = { ...fields, ipRanges: undefined };
    notes.push(`${key}.ipRanges is removed: the runtime no longer chooses the subnet`);
  }
  for (const key of Object.keys(main).filter((each) => routingKeyPattern.test(each))) {
    main[key] = undefined;
    notes.push(
      `"${key}" beside ipam is removed: it had no effect, and hedgerow-ipam would obey it`,
    );
  }
  const hasOldCniVersion = ['', '0.1.0', '0.2.0'].includes(file.cniVersion);
  if (hasOldCniVersion)
    notes.push(
      `cniVersion becomes ${upgradedCniVersion} (it was ${file.cniVersion || 'missing'}): hedgerow-ipam needs 0.3.0 or later`,
    );
  return {
    text: file.rewritten(main, hasOldCniVersion ? upgradedCniVersion : file.cniVersion),
    notes,
  };
}
