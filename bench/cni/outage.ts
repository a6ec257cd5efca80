// Calls while an allocator's daemon is down.

import type { Call, Program } from '../spawner/plan.ts';
import { type Caller, hasSucceeded, mustSucceed } from './caller.ts';

/** Starts one container, calls `kill`, starts containers until an ADD fails, and then stops the first container. Returns the outcome in words. */
export async function measureOutage(
  caller: Caller,
  program: Program,
  kill: () => Promise<void>,
  limitMs: number,
): Promise<string> {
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
  const served = adds.filter(hasSucceeded).length;
  const canDelete = (await callOnce('DEL', 'before')).every(hasSucceeded);
  return `${served} more ADDs succeeded, and a DEL ${canDelete ? 'did too' : 'did not'}`;
}
