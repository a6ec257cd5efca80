/**
 * Chooses the next hop among a member's announced addresses. It prefers an address at which the member is connected,
 * then the last address that worked, then an address on a network of this host. It skips an untried address at which
 * only another member is connected, because hosts behind NAT may announce the same address.
 */
import { contains, formatAddress, parseAddress } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { HostNetwork } from '../../containers/networks/networks.ts';
import { familyOf } from '../../support/addresses.ts';

/** What is known of this host and its connections when routes are made. */
interface HostContext {
  /** All addresses of this host. None of them can be the next hop to another member. */
  readonly own: ReadonlySet<string>;
  readonly networks: readonly Pick<HostNetwork, 'address' | 'prefix'>[];
  /** The remote addresses of this node's connections, by member. */
  readonly connected: ReadonlyMap<MemberId, readonly string[]>;
}

/** An address that is known to lead to a member. */
export interface WorkingHop {
  readonly member: MemberId;
  readonly address: string;
}

/** Chooses next hops, and keeps a working choice while its member is unreachable. */
export interface NextHopTracker {
  /**
   * Chooses the next hop from `announced`, the addresses of one family that the member announces. Returns undefined if none
   * can lead to the member.
   */
  choose(member: MemberId, announced: readonly string[], context: HostContext): string | undefined;
  /** Records an address that is known to lead to the member. */
  remember(member: MemberId, address: string): void;
  /** Returns the next hop of this address family that last worked for the member. */
  last(member: MemberId, family: 4 | 6): string | undefined;
  remembered(): readonly WorkingHop[];
  /** Drops the remembered next hop of each member that is not in `members`. */
  retainMembers(members: { has(member: MemberId): boolean }): void;
}

/**
 * Creates a chooser of next hops that remembers none yet. `reach` is `on-link` for plain routes, and `routed` for
 * tunnel endpoints, which may be behind a router.
 */
export function createNextHopTracker(reach: 'on-link' | 'routed' = 'on-link'): NextHopTracker {
  const workingHops = new Map<string, WorkingHop>();
  const lastHop: NextHopTracker['last'] = (member, family) =>
    workingHops.get(`${member} ${family}`)?.address;
  const remember: NextHopTracker['remember'] = (member, address) => {
    workingHops.set(`${member} ${familyOf(address)}`, { member, address });
  };
  const connectedHosts = new WeakMap<HostContext, ReadonlySet<string>>();
  return {
    remember,
    last: lastHop,
    remembered: () => [...workingHops.values()],
    choose(member, announced, context) {
      const { own, networks, connected } = context;
      const hosts = connectedHosts.get(context) ?? new Set([...connected.values()].flat());
      connectedHosts.set(context, hosts);
      const connectedAt = connected.get(member) ?? [];
      const belongsToOther = (address: string): boolean =>
        !connectedAt.includes(address) && hosts.has(address);
      // Also count the addresses of unplugged interfaces as this host's, because `own` may lack them.
      const localAddresses = new Set([
        ...own,
        ...networks.map(({ address }) => formatAddress(address)),
      ]);
      const last = lastHop(member, familyOf(announced[0] ?? ''));
      const eligibleAddresses = announced.filter(
        (address) => !localAddresses.has(address) && (address === last || !belongsToOther(address)),
      );
      const onLink = eligibleAddresses.filter((address) => isOnNetwork(networks, address));
      // Prefer addresses on a local network. If there is none, let the kernel decide: it also knows point-to-point
      // links.
      const candidates = reach === 'on-link' && onLink.length > 0 ? onLink : eligibleAddresses;
      const previous = candidates.filter((address) => address === last);
      const rankedAddresses = [...previous, ...onLink, ...candidates];
      const connectedHop = rankedAddresses.find((address) => connectedAt.includes(address));
      if (connectedHop !== undefined) remember(member, connectedHop);
      return connectedHop ?? rankedAddresses[0];
    },
    retainMembers(members) {
      for (const [key, { member }] of workingHops)
        if (!members.has(member)) workingHops.delete(key);
    },
  };
}

function isOnNetwork(networks: HostContext['networks'], text: string): boolean {
  const address = parseAddress(text);
  return address.ok && networks.some(({ prefix }) => contains(prefix, address.value));
}
