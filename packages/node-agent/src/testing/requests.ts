/** Containers that request a fixed address, in the main mix. */
import { checkRequested } from '@hedgerow/core/internal/book';
import type { PoolRequest } from '@hedgerow/core/internal/claims';
import { containerHoldings } from '@hedgerow/core/internal/testing/events';
import {
  type Action,
  type FaultEvent,
  nodeAt,
  type Random,
  type Space,
} from '@hedgerow/core/testing';

const pickArgBounds = { least: 0, most: 1023 };

/** A container requests an address of some node's space. The address may be in use, in cooldown or in hold-down. */
export const requestAddress: FaultEvent = {
  name: 'requestAddress',
  args: [
    { name: 'node', says: 'where the container starts', ...pickArgBounds },
    { name: 'owner', says: 'whose space the address lies in', ...pickArgBounds },
    { name: 'holding', says: 'which of its prefixes', ...pickArgBounds },
    { name: 'address', says: 'which address of the first block', ...pickArgBounds },
  ],
  hourly: () => 0,
  draw: (random) => Array.from({ length: 4 }, () => random.below(1024)),
  play(cluster, [nodePick, owner, holdingPick = 0, offset = 0]) {
    const { space } = cluster;
    const holdings = containerHoldings(nodeAt(cluster, owner));
    const holding = holdings[holdingPick % holdings.length];
    if (holding === undefined) return undefined;
    const addresses = space.addressesOf(space.range(holding.pool, holding.prefix).from);
    const address = addresses[offset % addresses.length];
    if (address === undefined) return undefined;
    const { containers, name } = nodeAt(cluster, nodePick);
    containers.request(address);
    return `a container on ${name} requests ${space.textOf(address)}`;
  },
};

/**
 * Draws 5 to 24 requests for fixed addresses. For a third of them, the next node requests the same address at the same
 * time.
 */
export function requestActions(random: Random, lastsMs: number): readonly Action[] {
  const { name, draw } = requestAddress;
  return Array.from({ length: 5 + random.below(20) }).flatMap(() => {
    const atMs = random.below(lastsMs);
    const [node = 0, ...address] = draw(random);
    const nodes = random.chance(1 / 3) ? [node, node + 1] : [node];
    return nodes.map((each) => ({ atMs, name, args: [each, ...address] }));
  });
}

/** Adds a requested address to the request for its pool. Undefined if the plugin would refuse the address. */
export function withRequestedAddress(
  requests: readonly PoolRequest[],
  space: Space,
  address: number | undefined,
): readonly PoolRequest[] | undefined {
  if (address === undefined) return requests;
  const checked = checkRequested(
    requests.map(({ pool }) => pool),
    [space.textOf(address)],
  );
  if (!checked.ok) return undefined;
  const [location] = checked.value;
  return requests.map((request) =>
    request.pool.name === location?.pool.name
      ? { ...request, requested: location.address }
      : request,
  );
}
