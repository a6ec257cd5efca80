/**
 * Computes the routes to other members from the ownership view and their announcements, without I/O. Each prefix is
 * routed to a host address of its owner.
 *
 * Adjacent prefixes of one owner are merged, so that the kernel holds as few routes as possible.
 */

import { isIP } from 'node:net';
import {
  contains,
  covers,
  formatPrefix,
  halves,
  mergePrefixes,
  type Prefix,
  parseAddress,
  prefixOf,
} from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { MemberBody } from '@hedgerow/core/internal/entries';
import type { OwnershipView } from '@hedgerow/core/internal/ownership';
import type { Pool } from '@hedgerow/core/internal/pool';
import { isPodBridge } from '../../containers/networks/containerBridges.ts';
import type { HostNetwork } from '../../containers/networks/networks.ts';
import type { Route } from '../../support/routeTable.ts';

/** Another member's prefix to which this node cannot make a route, with the reason. */
interface UnroutablePrefix {
  readonly prefix: string;
  readonly owner: MemberId;
  readonly reason: string;
  /**
   * Set if the prefix's owner has not announced itself yet. Existing routes to the prefix are then kept, because one
   * that an earlier installation left may still be right.
   */
  readonly isUnannounced?: true;
  /** Set if every address that the owner announced belongs to this host or to another member. */
  readonly isAddressTaken?: true;
  /** Set if only one of the owner and this node encrypts its traffic. */
  readonly isOtherMode?: true;
}

/** Chooses the next hop among the addresses that a member announced in one family. Undefined if none leads to it. */
export type NextHopChooser = (member: MemberId, announced: readonly string[]) => string | undefined;

/** Builds routes through a tunnel whose outer packets have this family. */
export interface TunnelRouter {
  readonly family: 4 | 6;
  route(prefix: string, owner: MemberId, host: string): Route;
}

/** The routes to other members, and the prefixes that cannot have one. */
export interface DesiredRoutes {
  readonly routes: readonly Route[];
  readonly unroutable: readonly UnroutablePrefix[];
}

/**
 * Computes the routes to all prefixes that members other than `self` own. By default, the next hop is the owner's first
 * announced address. A revoked member gets no route, nor does one for which `conflictWith` gives a reason.
 */
export function desiredRoutes(
  view: Pick<OwnershipView, 'pools' | 'pieces'>,
  members: ReadonlyMap<MemberId, Pick<MemberBody, 'nodeAddresses'>>,
  self: MemberId,
  hopTo: NextHopChooser = (_member, [first]) => first,
  isMember: (owner: MemberId) => boolean = () => true,
  tunnel?: TunnelRouter,
  conflictWith: (owner: MemberId) => string | undefined = () => undefined,
): DesiredRoutes {
  const routes: Route[] = [];
  const unroutable: UnroutablePrefix[] = [];
  const all = view.pools.flatMap((pool) => [...view.pieces(pool)]);
  for (const [owner, pieces] of Map.groupBy(all, (piece) => piece.owner)) {
    if (owner === self) continue;
    const addresses = members.get(owner)?.nodeAddresses;
    const conflict = isMember(owner) ? conflictWith(owner) : undefined;
    for (const prefix of mergePrefixes(pieces.map((piece) => prefixOf(piece.prefix)))) {
      const text = formatPrefix(prefix);
      const family = tunnel?.family ?? prefix.family;
      const announced = (addresses ?? []).filter((address) => isIP(address) === family);
      const via = isMember(owner) ? hopTo(owner, announced) : undefined;
      if (conflict !== undefined)
        unroutable.push({ prefix: text, owner, reason: conflict, isOtherMode: true });
      else if (via !== undefined)
        routes.push(tunnel?.route(text, owner, via) ?? { prefix: text, via });
      else if (isMember(owner)) {
        const unannouncedText = `${owner} has not announced its host address yet`;
        const reason =
          addresses === undefined ? unannouncedText : noHopReason(owner, family, announced);
        const unannouncedFlag = addresses === undefined ? { isUnannounced: true as const } : {};
        const addressTakenFlag = announced.length > 0 && { isAddressTaken: true as const };
        unroutable.push({ prefix: text, owner, reason, ...unannouncedFlag, ...addressTakenFlag });
      } else {
        const reason = `its owner ${owner} is no longer a member: run "hedgerow forget" to reclaim its addresses`;
        unroutable.push({ prefix: text, owner, reason });
      }
    }
  }
  return { routes, unroutable };
}

