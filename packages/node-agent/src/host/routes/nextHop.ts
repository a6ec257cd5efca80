/**
 * Chooses the next hop among a member's announced addresses. The kernel accepts only one on a network of this host. Among those, the
 * address of a connection is preferred, because it is known to work. An address at which only another member is connected is
 * skipped: hosts behind NAT may announce the same one.
 */
import { contains, formatAddress, parseAddress } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import type { HostNetwork } from './networks.ts';

/** What is known of this host and its connections when routes are made. */
interface Surroundings {
  /** All addresses of this host: a route by one of them would lead nowhere. */
  readonly own: ReadonlySet<string>;
  readonly networks: readonly Pick<HostNetwork, 'address' | 'prefix'>[];
  /** Where members are connected from or to. */
  readonly connected: ReadonlyMap<MemberId, readonly string[]>;
}

/** Chooses next hops, and keeps a working choice while its member is unreachable. */
export interface NextHops {
  /** One of the addresses that `member` announces, all of one family; undefined when none leads there. */
  choose(member: MemberId, told: readonly string[], surroundings: Surroundings): string | undefined;
  /** Drops the choices for all other members. */
  keep(members: { has(member: MemberId): boolean }): void;
}

/** Starts without remembered choices. */
export function createNextHops(): NextHops {
  const worked = new Map<string, string>();
  const connectedHosts = new WeakMap<Surroundings, ReadonlySet<string>>();
  return {
    choose(member, told, surroundings) {
      const { own, networks, connected } = surroundings;
      const hosts = connectedHosts.get(surroundings) ?? new Set([...connected.values()].flat());
      connectedHosts.set(surroundings, hosts);
      const now = connected.get(member) ?? [];
      const isOfAnother = (address: string): boolean =>
        !now.includes(address) && hosts.has(address);
      const key = `${member} ${told[0]?.includes(':') === true ? 6 : 4}`;
      // An interface without a cable has addresses too, which `own` may lack.
      const here = new Set([...own, ...networks.map(({ address }) => formatAddress(address))]);
      const last = worked.get(key);
      const others = told.filter(
        (address) => !here.has(address) && (address === last || !isOfAnother(address)),
      );
      const near = others.filter((address) => isOn(networks, address));
      // If none is on a local network, the kernel decides: it also knows point-to-point links.
      const able = near.length > 0 ? near : others;
      const reached = able.find((address) => now.includes(address));
      if (reached !== undefined) worked.set(key, reached);
      return reached ?? able.find((address) => address === last) ?? able[0];
    },
    keep(members) {
      for (const key of worked.keys()) if (!members.has(key.slice(0, -2))) worked.delete(key);
    },
  };
}

function isOn(networks: Surroundings['networks'], text: string): boolean {
  const address = parseAddress(text);
  return address.ok && networks.some(({ prefix }) => contains(prefix, address.value));
}
