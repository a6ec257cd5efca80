/** Calls to the running agent: printing an answer, and polling until a condition holds. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import { type CallArguments, callAgent, type OutputOf } from '../api/index.ts';
import type { NodeReport } from '../contract/status.ts';
import type { CommandContext } from './commands/types.ts';
import { printResult } from './output.ts';

/** Prints the result of `callAgent`: as text, or as JSON with `--json`. */
export async function printAnswer<T>(
  context: CommandContext,
  call: Promise<Result<T>>,
  format: (answer: T) => string,
): Promise<Result<unknown>> {
  const answer = await call;
  return answer.ok ? printResult(context, answer.value, format) : answer;
}

/** Calls a route and adds the list of all members. */
export async function callWithNodes<Name extends 'GET /v1/status' | 'GET /v1/map'>(
  runDir: string,
  route: Name,
  ...input: CallArguments<Name>
): Promise<Result<OutputOf<Name> & { readonly nodes: readonly NodeReport[] }>> {
  const [answer, nodes] = await Promise.all([
    callAgent(runDir, route, ...input),
    callAgent(runDir, 'GET /v1/nodes'),
  ]);
  if (!answer.ok) return answer;
  if (!nodes.ok) return nodes;
  return { ok: true, value: { ...answer.value, nodes: nodes.value } };
}

const pollIntervalMs = 250;

/** Polls until `isDone` holds, `poll` refuses, or the time is up. Returns the last answer. */
export async function waitFor<T>(
  poll: () => Promise<Result<T>>,
  isDone: (answer: T) => boolean,
  timeoutMs: number,
): Promise<Result<T>> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const answer = await poll();
    if (!answer.ok || isDone(answer.value) || performance.now() >= deadlineMs) return answer;
    await sleep(pollIntervalMs);
  }
}

/** The refusal of a `--timeout` that is not a duration. */
export function badTimeout(text: string): Result<never> {
  return refuse('usage', `--timeout must be a duration, such as 5m, not "${text}".`);
}

/** Called with the reason each time that a wait goes on. A refusal ends the wait. */
export type OnWait = (reason: Refusal) => Promise<Result<void>>;

/** Repeats a call while it fails because the agent is restarting: its API is then closed, and its database may be locked. */
export async function retryAcrossRestart<T>(
  call: () => Promise<Result<T>>,
  timeoutMs: number,
  onWait?: OnWait,
): Promise<Result<T>> {
  const attempt = async (): Promise<Result<Result<T>>> => {
    const answer = await call();
    if (answer.ok) return ok(answer);
    if (!['agent-down', 'storage-busy'].includes(answer.error.code)) return answer;
    const waitResult = await onWait?.(answer.error);
    return waitResult?.ok === false ? waitResult : ok(answer);
  };
  const last = await waitFor(attempt, (answer) => answer.ok, timeoutMs);
  return last.ok ? last.value : last;
}
