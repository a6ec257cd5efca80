// Calls while an allocator's daemon is down.

import type { Call, Program } from '../spawner/plan.ts';
import { type Caller, hasSucceeded, mustSucceed } from './caller.ts';
import { formatFigure, type Outage, percentile } from './results.ts';

/** Starts one container, calls `kill`, starts containers until an ADD fails, and then stops the first container. */
export async function measureOutage(
  caller: Caller,
  program: Program,
  kill: () => Promise<void>,
  limitMs: number,
): Promise<Pick<Outage, 'add' | 'del'>> {
  const programs = [program];
  // A burst of one call, because a burst ends at the time limit.
  const callOnce = (verb: string, prefix: string, waitMs = limitMs): Promise<readonly Call[]> =>
    caller.run({ kind: 'burst', verb, programs, prefix, count: 1, limitMs: waitMs });
  mustSucceed('before the outage', await callOnce('ADD', 'before', 60_000));
  await kill();
  const adds = [...(await callOnce('ADD', 'first'))];
  if (adds.every(hasSucceeded)) {
    const job = { kind: 'sequence', verbs: ['ADD'], stopsAtFailure: true } as const;
    adds.push(...(await caller.run({ ...job, programs, prefix: 'down', count: 10_000, limitMs })));
  }
  const successTimesMs = adds.filter(hasSucceeded).map(({ ms }) => ms);
  const failures = adds.filter((call) => !hasSucceeded(call)).map(describeOutcome);
  const successes = `${successTimesMs.length} succeed (p50 ${formatFigure(percentile(successTimesMs, 50))} ms)`;
  return {
    add: [...(successTimesMs.length > 0 ? [successes] : []), ...failures].join('; the next '),
    del: (await callOnce('DEL', 'before')).map(describeOutcome).join(),
  };
}

function describeOutcome(call: Call): string {
  if (call.status === null) return `has not replied after ${call.ms / 1000} s`;
  if (hasSucceeded(call)) return 'succeeds';
  const [, code = 'none'] = /"code":\s*(\d+)/.exec(call.output) ?? [];
  return `fails with code ${code} after ${formatFigure(call.ms)} ms`;
}
