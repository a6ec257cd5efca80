/**
 * Over which of its addresses a member's host is reached. The kernel takes only one on a network that this host is on itself,
 * though connections may go over routers. Of several the one by which it is connected is known to work; hosts may tell others
 * first, and some, such as those of NAT, are the same on many hosts. One at which only another member is connected is none:
 * whoever tells it sends its traffic to somebody else's host.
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

/** Chooses next hops, and keeps to a choice that worked while its member is away. */
export interface NextHops {
  /** One of the addresses that `member` tells, all of one family; undefined when none leads there. */
  choose(member: MemberId, told: readonly string[], surroundings: Surroundings): string | undefined;
  /** Drops the choices for all other members. */
  keep(members: { has(member: MemberId): boolean }): void;
}

/** Knows of no connection at first. */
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
      // Where none is near, the kernel has the last word: it knows links that have no network, such as tunnels.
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
