/** The root component: holds the selection and the displayed time, and lays out the panels. */
import type { Prefix } from '@hedgerow/core/address';
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { Snapshot } from '../src/api/map/snapshot.ts';
import type { Feed } from './feed/feed.ts';
import { assignColours, type Colours } from './map/colours.ts';
import { withOthers } from './map/others.ts';
import { sceneOf } from './map/scene.ts';
import { Details } from './panels/details.tsx';
import { Events } from './panels/events.tsx';
import { Members } from './panels/members.tsx';
import { Notices } from './panels/notices.tsx';
import { MemberColours } from './panels/swatch.tsx';
import { Timeline } from './panels/timeline.tsx';
import { TopBar } from './panels/topBar.tsx';
import { Totals } from './panels/totals.tsx';
import type { Choice } from './types.ts';
import { MapPanel } from './view/mapPanel.tsx';
import type { Found } from './words/find.ts';

/** `tick` changes with each update of the feed, to force a render. */
export function App({ feed }: { readonly feed: Feed; readonly tick: number }) {
  const [atMs, setAtMs] = useState<number>();
  const [wish, setWish] = useState('');
  const [choice, choose] = useState<Choice>({});
  const [flight, setFlight] = useState<Prefix>();
  const { now, told } = feed;
  const snapshot = useMemo(() => (atMs === undefined ? now : feed.at(atMs)), [atMs, now, feed]);
  const pool = snapshot.pools[wish] === undefined ? (Object.keys(snapshot.pools)[0] ?? '') : wish;
  const { pools, pieces, blocks } = snapshot;
  const isPast = atMs !== undefined;
  const own = useMemo(() => sceneOf(snapshot, pool), [pools, pieces, blocks, pool]);
  // Show other members' block usage only for the present, because the history does not record it.
  const scene = useMemo(() => own && (isPast ? own : withOthers(own, told)), [own, told, isPast]);
  const colours = useColours(now, snapshot);
  const healths = Object.values(now.members).map(({ health }) => health);
  useTitle(now);

  function go({ member, place }: Found): void {
    if (member !== undefined) choose({ member });
    if (place === undefined || pools[place.pool] === undefined) return;
    setWish(place.pool);
    choose({ place: place.prefix });
    setFlight({ ...place.prefix });
  }

  return (
    <div class={isPast ? 'page past' : 'page'}>
      <TopBar snapshot={snapshot} isHeard={feed.isHeard} pool={pool} onPool={setWish} onGo={go} />
      {scene === undefined ? (
        <main class="map empty">
          {feed.isHeard
            ? 'The cluster has no pools with blocks to draw. Search for a durable name to see its address.'
            : 'Waiting for the agent.'}
        </main>
      ) : (
        <MapPanel
          scene={scene}
          snapshot={snapshot}
          colours={colours}
          fresh={isPast ? [] : feed.fresh}
          choice={choice}
          onChoose={choose}
          flight={flight}
          isPast={isPast}
        />
      )}
      <aside>
        <Notices snapshot={snapshot} />
        {scene !== undefined && (
          <MemberColours.Provider value={colours}>
            <Details {...{ scene, snapshot, choice, isPast }} onChoose={choose} />
            {!isPast && <Totals pool={pool} members={healths.join()} />}
            <Members scene={scene} snapshot={snapshot} chosen={choice.member} onChoose={choose} />
          </MemberColours.Provider>
        )}
        <Events entries={feed.entries} untilMs={atMs} snapshot={snapshot} onGo={go} />
      </aside>
      <Timeline past={feed.past} nowMs={feed.nowMs} atMs={atMs} onAt={setAtMs} />
    </div>
  );
}

/** Current members come first, so that their colours stay the same along the timeline. */
function useColours(now: Snapshot, shown: Snapshot): Colours {
  const idsIn = ({ members, pieces }: Snapshot): ReadonlySet<string> =>
    new Set([...Object.keys(members), ...Object.values(pieces).map(({ owner }) => owner)]);
  const current = useMemo(() => assignColours(idsIn(now)), [now.members, now.pieces]);
  return useMemo(
    () => assignColours(idsIn(shown), current),
    [shown.members, shown.pieces, current],
  );
}

/** Puts the number of alarms into the title, so that a background tab shows it. */
function useTitle({ members, notices }: Snapshot): void {
  const alarms = Object.values(notices).filter(({ kind }) => kind === 'alarm').length;
  const here = Object.values(members).find(({ health }) => health === 'here');
  const title = [alarms > 0 ? `(${alarms}!)` : '', here?.name ?? '', 'Hedgerow']
    .filter(Boolean)
    .join(' ');
  useEffect(() => {
    document.title = title;
  }, [title]);
}
