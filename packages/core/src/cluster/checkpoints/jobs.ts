/**
 * Spreads the long computations of a checkpoint over several steps, one computation at a time. Other inputs are handled
 * in between, so a job only computes: a later step decides with its result, on the state of that moment.
 */

import { runSlice, type Work } from '../../work.ts';
import type { CheckpointJob, Turn } from '../state/index.ts';
import { checkpointState } from './state.ts';

/** Runs `work`, and then `onDone` in the step in which it ends. For a short computation, that is this step. */
export function startJob<T>(
  turn: Turn,
  work: Work<T>,
  onDone: (turn: Turn, result: T) => void,
): void {
  function* job(): CheckpointJob<Turn> {
    const result = yield* work;
    return (laterTurn) => onDone(laterTurn, result);
  }
  if (checkpointState(turn).jobs.push(job()) === 1) advanceJob(turn);
}

/** True while a computation is unfinished. */
export function isComputing(turn: Turn): boolean {
  return checkpointState(turn).jobs.length > 0;
}

/** Does one step's share of the oldest computation. */
export function advanceJob(turn: Turn): void {
  const { jobs, itemsPerStep } = checkpointState(turn);
  const completion = jobs[0] && runSlice(jobs[0] as CheckpointJob<Turn>, itemsPerStep);
  if (completion === undefined) return;
  jobs.shift();
  completion.value(turn);
}
