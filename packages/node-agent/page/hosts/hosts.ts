/** The hosts as the first view shows them. Pure. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { ClusterAddress, MissingMember } from '../../src/contract/clusterView.ts';
import type { MemberRow, Snapshot } from '../../src/map/snapshot.ts';
import { probeNetwork, shortContainerId, tunnelNetwork } from '../../src/support/holderNames.ts';
import type { Listing } from '../feed/listing.ts';
import { nameOf } from '../text/names.ts';

/** A container or a durable name, with all its addresses. */
export interface Holder {
  readonly key: string;
  readonly name: string;
  readonly isDurable: boolean;
  readonly addresses: readonly ClusterAddress[];
}

/** One host. */
export interface Host extends MemberRow {
  readonly member: MemberId;
  readonly holders: readonly Holder[];
  readonly tunnelAddresses: readonly string[];
  /** The hosts that it fails to reach. Undefined if that is unknown. */
  readonly unreachable: readonly MemberId[] | undefined;
  readonly missing: MissingMember | undefined;
}

const collator = new Intl.Collator('en', { numeric: true });

/** All hosts: this one, then those that do not answer, then those that miss a running host, and then the rest. */
export function hostsOf(snapshot: Snapshot, listing: Listing): readonly Host[] {
  const { members, durablePools } = snapshot;
  const isShown = ({ pool, network }: ClusterAddress): boolean =>
    !Object.hasOwn(durablePools, pool) && network !== tunnelNetwork && network !== probeNetwork;
  const hosts = Object.entries(members).map(([member, row]): Host => {
    const report = listing.hosts.get(member);
    return {
      ...row,
      member,
      name: nameOf(snapshot, member),
      holders: holdersOf(report?.addresses.filter(isShown) ?? []),
      tunnelAddresses: (report?.addresses ?? [])
        .filter(({ network }) => network === tunnelNetwork)
        .map(({ address }) => address),
      unreachable: unreachableFrom(members, row, report?.unreachable),
      missing: report?.missing,
    };
  });
  const downHosts = new Set(hosts.filter(isDown).map(({ member }) => member));
  function rank(host: Host): number {
    if (host.health === 'here') return 0;
    if (isDown(host)) return 1;
    return host.unreachable?.some((member) => !downHosts.has(member)) ? 2 : 3;
  }
  return hosts.sort((a, b) => rank(a) - rank(b) || collator.compare(a.name, b.name));
}

/** True if the host does not answer the one that serves the page. A connection can outlast a power cut. */
export function isDown({ health, missing }: Host): boolean {
  return health === 'silent' || missing?.reason === 'unreachable';
}

/** Prefers the snapshot to the report, which can be a minute older. */
function unreachableFrom(
  members: Snapshot['members'],
  { health }: MemberRow,
  reported: Host['unreachable'],
): Host['unreachable'] {
  if (health === 'here')
    return Object.keys(members).filter((id) => members[id]?.health === 'silent');
  if (health === 'silent') return undefined;
  return reported?.filter((id) => Object.hasOwn(members, id));
}

/** Groups addresses by their holders, in the order of the names. */
export function holdersOf(rows: readonly ClusterAddress[]): readonly Holder[] {
  const holders = new Map<string, Holder>();
  for (const row of rows) {
    const name = row.pod ?? shortContainerId(row.container);
    const isDurable = row.durable === true;
    // The allocations of one Nomad task group share a name.
    const key = `${row.container} ${name}`;
    const addresses = [...(holders.get(key)?.addresses ?? []), row];
    holders.set(key, { key, name, isDurable, addresses });
  }
  return [...holders.values()].sort((a, b) => collator.compare(a.name, b.name));
}
