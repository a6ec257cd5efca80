/**
 * Keeps a bridge's containers in one range of a pool with `subnet=block`. The `bridge` plugin refuses a second IPv4
 * gateway, so an ADD that moved on to another block would fail even after the first had room again. It accepts
 * further IPv6 gateways. Also keeps a second bridge out of a range.
 */
import { ok } from '@hedgerow/core';
import { covers, formatPrefix, type Prefix, subtract } from '@hedgerow/core/address';
import { type BookPool, usableCount } from '@hedgerow/core/internal/book';
import {
  blockState,
  type ConnectedSubnet,
  connectedSubnets,
  type OpenPool,
  openRanges,
  type RunPlace,
  routeTableNames,
  secondBridgeText,
} from '@hedgerow/core/internal/claims';
import { type CniResult, cniError } from '../contract/errors.ts';
import type { Request } from './request.ts';

type Network = Pick<Request, 'port' | 'config'>;

/** Room for 8,192 routes. */
const maxTableBytes = 1_048_576;

/**
 * The parts of the pools that the network's bridge cannot use: all but the block whose gateway it has, or else the
 * ranges of other bridges. Refuses if those have all ranges of this host.
 */
export function prefixesOutsideBridgeBlock(
  network: Network,
  place: RunPlace,
  pools: readonly OpenPool[],
): CniResult<readonly Prefix[]> {
  const excluded: Prefix[] = [];
  for (const pool of pools) {
    const blocks = bridgeBlocks(network, pool);
    const unusable =
      blocks.length > 0 ? ok(subtract(pool.prefix, blocks)) : takenRanges(network, place, pool);
    if (!unusable.ok) return unusable;
    excluded.push(...unusable.value);
  }
  return ok(excluded);
}

/** The ranges of other bridges. Refuses if the network's bridge has no range yet, and none is left. */
function takenRanges(
  network: Network,
  place: RunPlace,
  pool: OpenPool,
): CniResult<readonly Prefix[]> {
  const connected = connectedBlocks(network, pool);
  const others = connected.filter((each) => !isOwnDevice(network, each));
  if (others.length === 0) return ok([]);
  const ranges = openRanges(network.port.files, place, pool);
  const bridges = ranges.map((range) => others.find(({ prefix }) => covers(prefix, range)));
  const [first] = bridges;
  if (first === undefined || bridges.includes(undefined))
    return ok(others.map(({ prefix }) => prefix));
  if (others.length < connected.length) return ok([]);
  const { message, advice } = secondBridgeText(first);
  return cniError('config', message, advice);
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

/** The blocks of the pool to which the network's bridge is connected, if it can have no further one. */
export function bridgeBlocks(network: Network, pool: BookPool): readonly Prefix[] {
  if (network.config.forceAddress === true || pool.prefix.family !== 4) return [];
  return connectedBlocks(network, pool)
    .filter((each) => isOwnDevice(network, each))
    .map(({ prefix }) => prefix);
}

/** With `vlan`, the gateway is on a device such as `cni0.100`. */
function isOwnDevice(network: Network, { device }: ConnectedSubnet): boolean {
  return `${device}.`.startsWith(`${bridgeName(network)}.`);
}

/** The blocks of the pool that the host's devices are connected to. Empty unless the network's bridge is a gateway. */
function connectedBlocks({ port, config }: Network, pool: BookPool): readonly ConnectedSubnet[] {
  const isGateway = config.isGateway === true || config.isDefaultGateway === true;
  if (config.type !== 'bridge' || !isGateway || pool.subnet !== 'block') return [];
  const { family } = pool.prefix;
  const table = port.files.readText(`/proc/net/${routeTableNames[family]}`, maxTableBytes);
  if (typeof table === 'string') return [];
  return connectedSubnets(table.text, family).filter(
    ({ prefix }) => prefix.length === pool.blockLength && covers(pool.prefix, prefix),
  );
}
