/** What each host last reported: its containers, and the hosts that it fails to reach. Pure. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { ClusterAddress, MissingMember } from '../../src/contract/clusterView.ts';
import type { MapAddressPage } from '../../src/map/snapshot.ts';

/** The report of one host. */
interface HostReport {
  readonly addresses: readonly ClusterAddress[];
  /** Undefined if the host did not reply. */
  readonly unreachable?: readonly MemberId[];
  /** Why the host gave no report. `addresses` are then those of its last one. */
  readonly missing?: MissingMember;
}

/** The allocations of the whole cluster. */
export interface Listing {
  readonly hosts: ReadonlyMap<MemberId, HostReport>;
  /** False until every host has been asked once. */
  readonly isComplete: boolean;
  /** True if no quorum has confirmed the names of `durable=only` pools. */
  readonly areNamesStale: boolean;
}

/** The listing before the first reply. */
export const noListing: Listing = { hosts: new Map(), isComplete: false, areNamesStale: false };

/** Combines the pages of one round. A host that did not reply keeps the addresses that the agent remembers, or else those from `before`. */
export function listingOf(pages: readonly MapAddressPage[], before: Listing): Listing {
  const hosts = new Map<MemberId, HostReport & { addresses: ClusterAddress[] }>();
  for (const { member, unreachable } of pages.flatMap((page) => page.reachability ?? []))
    hosts.set(member, { addresses: [], unreachable });
  for (const row of pages.flatMap((page) => page.addresses)) {
    const report = hosts.get(row.node.member);
    if (report === undefined) hosts.set(row.node.member, { addresses: [row] });
    else report.addresses.push(row);
  }
  const allMissing = pages.flatMap((page) => page.missing);
  const lastKnown = pages.flatMap((page) => page.lastKnown ?? []);
  for (const missing of allMissing.filter(({ stale }) => !stale)) {
    const remembered = lastKnown.filter(({ node }) => node.member === missing.member);
    const addresses =
      remembered.length > 0 ? remembered : (before.hosts.get(missing.member)?.addresses ?? []);
    hosts.set(missing.member, { addresses: [...addresses], missing });
  }
  return {
    hosts,
    isComplete: pages.at(-1)?.next === undefined,
    areNamesStale: allMissing.some(({ stale }) => stale),
  };
}
