/** Recognizes the addresses that this host sends to another network, so that no check blames the tunnel for them. */
import { covers, prefixOf } from '@hedgerow/core/address';
import type { Facts } from '../../cli/doctor/facts.ts';
import type { StatusNotice } from '../../contract/status.ts';
import { withPrefixLength } from '../../support/addresses.ts';

/** True if the warning is about a network or a route of this host that takes the packets for this address. */
function shadows({ code, cause, args }: StatusNotice, address: string): boolean {
  const { network, prefix } = args;
  if (code !== 'overlap' || typeof network !== 'string') return false;
  // Hedgerow's own routes outrank a route that covers the pool.
  if (cause === 'route' && covers(prefixOf(network), prefixOf(String(prefix)))) return false;
  return covers(prefixOf(network), prefixOf(withPrefixLength(address)));
}

/** True if there are addresses, and overlaps take the packets for all of them. */
export function areShadowed(overlaps: Facts['overlaps'], addresses: readonly string[]): boolean {
  return (
    addresses.length > 0 &&
    addresses.every((address) => overlaps.some((each) => shadows(each, address)))
  );
}

/** Names the members of which a probed address did not answer because of this overlap. */
export function hostsBehind(overlap: StatusNotice, probes: Facts['probes']): readonly string[] {
  return probes
    .filter(({ addresses, answered }) =>
      addresses.some((each) => !answered.includes(each) && shadows(overlap, each)),
    )
    .map(({ name }) => name);
}
