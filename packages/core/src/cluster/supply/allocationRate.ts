/**
 * Estimates a pool's allocation rate on this node, and how many free addresses it calls for.
 *
 * Invariant: `level` is about the number of allocations within the last `supplyLeadTimeMs`; `headroom` is the highest level so
 * far, halved every `headroomHalfLifeMs`. So a steady r allocations a second call for r times the lead time, and a burst of n
 * calls for another n, for some minutes.
 */
import type { Tuning } from '../contract/index.ts';
import type { AllocationRate } from '../state/index.ts';

/** The number of extra free addresses that a burst of allocations calls for halves after this time. */
export const headroomHalfLifeMs = 300_000;
/** The interval at which the agent counts allocated addresses. */
export const usageEveryMs = 1_000;

/** How long a killed or upgraded agent is usually down. Plugins must allocate from open blocks meanwhile. */
const agentDowntimeMs = 30_000;

/**
 * Returns how long the free addresses in open blocks must last at the current allocation rate. They must outlast an
 * agent restart. They must also last until a new block arrives, even if the usage report is stale and two donors time
 * out.
 */
export function supplyLeadTimeMs({ requestTimeoutMs }: Pick<Tuning, 'requestTimeoutMs'>): number {
  return Math.max(agentDowntimeMs, usageEveryMs + 2 * requestTimeoutMs);
}

/**
 * Adds `allocations` new allocations to the estimate of the allocation rate. Earlier allocations decay exponentially, with a
 * time constant of `decayMs` milliseconds.
 */
export function addAllocations(
  rate: AllocationRate,
  allocations: number,
  nowMs: number,
  decayMs: number,
): AllocationRate {
  const elapsedMs = Math.max(0, nowMs - rate.atMs);
  const decayedAllocations = rate.level * Math.exp(-elapsedMs / decayMs) + allocations;
  return {
    level: decayedAllocations,
    headroom: Math.max(headroomAt(rate, nowMs), decayedAllocations),
    atMs: nowMs,
  };
}

/** Returns how many free addresses the recent allocation rate calls for. */
function headroomAt({ headroom, atMs }: AllocationRate, nowMs: number): number {
  return headroom * 2 ** (-Math.max(0, nowMs - atMs) / headroomHalfLifeMs);
}

/**
 * The number of free addresses below which a block opens: `lowFree`, raised by the allocation rate up to `highFree`.
 * Blocks are withdrawn only while `highFree` remain, so a withdrawal never triggers another opening.
 */
export function lowWatermark(
  rate: AllocationRate,
  { lowFree, highFree }: Pick<Tuning, 'lowFree' | 'highFree'>,
  nowMs: number,
): number {
  return Math.max(lowFree, Math.min(highFree, Math.ceil(headroomAt(rate, nowMs))));
}