/**
 * Returns the missing routes that an operator must repair. An unreachable member whose address another host has taken was
 * probably replaced, and is reported only as unreachable. A member that differs in encryption is reported once.
 */
export function routeProblems(
  unroutable: readonly UnroutablePrefix[],
  isUnreachable: (member: MemberId) => boolean,
): readonly Pick<UnroutablePrefix, 'prefix' | 'reason' | 'isOtherMode'>[] {
  const lastByOwner = new Map(unroutable.map((each) => [each.owner, each]));
  return unroutable
    .filter((each) => !each.isOtherMode || lastByOwner.get(each.owner) === each)
    .filter(({ owner, isAddressTaken }) => !(isAddressTaken && isUnreachable(owner)))
    .map(({ prefix, reason, isOtherMode }) => ({
      prefix,
      reason,
      ...(isOtherMode && { isOtherMode }),
    }));
}

function noHopReason(owner: MemberId, family: 4 | 6, announced: readonly string[]): string {
  if (announced.length === 0) {
    return (
      `${owner} announced no IPv${family} host address: start its agent with one in \`nodeAddresses\`, or disable ` +
      'routes for this pool ("hedgerow pool set NAME routes=none")'
    );
  }
  return (
    `${owner} announced only addresses that this host or another host also has (${announced.join(', ')}): start its agent ` +
    'with a unique address in `nodeAddresses`'
  );
}

/**
 * Drops the routes into pools with `routes=none`, and into networks that this host is on. Such a route would send the traffic for
 * the router and the neighbours through another node, and fail with that node.
 */
export function filterRoutable(
  { routes, unroutable }: DesiredRoutes,
  pools: readonly Pool[],
  networks: readonly HostNetwork[],
): DesiredRoutes {
  const isRouted = (text: string, via?: string): boolean => {
    const prefix = prefixOf(text);
    const pool = pools.find((each) => covers(prefixOf(each.prefix), prefix));
    if (pool?.routes === 'none') return false;
    return !networks.some((network) => isOnLocalNetwork(network, prefix, pool, via));
  };
  const wanted = routes.filter(({ prefix, via, tunnel }) => isRouted(prefix, tunnel?.host ?? via));
  // Split a route into halves if a container bridge has the same prefix, because only longer prefixes beat its route.
  const localPrefixes = new Set(networks.map(({ prefix }) => formatPrefix(prefix)));
  const splitIfLocalPrefix = (route: Route): readonly Route[] => {
    const parts = localPrefixes.has(route.prefix) ? halves(prefixOf(route.prefix)) : undefined;
    return parts?.map((half) => ({ ...route, prefix: formatPrefix(half) })) ?? [route];
  };
  return {
    routes: wanted.flatMap(splitIfLocalPrefix),
    unroutable: unroutable.filter(({ prefix }) => isRouted(prefix)),
  };
}

function isOnLocalNetwork(
  network: HostNetwork,
  prefix: Prefix,
  pool: Pool | undefined,
  via: string | undefined,
): boolean {
  if (!covers(network.prefix, prefix)) return false;
  if (pool === undefined || !isPodBridge(network, pool)) return true;
  // If the next hop is on the bridge too, the bridge is the network between the hosts, and not only a pod bridge.
  const hop = via === undefined ? undefined : parseAddress(via);
  return hop?.ok === true && contains(network.prefix, hop.value);
}
