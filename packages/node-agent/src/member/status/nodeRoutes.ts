/** A member's mode of `routes`, and addresses at which `doctor` can probe it. No decision of the agent depends on the answer. */
import { formatAddress, formatPrefix } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { encode } from 'cborg';
import * as z from 'zod';
import type { NodeRoutes } from '../../contract/status.ts';
import { hostPrefix, validAddresses } from '../../support/addresses.ts';
import type { RoutesReply } from '../feature.ts';
import type { Parts } from '../runtime/parts.ts';
import { decodeAnswer } from './nodeSummary.ts';

const maxAddresses = 16;
const routesSchema = z.object({
  mode: z.string().regex(/^[\w-]{1,32}$/),
  port: z.int().exactOptional(),
  tunnel: z.array(z.string()).max(maxAddresses).exactOptional(),
  canEncrypt: z.boolean().exactOptional(),
  addresses: z.array(z.string()).max(maxAddresses),
});

type Dependencies = Pick<Parts, 'options' | 'features' | 'shell'>;

/** Encodes this node's reply to `queryRoutes`. */
export function encodeOwnRoutes(parts: Dependencies): Uint8Array {
  const { options } = parts;
  const own: RoutesReply = {
    mode: options.routes ?? 'none',
    canEncrypt: true,
    isPeer: false,
    keepsRanges: parts.shell.state.namedRanges !== undefined,
    addresses: [],
  };
  const reply = parts.features.reduce(
    (each, feature) => feature.extendRoutesReply?.(each) ?? each,
    own,
  );
  return encode({ ...reply, addresses: reply.addresses.slice(0, maxAddresses) });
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
  if (reply === undefined) return undefined;
  return {
    ...reply,
    ...(reply.tunnel && { tunnel: filterOwnedAddresses(parts, member, reply.tunnel) }),
    addresses: filterOwnedAddresses(parts, member, reply.addresses),
  };
}

/** Drops the addresses that a member does not own, so that it cannot direct a probe elsewhere. */
export function filterOwnedAddresses(
  { env }: Pick<Parts, 'env'>,
  member: MemberId,
  addresses: readonly string[],
): readonly string[] {
  const { view, pools } = env.replica;
  const owned = validAddresses(addresses).filter((address) =>
    pools.current
      .keys()
      .some((pool) => view.lookup(pool, formatPrefix(hostPrefix(address)))?.owner === member),
  );
  return owned.map(formatAddress);
}
