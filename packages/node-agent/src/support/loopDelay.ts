/**
 * Measures how late the event loop runs a timer. Node's `monitorEventLoopDelay` keeps only a histogram, which cannot
 * tell a recent delay from an old one.
 */
import { Timings } from './timings.ts';

/** A shorter interval would see shorter stalls, and cost an idle agent more CPU. */
const sampleIntervalMs = 1000;

/** How late each sample of the last minute was. */
export const loopDelays: Timings = new Timings(60);

const samplerUsers = new Set<object>();
let timer: NodeJS.Timeout | undefined;

/** Samples the delay until every caller has called the function that it got. */
export function sampleLoopDelay(): () => void {
  const user = {};
  if (samplerUsers.size === 0) scheduleSample();
  samplerUsers.add(user);
  return () => {
    samplerUsers.delete(user);
    if (samplerUsers.size > 0) return;
    clearTimeout(timer);
    loopDelays.clear();
  };
}

function scheduleSample(): void {
  const dueMs = performance.now() + sampleIntervalMs;
  timer = setTimeout(() => {
    scheduleSample();
    loopDelays.record(Math.max(0, performance.now() - dueMs));
  }, sampleIntervalMs).unref();
}
