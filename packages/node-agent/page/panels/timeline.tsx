/** The timeline of the last hour: shows the changes per minute, and lets the user view any past moment. */
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { retentionMs } from '../../src/map/history.ts';
import type { HistoryData } from '../../src/map/snapshot.ts';
import { type Moment, momentAt, positionOf, sliderSteps } from '../feed/moments.ts';
import { clockText } from '../text/names.ts';

interface Props {
  readonly past: HistoryData;
  /** Reads the agent's clock. In a quiet cluster, the last render can be minutes ago. */
  readonly clock: () => number;
  /** The moment that is shown; undefined for now. */
  readonly moment: Moment | undefined;
  readonly onSeek: (moment: Moment | undefined) => void;
}

const minuteMs = 60_000;
const minutes = retentionMs / minuteMs;
/** The replay speed (one hour in 30 s), and the interval between its frames. */
const [replaySpeed, stepMs] = [120, 80];

export function Timeline({ past, clock, moment, onSeek }: Props) {
  const [isPlaying, setPlaying] = useState(false);
  const atMs = moment?.atMs;
  const endMs = (): number => moment?.endMs ?? clock();
  const advanceReplay = useRef<() => void>(() => {});
  advanceReplay.current = () => {
    const nowMs = clock();
    const nextMs = (atMs ?? Math.max(past.startMs, nowMs - retentionMs)) + stepMs * replaySpeed;
    if (nextMs < nowMs) return onSeek({ atMs: nextMs, endMs: nowMs });
    onSeek(undefined);
    setPlaying(false);
  };
  useEffect(() => {
    if (!isPlaying) return;
    const timer = setInterval(() => advanceReplay.current(), stepMs);
    return () => clearInterval(timer);
  }, [isPlaying]);
  return (
    <footer class="timeline">
      <button
        type="button"
        aria-pressed={isPlaying}
        title="Replay the last hour in 30 seconds"
        onClick={() => setPlaying(!isPlaying)}
      >
        {isPlaying ? '❚❚' : '▶'}
      </button>
      <div class="hour">
        <Bars past={past} endMs={endMs()} />
        <input
          type="range"
          aria-label="Time shown"
          aria-valuetext={atMs === undefined ? 'now' : clockText(atMs, true)}
          min={0}
          max={sliderSteps}
          value={positionOf(moment)}
          onInput={({ currentTarget }) =>
            onSeek(momentAt(currentTarget.valueAsNumber, past.startMs, endMs()))
          }
        />
      </div>
      {atMs === undefined ? (
        <output>now</output>
      ) : (
        <button type="button" class="back" onClick={() => onSeek(undefined)}>
          {clockText(atMs, true)} · back to now
        </button>
      )}
    </footer>
  );
}

/** One bar of changes per minute. The scale is logarithmic, so that one grant is visible beside a cluster's start. */
function Bars({ past, endMs }: { readonly past: HistoryData; readonly endMs: number }) {
  const endMinute = Math.floor(endMs / minuteMs);
  const { changes } = past;
  const counts = useMemo(
    () => changesPerMinute(past, endMinute),
    [changes, changes.length, endMinute],
  );
  return (
    <div class="bars" aria-hidden="true">
      {counts.map((count, at) => (
        <i key={at} style={{ height: `${Math.min(100, Math.log2(1 + count) * 12)}%` }} />
      ))}
    </div>
  );
}

function changesPerMinute({ changes }: HistoryData, endMinute: number): readonly number[] {
  const counts = Array.from({ length: minutes }, () => 0);
  for (const { atMs, set } of changes) {
    const at = minutes - 1 - (endMinute - Math.floor(atMs / minuteMs));
    const rows = Object.keys(set.pieces ?? {}).length + Object.keys(set.blocks ?? {}).length;
    if (counts[at] !== undefined) counts[at] += rows;
  }
  return counts;
}
