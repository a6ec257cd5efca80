/** Waits for an agent that gives out addresses. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Agent } from '../../contract/agent.ts';
import { givesAddresses } from '../status/givesAddresses.ts';

/** See `Agent.untilReady`. `ending`: aborted when the agent stops. */
export function untilReady(
  agent: Pick<Agent, 'status' | 'on' | 'off'>,
  ending: AbortSignal,
  signal: AbortSignal = ending,
): Promise<Result<void>> {
  return new Promise((resolve) => {
    const end = (result: Result<void>): void => {
      agent.off('ready', onReady);
      for (const each of [ending, signal]) each.removeEventListener('abort', onAbort);
      resolve(result);
    };
    const onReady = (): void => end(ok(undefined));
    const onAbort = (): void =>
      end(
        ending.aborted
          ? stopped()
          : refuse('aborted', 'The caller aborted the wait for this node to become ready.'),
      );
    if (ending.aborted || signal.aborted) return onAbort();
    if (givesAddresses(agent.status().state)) return onReady();
    agent.on('ready', onReady);
    for (const each of [ending, signal]) each.addEventListener('abort', onAbort);
  });
}

/** What an agent answers that was stopped. */
export function stopped(): ReturnType<typeof refuse<'stopped'>> {
  return refuse(
    'stopped',
    'This agent was stopped. Containers keep their addresses. To continue, create a new agent with the same state directory.',
  );
}
