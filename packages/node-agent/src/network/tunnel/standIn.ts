/**
 * The addresses that stand in for the pool addresses of a draining member's tunnel device. With them, its host still
 * reaches remote containers, although it has no open block. They lie in no pool and follow from the cluster and member ids, so they
 * need no allocation. All members must agree on them, so this is part of the protocol.
 */

import { createHash } from 'node:crypto';
import { isIP } from 'node:net';
import { bitsOf, formatAddress, formatPrefix, type Prefix, sizeOf } from '@hedgerow/core/address';
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import { familyOf } from '../../support/addresses.ts';
import type { Route } from '../../support/routeTable.ts';
import type { TunnelRouter } from '../routes/desired.ts';
import type { KernelInputs, KernelState } from '../state.ts';

function digestOf(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}

/**
 * A cluster's range of stand-in addresses: a /12 of the reserved range 240.0.0.0/4, or a unique local /48. It differs
 * between clusters, so that two agents on one host leave each other's routes alone.
 */
function standInRangeOf(network: string, family: 4 | 6): Prefix {
  const hashBits = BigInt(digestOf(network).readUInt32BE());
  if (family === 6) return { family, value: (0xfdf1n << 112n) | (hashBits << 80n), length: 48 };
  // The first /8 has the tunnel's next hops, and the last one the broadcast address.
  return { family, value: (241n << 24n) + ((hashBits % (14n * 16n)) << 20n), length: 12 };
}

/** The prefixes in which a cluster's routes to stand-in addresses lie. */
export function standInRanges(network: string): readonly string[] {
  return [standInRangeOf(network, 4), standInRangeOf(network, 6)].map(formatPrefix);
}

function standInAddress(network: string, member: string, family: 4 | 6): string {
  const range = standInRangeOf(network, family);
  const offset = digestOf(member).readBigUInt64BE() % sizeOf(range);
  return formatAddress({ family, value: range.value + offset });
}

function routedFamilies({ pools }: KernelInputs): readonly (4 | 6)[] {
  const routed = pools.filter(({ routes }) => routes !== 'none');
  return [...new Set(routed.map(({ prefix }) => familyOf(prefix)))];
}

/** This node's stand-in addresses: while it drains, one for each family in which its device has no pool address. */
export function ownStandInAddresses(inputs: KernelInputs): readonly string[] {
  const { self, draining = [], tunnelAddresses } = inputs;
  if (!draining.includes(self)) return [];
  return routedFamilies(inputs)
    .filter((family) => !tunnelAddresses.some((address) => isIP(address) === family))
    .map((family) => standInAddress(inputs.network, self, family));
}

/** The routes to a draining member's stand-in addresses, on which the replies to its host return. */
export function standInRoutes(
  inputs: KernelInputs,
  tunnel: TunnelRouter,
  member: string,
): readonly Route[] {
  const announced = inputs.members.get(member)?.nodeAddresses ?? [];
  const host = inputs.chooseHop(
    member,
    announced.filter((address) => isIP(address) === tunnel.family),
  );
  if (host === undefined) return [];
  return routedFamilies(inputs).map((family) =>
    tunnel.route(
      `${standInAddress(inputs.network, member, family)}/${bitsOf(family)}`,
      member,
      host,
    ),
  );
}

/** During a drain with `forwarding: on`, lets stand-in addresses reach the pools, as the tunnel's pool addresses do. */
export function withStandInRules(state: KernelState, inputs: KernelInputs): KernelState {
  const { network, firewall, tunnel } = state;
  if (firewall === undefined || tunnel === undefined || !inputs.draining?.length) return state;
  const rules = firewall.sources.flatMap((pool) => {
    const family = familyOf(pool);
    const text = `-s ${formatPrefix(standInRangeOf(network, family))} -d ${pool} -i ${tunnelDeviceName(network)} -j ACCEPT`;
    return (['pools', 'docker', 'raw'] as const).map((chain) => ({ family, chain, text }));
  });
  return { ...state, firewall: { ...firewall, rules: [...firewall.rules, ...rules] } };
}
