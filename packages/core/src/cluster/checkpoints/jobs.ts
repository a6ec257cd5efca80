/**
 * Spreads the long computations of a checkpoint over several steps, one computation at a time. Other inputs are handled
 * in between, so a job only computes: a later step decides with its result, on the state of that moment.
 */

import { runSlice, type Work } from '../../work.ts';
import type { Job, Turn } from '../state/index.ts';
import { checkpointsOf } from './state.ts';

/** Runs `work`, and then `done` in the step in which it ends. For a short computation, that is this step. */
export function startJob<T>(
  turn: Turn,
  work: Work<T>,
  done: (turn: Turn, result: T) => void,
): void {
  function* job(): Job<Turn> {
    const result = yield* work;
    return (later) => done(later, result);
  }
  if (checkpointsOf(turn).jobs.push(job()) === 1) advanceJob(turn);
}

/** True while a computation is unfinished. */
export function isComputing(turn: Turn): boolean {
  return checkpointsOf(turn).jobs.length > 0;
}

/** Does one step's share of the oldest computation. */
export function advanceJob(turn: Turn): void {
  const { jobs, itemsPerStep } = checkpointsOf(turn);
  const ended = jobs[0] && runSlice(jobs[0] as Job<Turn>, itemsPerStep);
  if (ended === undefined) return;
  jobs.shift();
  ended.value(turn);
}
