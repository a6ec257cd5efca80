/**
 * Keeps a bridge's containers in one range of a pool with `subnet=block`. The `bridge` plugin refuses a second IPv4
 * gateway, so an ADD that moved on to another block would fail even after the first had room again. IPv6 follows the
 * same rule, because a host would keep every further range permanently.
 */
import {
  covers,
  enclosingPrefix,
  formatPrefix,
  type Prefix,
  sizeOf,
  subtract,
} from '@hedgerow/core/address';
import { usableCount } from '@hedgerow/core/internal/book';
import { blockState, type OpenPool, type RunPlace } from '@hedgerow/core/internal/claims';
import { type CniResult, cniError } from '../contract/errors.ts';
import type { Request } from './request.ts';

type Network = Pick<Request, 'port' | 'config'>;

/** Room for 8,192 routes. */
const maxTableBytes = 1_048_576;

/** The parts of the pools outside the block whose gateway the network's bridge has. Empty before its first container. */
export function prefixesOutsideBridgeBlock(
  network: Network,
  pools: readonly OpenPool[],
): readonly Prefix[] {
  return pools.flatMap((pool) => {
    const blocks = bridgeBlocks(network, pool);
    return blocks.length === 0 ? [] : subtract(pool.prefix, blocks);
  });
}

/** The bridge's block, if this host allocates from it. No further block would then help the network. */
export function bridgeRange(network: Network, place: RunPlace, pool: OpenPool): Prefix | undefined {
  return bridgeBlocks(network, pool).find(
    (block) =>
      usableCount(pool, block) > 0 &&
      blockState(network.port.files, place, pool.name, block) === 'open',
  );
}

/** The error of an ADD that found no address in the range of its bridge. */
export function fullBridgeError(network: Network, range: Prefix): CniResult<never> {
  return cniError(
    'tryAgain',
    `bridge ${bridgeName(network)} is full: it has no free address in ${formatPrefix(range)}, the range of this host`,
    'stop a container on this host, or use another host. A bridge has only one range; for more containers, use the ptp plugin, or a pool with larger blocks',
  );
}

function bridgeName({ config }: Network): string {
  return String(config.bridge || 'cni0');
}

/** The blocks of the pool to which the network's bridge is connected, if the bridge is their gateway. */
function bridgeBlocks(network: Network, pool: OpenPool): readonly Prefix[] {
  const { port, config } = network;
  const isGateway = config.isGateway === true || config.isDefaultGateway === true;
  if (config.type !== 'bridge' || !isGateway || config.forceAddress === true) return [];
  if (pool.subnet !== 'block') return [];
  const isIpv4 = pool.prefix.family === 4;
  const table = port.files.readText(`/proc/net/${isIpv4 ? 'route' : 'if_inet6'}`, maxTableBytes);
  if (typeof table === 'string') return [];
  const rows = table.text.split('\n');
  const name = bridgeName(network);
  const subnets = isIpv4
    ? rows.filter((row) => row.startsWith(`${name}\t`)).map((row) => ipv4Subnet(row, pool))
    : rows.filter((row) => row.endsWith(` ${name}`)).map((row) => ipv6Subnet(row, pool));
  return subnets.filter((each): each is Prefix => each !== undefined && covers(pool.prefix, each));
}

/** The subnet that a row of `/proc/net/route` reaches without a next hop, if it has the size of a block. */
function ipv4Subnet(row: string, { blockLength }: OpenPool): Prefix | undefined {
  const { 1: destination, 2: nextHop, 7: mask } = row.split('\t');
  const block: Prefix = { family: 4, value: fromLittleEndian(destination), length: blockLength };
  const isBlock = fromLittleEndian(mask) === 2n ** 32n - sizeOf(block);
  return isBlock && fromLittleEndian(nextHop) === 0n ? block : undefined;
}

/** The subnet of the address in a row of `/proc/net/if_inet6`, if it has the size of a block. */
function ipv6Subnet(row: string, { blockLength }: OpenPool): Prefix | undefined {
  const { 0: address, 2: length = '' } = row.split(' ');
  if (Number.parseInt(length, 16) !== blockLength) return undefined;
  return enclosingPrefix({ family: 6, value: BigInt(`0x${address}`) }, blockLength);
}

function fromLittleEndian(hex = ''): bigint {
  return BigInt(`0x0${(hex.match(/../g) ?? []).reverse().join('')}`);
}
