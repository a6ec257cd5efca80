/** A member's mode of `routes`, and addresses at which `doctor` can probe it. No decision of the agent depends on the answer. */
import { formatAddress, formatPrefix, overlaps, prefixOf } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { encode } from 'cborg';
import * as z from 'zod';
import { addressLocation } from '../../containers/locations.ts';
import type { NodeRoutes } from '../../contract/status.ts';
import { hostPrefix, validAddresses } from '../../support/addresses.ts';
import { probeNetwork } from '../../support/holderNames.ts';
import type { Parts } from '../runtime/parts.ts';
import { decodeAnswer } from './nodeSummary.ts';

const maxAddresses = 16;
const routesSchema = z.object({
  mode: z.string().regex(/^[\w-]{1,32}$/),
  port: z.int().exactOptional(),
  canEncrypt: z.boolean().exactOptional(),
  addresses: z.array(z.string()).max(maxAddresses),
});

type Dependencies = Pick<Parts, 'options' | 'host' | 'ranges' | 'pools' | 'shell'>;

/** The addresses of two containers from the fullest blocks of each routed pool. */
export function sampledContainers({ pools, shell, host }: Dependencies): readonly string[] {
  if (host === undefined) return [];
  const { runDirectory } = host;
  const blocks = [...shell.state.blocks.values()].sort((a, b) => b.used - a.used);
  const containers = pools.flatMap((pool) => {
    if (pool.routes === 'none') return [];
    const fullestBlocks = blocks.filter((block) => block.pool === pool.name).slice(0, 2);
    const allocations = runDirectory.addresses((_, prefix) =>
      fullestBlocks.some((block) => overlaps(prefixOf(block.prefix), prefix)),
    );
    // List only containers, because an address that a program allocated may be on no interface. Docker's containers
    // count although their claims name no network namespace.
    const live = validAddresses(allocations.map(({ address }) => address))
      .slice(0, 64)
      .filter((address) => {
        const holder = runDirectory.holder(addressLocation(pool, address));
        if (holder?.network === probeNetwork) return false;
        return holder?.netnsState === 'present' || holder?.network === 'docker';
      });
    return live.slice(0, 2);
  });
  return containers.map(formatAddress);
}

/** Encodes this node's reply to `queryRoutes`. As probe targets it lists the tunnel's addresses, and some containers. */
export function encodeOwnRoutes(parts: Dependencies): Uint8Array {
  const { options, host } = parts;
  const { port, addresses: tunnelAddresses = [] } = host?.tunnel?.status() ?? {};
  const addresses = [...tunnelAddresses, ...sampledContainers(parts)].slice(0, maxAddresses);
  return encode({
    mode: options.routes ?? 'none',
    ...(port && { port }),
    canEncrypt: true,
    isPeer: parts.ranges !== undefined,
    keepsRanges: parts.shell.state.namedRanges !== undefined,
    addresses,
  });
}

/** See `Agent.askRoutes`. */
export async function queryRoutes(
  parts: Dependencies & Pick<Parts, 'env' | 'state' | 'transport'>,
  member: MemberId,
): Promise<NodeRoutes | undefined> {
  if (!parts.env.replica.members.has(member)) return undefined;
  const isSelf = member === parts.shell.state.member;
  const answer = isSelf ? encodeOwnRoutes(parts) : await parts.transport.queryRoutes(member);
  const reply = answer && decodeAnswer(routesSchema, answer);
  return reply && { ...reply, addresses: filterOwnedAddresses(parts, member, reply.addresses) };
}

/** Drops the addresses that a member does not own, so that it cannot direct a probe elsewhere. */
export function filterOwnedAddresses(
  { env }: Pick<Parts, 'env'>,
  member: MemberId,
  addresses: readonly string[],
): readonly string[] {
  const { view } = env.replica;
  const owned = validAddresses(addresses).filter((address) =>
    view.pools.some(
      (pool) => view.lookup(pool, formatPrefix(hostPrefix(address)))?.owner === member,
    ),
  );
  return owned.map(formatAddress);
}
