/** Converts between the timeline's slider and the moment that the page shows. Pure. */
import { retentionMs } from '../../src/map/history.ts';

/** A moment in the past. Undefined stands for the live view. */
export interface Moment {
  readonly atMs: number;
  /** The time at the slider's right end. It stands still while the past is shown, so that one step undoes another. */
  readonly endMs: number;
}

const sliderStepMs = 10_000;
/** The slider counts whole steps. With fractions, rounding would keep it from reaching the present. */
export const sliderSteps = retentionMs / sliderStepMs;

/** The moment at a position of the slider, but none before `startMs`. */
export function momentAt(position: number, startMs: number, endMs: number): Moment | undefined {
  if (position === sliderSteps) return undefined;
  return { atMs: Math.max(startMs, endMs - (sliderSteps - position) * sliderStepMs), endMs };
}

/** The position of the slider. Only the live view is at its right end. */
export function positionOf(moment: Moment | undefined): number {
  if (moment === undefined) return sliderSteps;
  return sliderSteps - Math.max(1, Math.ceil((moment.endMs - moment.atMs) / sliderStepMs));
}

/**
 * The moment to show for a chosen one. One that has expired becomes the oldest that is left. One that the agent's
 * history lacks, as after a restart, becomes the live view.
 */
export function recordedMoment(
  chosen: Moment | undefined,
  receivedStartMs: number,
  startMs: number,
): Moment | undefined {
  if (chosen === undefined || chosen.atMs < receivedStartMs) return undefined;
  return { ...chosen, atMs: Math.max(chosen.atMs, startMs) };
}
