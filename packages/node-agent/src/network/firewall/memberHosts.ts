/** Lists the host addresses that firewall rules trust. Pure. */
import { formatAddress } from '@hedgerow/core/address';
import { validAddresses } from '../../support/addresses.ts';
import type { KernelInputs } from '../state.ts';

/** Returns the addresses that the other members announce. A revoked or forgotten one is omitted even while it owns space. */
export function memberHosts({
  members,
  self,
  isAdmitted,
  isGone,
}: KernelInputs): readonly string[] {
  const announced = [...members].flatMap(([member, { nodeAddresses, dial }]) =>
    member !== self && isAdmitted(member) && !isGone(member)
      ? [...nodeAddresses, ...dial.map((address) => address.split('/')[2] ?? '')]
      : [],
  );
  return canonicalAddresses(announced);
}

/** Returns each valid address once, sorted and in its canonical form. */
export function canonicalAddresses(addresses: readonly string[]): readonly string[] {
  return [...new Set(validAddresses(addresses).map(formatAddress))].sort();
}
