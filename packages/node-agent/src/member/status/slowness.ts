/** The warning about a slow disk or event loop. A single stall, such as a paused VM, never raises it. */
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import { loopDelays } from '../../support/loopDelay.ts';
import { diskSyncTimes, type Timings } from '../../support/timings.ts';

/** A sync or a delay of the event loop counts as slow from this duration on. */
const slowThresholdMs = 1000;
/** The disk is slow if this many of the latest syncs were. The window is long, because an idle node rarely syncs. */
const diskThreshold = { count: 3, windowMs: 300_000 };
/** The event loop is slow after this many stalls that add up to `totalMs`. */
const loopThreshold = { count: 5, totalMs: 20_000, windowMs: 60_000 };

/** Returns at most one warning. The disk comes first, because its syncs also stall the event loop. */
export function slowWarnings(
  stateDir: string,
  syncs: Timings = diskSyncTimes,
  delays: Timings = loopDelays,
): readonly Condition[] {
  const slowSyncs = syncs.within(diskThreshold.windowMs).filter((ms) => ms >= slowThresholdMs);
  if (slowSyncs.length >= diskThreshold.count)
    return [warning('slow', 'disk', { path: stateDir, longestMs: maxDurationMs(slowSyncs) })];
  const stalls = delays.within(loopThreshold.windowMs).filter((ms) => ms >= slowThresholdMs);
  const totalMs = stalls.reduce((sum, ms) => sum + ms, 0);
  if (stalls.length < loopThreshold.count || totalMs < loopThreshold.totalMs) return [];
  return [warning('slow', 'event-loop', { longestMs: maxDurationMs(stalls) })];
}

function maxDurationMs(durations: readonly number[]): number {
  return Math.round(Math.max(...durations));
}
