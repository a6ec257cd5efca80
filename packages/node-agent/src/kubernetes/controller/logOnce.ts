/** Keeps a loop from logging the same problem in every round. */
import type { Log } from '../../member/index.ts';

/** Returns a function that logs each problem once, when it first appears. */
export function createProblemLogger(log: Log): (problems: readonly string[]) => void {
  let logged: readonly string[] = [];
  return (problems) => {
    for (const problem of problems) if (!logged.includes(problem)) log.warn({}, problem);
    logged = problems;
  };
}
