/**
 * Keeps container traffic out of a VPN that it did not use from the start. After a network fault, agents reconnect at
 * whichever address answers first, which says nothing about the path that the administrator intends.
 */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { familyOf } from '../../support/addresses.ts';
import type { WorkingHop } from '../routes/nextHop.ts';

/** Remembers, for each member and address family, the last next hop that worked outside every VPN. */
export class DirectPaths {
  #paths: ReadonlyMap<string, WorkingHop>;

  constructor(stored: readonly WorkingHop[]) {
    this.#paths = new Map(stored.map((hop) => [keyOf(hop), hop]));
  }

  /** Records the working next hops that are outside every VPN, and drops the members that `workingHops` omits. */
  update(workingHops: readonly WorkingHop[], isInVpn: (address: string) => boolean): void {
    const directHops = workingHops.flatMap((hop) =>
      isInVpn(hop.address) ? (this.#paths.get(keyOf(hop)) ?? []) : hop,
    );
    this.#paths = new Map(directHops.map((hop) => [keyOf(hop), hop]));
  }

  /** Returns the member's direct next hop in the family of `address`, or undefined if it never had one. */
  directHop(member: MemberId, address: string): string | undefined {
    return this.#paths.get(keyOf({ member, address }))?.address;
  }

  all(): readonly WorkingHop[] {
    return [...this.#paths.values()];
  }
}

function keyOf({ member, address }: WorkingHop): string {
  return `${member} ${familyOf(address)}`;
}
