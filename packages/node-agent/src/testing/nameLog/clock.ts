/**
 * The name log's clock in the main mix. It runs slower than the reducer's, because heartbeats every 250 ms would take
 * most of a run's CPU time. The log's safety depends on no clock, and its own simulation checks its speed.
 */
import type { World } from '@hedgerow/core/testing';

const slowdownInFaults = 4;
const slowdownAfterFaults = 40;

/** The present time on the name log's clock, in milliseconds. */
export function nameLogNowMs({ nowMs, healedAtMs = nowMs }: World): number {
  return healedAtMs / slowdownInFaults + (nowMs - healedAtMs) / slowdownAfterFaults;
}

/** Calls back after a delay on the name log's clock. */
export function afterNameLogDelay(cluster: World, delayMs: number, action: () => void): void {
  const slowdown = cluster.healedAtMs === undefined ? slowdownInFaults : slowdownAfterFaults;
  cluster.after(delayMs * slowdown, action);
}
