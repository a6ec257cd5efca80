/**
 * The advice for a host-local range whose subnet is not the prefix of a pool.
 *
 * Guarantee: the advised pool takes no address outside the file's ranges, and hosts route it only if they are its
 * containers' routers. A host drops the traffic to a routed pool's other addresses, which would cut it off from a LAN.
 */
import { covers, formatAddress, formatPrefix, overlaps } from '@hedgerow/core/address';
import type { OpenPool } from '@hedgerow/core/internal/claims';
import { formatSpan } from '@hedgerow/core/internal/spans';
import type { JsonObject } from '../contract/fields.ts';
import type { IpamConfig } from '../contract/ipam.ts';
import type { Range } from '../contract/ranges.ts';

/** Leaves room for a suffix within the 63 characters of a pool's name. */
const maxStemLength = 56;

/** The advised range of a host, with 256 addresses, by address family. */
const rangeLength = { 4: 24, 6: 120 } as const;

/** A bridge gets a block for each host only if its subnet has at least 2^6 of them. */
const minHostBits = 6;

/** How to use the pool that overlaps the range's subnet. Undefined if none does. */
export function overlappingPoolAdvice(
  config: JsonObject,
  { subnet }: Range,
  pools: readonly OpenPool[],
): string | undefined {
  const [pool, ...others] = pools.filter(({ prefix }) => overlaps(prefix, subnet));
  if (pool === undefined) return undefined;
  const [text, poolText] = [formatPrefix(subnet), formatPrefix(pool.prefix)];
  const useWholePool = `write ${poolText} on every host, which is the whole pool ${pool.name}`;
  if (others.length > 0) return useWholePool;
  if (covers(subnet, pool.prefix))
    return `${useWholePool}, or widen that pool with \`hedgerow pool grow ${pool.name} ${text}\``;
  if (isRoutedByHost(config)) return useWholePool;
  // A LAN's prefix length is not the user's to choose.
  return `it is a part of pool ${pool.name} (${poolText}): name that pool in \`ipam.pools\` instead, and this LAN with its gateway in \`ipam.subnets\``;
}

/** The command that adds a pool for the range's subnet. `usedNames`: those of the existing pools. */
export function newPoolAdvice(
  config: JsonObject,
  ipam: IpamConfig,
  range: Range,
  usedNames: readonly string[],
): string {
  const text = formatPrefix(range.subnet);
  const ranges = (ipam.rangeSets ?? [])
    .flat()
    .filter(({ subnet }) => formatPrefix(subnet) === text);
  const needsBridgeRouting = isGatewayBridge(config);
  const hasBlockPerHost = needsBridgeRouting && allowsBlockPerHost(ranges, ipam);
  const definition = [
    `${newPoolName(String(config.name ?? ''), usedNames)}=${text}`,
    ...(hasBlockPerHost ? [`block=${rangeLength[range.subnet.family]},subnet=block`] : []),
    ...(isRoutedByHost(config) ? [] : [...rangeSettings(ranges), 'routes=none']),
    ...(range.gateway ? [`gateway=${formatAddress(range.gateway)}`] : []),
  ].join(',');
  const advice = `write a prefix from \`hedgerow pool ls\`, or run \`hedgerow pool add ${definition}\``;
  if (!needsBridgeRouting || hasBlockPerHost) return advice;
  // The file does not say whether all hosts share its subnet.
  const need = range.subnet.family === 4 ? 'proxy ARP' : 'ptp instead of bridge';
  return `${advice}, which all hosts then share through ${need}. For a subnet on each host, add one pool that covers them all, with block=LENGTH,subnet=block`;
}

/** True if the host is the containers' router. Other main plugins, such as macvlan, attach them to an existing network. */
function isRoutedByHost(config: JsonObject): boolean {
  const isCalledDirectly = config.type === undefined || config.type === 'hedgerow-ipam';
  return isCalledDirectly || config.type === 'ptp' || isGatewayBridge(config);
}

function isGatewayBridge({ type, isGateway, isDefaultGateway }: JsonObject): boolean {
  return type === 'bridge' && (isGateway === true || isDefaultGateway === true);
}

/** True if the subnet is large, and the file names no address in it that all hosts would have to share. */
function allowsBlockPerHost(ranges: readonly Range[], { routes }: IpamConfig): boolean {
  return ranges.every(
    ({ subnet, bounds, gateway }) =>
      bounds === undefined &&
      gateway === undefined &&
      subnet.length + minHostBits <= rangeLength[subnet.family] &&
      routes.every(({ family, fields }) => family !== subnet.family || fields.gw === undefined),
  );
}

/** Limits the pool itself, so that no other network allocates the addresses of the LAN's machines. */
function rangeSettings(ranges: readonly Range[]): readonly string[] {
  const spans = ranges.flatMap(({ bounds }) => bounds ?? []);
  return spans.length < ranges.length ? [] : spans.map((span) => `range=${formatSpan(span)}`);
}

/** Makes a valid, unused pool name from a network's name. */
function newPoolName(network: string, used: readonly string[]): string {
  const words = network.toLowerCase().match(/[a-z0-9]+/g) ?? ['pool'];
  const stem = words.join('-').slice(0, maxStemLength);
  let name = stem;
  for (let suffix = 2; used.includes(name); suffix++) name = `${stem}-${suffix}`;
  return name;
}
