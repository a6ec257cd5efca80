/**
 * Keeps a bridge's containers in one range of a pool with `subnet=block`. The `bridge` plugin refuses a second IPv4
 * gateway, so an ADD that moved on to another block would fail even after the first had room again. It accepts
 * further IPv6 gateways.
 */
import { covers, formatPrefix, type Prefix, sizeOf, subtract } from '@hedgerow/core/address';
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
  if (pool.subnet !== 'block' || pool.prefix.family !== 4) return [];
  const table = port.files.readText('/proc/net/route', maxTableBytes);
  if (typeof table === 'string') return [];
  const subnets = table.text
    .split('\n')
    .filter((row) => row.startsWith(`${bridgeName(network)}\t`))
    .map((row) => connectedSubnet(row, pool));
  return subnets.filter((each): each is Prefix => each !== undefined && covers(pool.prefix, each));
}

/** The subnet that a row of `/proc/net/route` reaches without a next hop, if it has the size of a block. */
function connectedSubnet(row: string, { blockLength }: OpenPool): Prefix | undefined {
  const { 1: destination, 2: nextHop, 7: mask } = row.split('\t');
  const block: Prefix = { family: 4, value: fromLittleEndian(destination), length: blockLength };
  const isBlock = fromLittleEndian(mask) === 2n ** 32n - sizeOf(block);
  return isBlock && fromLittleEndian(nextHop) === 0n ? block : undefined;
}

function fromLittleEndian(hex = ''): bigint {
  return BigInt(`0x0${(hex.match(/../g) ?? []).reverse().join('')}`);
}
