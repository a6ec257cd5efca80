/** The first view: the hosts, their ranges and containers, and which hosts reach each other. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { ClusterAddress } from '../../src/contract/clusterView.ts';
import type { Snapshot } from '../../src/map/snapshot.ts';
import { missingMemberText } from '../../src/member/wording/clusterTexts.ts';
import { formatList, plural } from '../../src/support/text.ts';
import { type Listing, noListing } from '../feed/listing.ts';
import type { UsageReport } from '../map/reportedUsage.ts';
import { Swatch } from '../panels/swatch.tsx';
import { nameOf } from '../text/names.ts';
import type { MapSelection } from '../types.ts';
import { HolderList } from './holderList.tsx';
import { type Holder, type Host, hostsOf, isDown } from './hosts.ts';
import { maxHostsInTable, Reachability } from './reachability.tsx';
import { type PoolSpace, spaceByHost } from './space.ts';
import { SpaceList } from './spaceList.tsx';

interface Props {
  readonly snapshot: Snapshot;
  readonly listing: Listing;
  /** Undefined for the past. */
  readonly usageReports: ReadonlyMap<MemberId, UsageReport> | undefined;
  readonly isPast: boolean;
  readonly choice: MapSelection;
  readonly onHost: (member: MemberId) => void;
  readonly onAddress: (row: ClusterAddress) => void;
}

export function HostsView(props: Props) {
  const { snapshot, isPast, onHost } = props;
  const listing = isPast ? noListing : props.listing;
  const hosts = useMemo(
    () => hostsOf(snapshot, listing),
    [snapshot.members, snapshot.durablePools, listing],
  );
  const space = useMemo(
    () => spaceByHost(snapshot),
    [snapshot.pools, snapshot.members, snapshot.pieces, snapshot.ranges],
  );
  const initialCount = hosts.length > maxHostsInTable ? 4 : 12;
  return (
    <main class="hosts">
      <h2>{summaryOf(hosts, listing, isPast)}</h2>
      <Reachability hosts={hosts} onHost={onHost} />
      <div class="cards">
        {hosts.map((host) => (
          <Card
            key={host.member}
            {...props}
            listing={listing}
            host={host}
            space={space.get(host.member) ?? []}
            initialCount={initialCount}
          />
        ))}
      </div>
    </main>
  );
}

function summaryOf(hosts: readonly Host[], { isComplete }: Listing, isPast: boolean): string {
  const running = hosts.filter((host) => !isDown(host));
  const downCount = hosts.length - running.length;
  const count = `${plural(hosts.length, 'host')}${downCount === 0 ? '' : ` (${downCount} unreachable)`}`;
  if (isPast) return `${count}. The timeline does not record containers.`;
  if (!isComplete) return `${count}. Listing their containers…`;
  return `${count}, ${countText(running.flatMap(({ holders }) => holders))}`;
}

function countText(holders: readonly Holder[]): string {
  const durable = holders.filter(({ isDurable }) => isDurable).length;
  const containers = plural(holders.length - durable, 'container');
  return durable === 0 ? containers : `${containers}, ${plural(durable, 'durable name')}`;
}

function Card({
  snapshot,
  listing,
  usageReports,
  choice,
  onAddress,
  host,
  space,
  initialCount,
}: Props & {
  readonly host: Host;
  readonly space: readonly PoolSpace[];
  readonly initialCount: number;
}) {
  const { member, name, address, holders, unreachable = [] } = host;
  const element = useRef<HTMLElement>(null);
  const isChosen = choice.member === member;
  useEffect(() => {
    if (isChosen) element.current?.scrollIntoView({ block: 'nearest' });
  }, [isChosen, choice]);
  const unreachableNames = unreachable.map((each) => nameOf(snapshot, each));
  const duplicates = holders
    .flatMap(({ addresses }) => addresses.map((row) => row.address))
    .filter((each) => Object.hasOwn(snapshot.duplicates, each));
  return (
    <article
      ref={element}
      class={isDown(host) ? 'card down' : 'card'}
      aria-label={name}
      aria-current={isChosen}
    >
      <h3>
        <span>
          <Swatch member={member} />
          {name}
        </span>
        <small>{stateText(host)}</small>
      </h3>
      <p>{[address, reportText(host, listing)].filter(Boolean).join(' · ')}</p>
      <SpaceList
        {...{ host, space }}
        localBlocks={snapshot.blocks}
        report={usageReports?.get(member)}
      />
      {unreachableNames.length > 0 && (
        <p class="fault">Cannot reach {formatList(unreachableNames, 3)}</p>
      )}
      {duplicates.length > 0 && <p class="duplicate">In use twice: {formatList(duplicates, 3)}</p>}
      <HolderList holders={holders} initialCount={initialCount} onAddress={onAddress} />
    </article>
  );
}

function stateText(host: Host): string {
  if (host.health === 'here') return 'this host';
  if (host.health === 'gone') return 'forgotten, but still running';
  return isDown(host) ? 'unreachable' : '';
}

function reportText(host: Host, { isComplete, hosts }: Listing): string {
  const { member, holders, missing } = host;
  if (!isComplete && !hosts.has(member)) return '';
  if (missing === undefined && !isDown(host)) return countText(holders);
  if (holders.length > 0) return `last seen with ${countText(holders)}`;
  return missing === undefined ? '' : missingMemberText(missing);
}
