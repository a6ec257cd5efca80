/** Waits for an agent that is about to end: whoever starts another one right after must not find it. */
import { ok, type Result } from '@hedgerow/core';
import { callAgent } from '../api/index.ts';
import type { Config } from './config/index.ts';
import { waitFor } from './waitFor.ts';

/** True once nothing answers in the run directory and nobody has the state directory open; false when time is up. */
export async function untilEnded(
  { run, state }: Pick<Config, 'run' | 'state'>,
  timeoutMs: number,
): Promise<boolean> {
  const { openState } = await import('../store/index.ts');
  const hasEnded = async (): Promise<Result<boolean>> => {
    const answer = await callAgent(run, 'GET /v1/leave');
    if (answer.ok || answer.error.code !== 'agent-down') return ok(false);
    // The last thing that an agent lets go of.
    const opened = openState(state);
    if (opened.ok) opened.value.store.close();
    return ok(opened.ok || opened.error.code !== 'storage-busy');
  };
  const last = await waitFor(hasEnded, (ended) => ended, timeoutMs);
  return last.ok && last.value;
}
