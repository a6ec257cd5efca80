/**
 * Finds the bridge that has a host's range. A range has one bridge, because the kernel sends all its packets to the
 * first. The plugin, the Docker driver and `up` refuse a second one with the same words.
 */
import { formatPrefix } from '../../address/index.ts';
import type { Prefix } from '../../address/types.ts';
import { usableCount } from '../../book/index.ts';
import { namesIn } from '../layout/access.ts';
import { areaPath, parseBlockName, type RunPlace } from '../layout/paths.ts';
import type { OpenPool } from '../layout/poolFile.ts';
import type { Files } from '../types.ts';

/** The ranges in which this host allocates now, of a pool with `subnet=block`. */
export function openRanges(files: Files, place: RunPlace, pool: OpenPool): readonly Prefix[] {
  return namesIn(files, areaPath(place, pool.name, 'blocks'))
    .flatMap((name) => parseBlockName(name) ?? [])
    .filter((block) => usableCount(pool, block) > 0);
}

/** A subnet that a device reaches without a next hop. */
export interface ConnectedSubnet {
  readonly device: string;
  readonly prefix: Prefix;
}

/** The name of the kernel's routing table of each family, in `/proc/net`. */
export const routeTableNames = { 4: 'route', 6: 'ipv6_route' } as const;

/** Parses the text of one of `routeTableNames`. It omits routes that lead to no device, such as blackholes. */
export function connectedSubnets(table: string, family: 4 | 6): readonly ConnectedSubnet[] {
  return table
    .split('\n')
    .flatMap((row) => (family === 4 ? parseIpv4Row(row) : parseIpv6Row(row)))
    .filter(({ device }) => device !== '*' && device !== 'lo');
}

function parseIpv4Row(row: string): readonly ConnectedSubnet[] {
  const { 0: device = '', 1: destination, 2: nextHop, 7: mask } = row.split('\t');
  if (nextHop !== '00000000') return [];
  const length = fromLittleEndian(mask).toString(2).replace(/0+$/, '').length;
  return [{ device, prefix: { family: 4, value: fromLittleEndian(destination), length } }];
}

function parseIpv6Row(row: string): readonly ConnectedSubnet[] {
  const { 0: destination, 1: length, 4: nextHop, 9: device = '' } = row.split(/ +/);
  if (nextHop !== '0'.repeat(32)) return [];
  const value = BigInt(`0x${destination}`);
  return [{ device, prefix: { family: 6, value, length: Number(`0x${length}`) } }];
}

function fromLittleEndian(hex = ''): bigint {
  return BigInt(`0x0${(hex.match(/../g) ?? []).reverse().join('')}`);
}

/** Says why a second bridge cannot use the range of this one, and what to do. */
export function secondBridgeText({ device, prefix }: ConnectedSubnet): {
  readonly message: string;
  readonly advice: string;
} {
  const dockerNetwork = device === 'hedgerow0' ? 'hedgerow' : /^br-(\w{12})$/.exec(device)?.[1];
  const removal = dockerNetwork
    ? `Docker's network, which is that bridge, with "docker network rm ${dockerNetwork}"`
    : `that bridge and its network, with "ip link delete ${device}"`;
  return {
    message: `the bridge ${device} already has ${formatPrefix(prefix)}, the range of this host, and a range has only one bridge`,
    advice: `use another pool, or remove ${removal}`,
  };
}
