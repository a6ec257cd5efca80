/** The root component: holds the selection and the displayed time, and lays out the panels. */
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { Snapshot } from '../src/map/snapshot.ts';
import type { Feed } from './feed/feed.ts';
import { noListing } from './feed/listing.ts';
import { type Moment, recordedMoment } from './feed/moments.ts';
import { conflictsOf, forgottenMembers } from './hosts/conflicts.ts';
import { HostsView } from './hosts/hostsView.tsx';
import { useListing } from './hosts/useListing.ts';
import { assignColours, type Colours } from './map/colours.ts';
import { withReportedBlocks } from './map/reportedUsage.ts';
import { type Scene, sceneOf } from './map/scene.ts';
import { Details } from './panels/details.tsx';
import { Events } from './panels/events.tsx';
import { Members } from './panels/members.tsx';
import { Notices } from './panels/notices.tsx';
import { Pins } from './panels/pins.tsx';
import { StaleBanner } from './panels/staleBanner.tsx';
import { MemberColours } from './panels/swatch.tsx';
import { Timeline } from './panels/timeline.tsx';
import { TopBar } from './panels/topBar.tsx';
import { Totals } from './panels/totals.tsx';
import { useNavigation } from './useNavigation.ts';
import { DurablePool } from './view/durablePool.tsx';
import { MapPanel } from './view/mapPanel.tsx';

/** `tick` changes with each update of the feed, to force a render. */
export function App({ feed }: { readonly feed: Feed; readonly tick: number }) {
  const [chosenMoment, setChosenMoment] = useState<Moment>();
  const { now, past, usageReports, connection } = feed;
  const moment = recordedMoment(chosenMoment, feed.receivedStartMs, past.startMs);
  const atMs = moment?.atMs;
  const snapshot = useMemo(() => (atMs === undefined ? now : feed.at(atMs)), [atMs, now, feed]);
  const { view, pool, choice, zoomTarget, onView, onPool, onChoose, onNavigate, onAddress } =
    useNavigation(snapshot);
  const isPast = atMs !== undefined;
  const scene = useScene(snapshot, pool, isPast ? undefined : usageReports);
  const needsListing = view === 'hosts' || scene === undefined || forgottenMembers(now).length > 0;
  const listing = useListing(connection === 'open' && needsListing);
  const conflicts = conflictsOf(snapshot, isPast ? noListing : listing, pool);
  const colours = useColours(now, snapshot);
  const healths = Object.values(now.members).map(({ health }) => health);
  const commonProps = { snapshot, conflicts, choice, isPast, onChoose };
  useTitle(now);

  function mainArea() {
    if (healths.length === 0) return <main class="map empty">Waiting for the agent.</main>;
    if (view === 'hosts')
      return (
        <HostsView
          {...commonProps}
          listing={listing}
          usageReports={isPast ? undefined : usageReports}
          onHost={(member) => onChoose({ member })}
          onAddress={onAddress}
        />
      );
    if (scene === undefined)
      return <DurablePool {...{ pool, listing, isPast, choice, onAddress }} />;
    return (
      <MapPanel
        {...{ ...commonProps, scene, colours, zoomTarget }}
        recentTransfers={isPast ? [] : feed.recentTransfers}
      />
    );
  }

  return (
    <div class={isPast ? 'page past' : 'page'}>
      <TopBar {...{ snapshot, listing, connection, view, pool, onView, onPool, onNavigate }} />
      <MemberColours.Provider value={colours}>
        {mainArea()}
        <aside>
          {view === 'addresses' && scene && <Details {...commonProps} scene={scene} />}
          <Notices snapshot={snapshot} />
          {view === 'addresses' && (
            <>
              {!isPast && <Totals pool={pool} members={healths.join()} />}
              <Pins snapshot={snapshot} pool={pool} />
              {scene && (
                <Members {...{ scene, snapshot, onChoose }} selectedMember={choice.member} />
              )}
            </>
          )}
          <Events
            entries={feed.entries}
            untilMs={atMs}
            snapshot={snapshot}
            onNavigate={onNavigate}
          />
        </aside>
      </MemberColours.Provider>
      <Timeline past={past} clock={() => feed.nowMs} moment={moment} onSeek={setChosenMoment} />
      <StaleBanner sinceMs={feed.staleSinceMs} connection={connection} />
    </div>
  );
}

/** Lays out the pool. `reports` is undefined for the past, because the history does not record other members' usage. */
function useScene(
  snapshot: Snapshot,
  pool: string,
  reports: Feed['usageReports'] | undefined,
): Scene | undefined {
  const { pools, pieces, ranges, blocks } = snapshot;
  const local = useMemo(() => sceneOf(snapshot, pool), [pools, pieces, ranges, blocks, pool]);
  return useMemo(
    () => (local && reports ? withReportedBlocks(local, reports) : local),
    [local, reports],
  );
}

/** Current members come first, so that their colours stay the same along the timeline. */
function useColours(now: Snapshot, shown: Snapshot): Colours {
  const memberIds = ({ members, pieces }: Snapshot): ReadonlySet<string> =>
    new Set([...Object.keys(members), ...Object.values(pieces).map(({ owner }) => owner)]);
  const current = useMemo(() => assignColours(memberIds(now)), [now.members, now.pieces]);
  return useMemo(
    () => assignColours(memberIds(shown), current),
    [shown.members, shown.pieces, current],
  );
}

/** Puts the number of alarms into the title, so that a background tab shows it. */
function useTitle({ members, notices }: Snapshot): void {
  const alarms = Object.values(notices).filter(({ kind }) => kind === 'alarm').length;
  const localMember = Object.values(members).find(({ health }) => health === 'here');
  const title = [alarms > 0 ? `(${alarms}!)` : '', localMember?.name ?? '', 'Hedgerow']
    .filter(Boolean)
    .join(' ');
  useEffect(() => {
    document.title = title;
  }, [title]);
}
