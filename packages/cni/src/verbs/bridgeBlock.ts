/**
 * Keeps a bridge's containers in one block of a pool with `subnet=block`. The `bridge` plugin refuses a second IPv4
 * gateway, so an ADD that moved on to another block would fail even after the first had room again.
 */
import { covers, type Prefix, sizeOf, subtract } from '@hedgerow/core/address';
import type { OpenPool } from '@hedgerow/core/internal/claims';
import type { Request } from './request.ts';

/** Room for 8,192 routes. */
const maxTableBytes = 1_048_576;

/** The parts of the pools outside the block whose gateway the network's bridge has. Empty before its first container. */
export function prefixesOutsideBridgeBlock(
  { port, config }: Pick<Request, 'port' | 'config'>,
  pools: readonly OpenPool[],
): readonly Prefix[] {
  const isGateway = config.isGateway === true || config.isDefaultGateway === true;
  if (config.type !== 'bridge' || !isGateway || config.forceAddress === true) return [];
  return pools.flatMap((pool) => {
    if (pool.subnet !== 'block' || pool.prefix.family !== 4) return [];
    const table = port.files.readText('/proc/net/route', maxTableBytes);
    if (typeof table === 'string') return [];
    const blocks = table.text
      .split('\n')
      .filter((row) => row.startsWith(`${config.bridge || 'cni0'}\t`))
      .flatMap((row) => connectedBlock(row, pool) ?? []);
    return blocks.length === 0 ? [] : subtract(pool.prefix, blocks);
  });
}

/** The block of the pool that a row of `/proc/net/route` reaches without a next hop, if any. */
function connectedBlock(row: string, { prefix, blockLength }: OpenPool): Prefix | undefined {
  const { 1: destination, 2: nextHop, 7: mask } = row.split('\t');
  const block: Prefix = { family: 4, value: fromLittleEndian(destination), length: blockLength };
  const isBlock = fromLittleEndian(mask) === 2n ** 32n - sizeOf(block) && covers(prefix, block);
  return isBlock && fromLittleEndian(nextHop) === 0n ? block : undefined;
}

function fromLittleEndian(hex = ''): bigint {
  return BigInt(`0x0${(hex.match(/../g) ?? []).reverse().join('')}`);
}
