/** Commands that call the running agent and print its answer. */
import type { Result } from '@hedgerow/core';
import { type Call, callAgent, type OutputOf } from '../../api/index.ts';
import type { NodeReport } from '../../contract/status.ts';
import { say } from '../answer.ts';
import type { CommandContext } from './types.ts';

/** Prints the result of `callAgent`: as text, or as JSON with `--json`. */
export async function show<T>(
  context: CommandContext,
  call: Promise<Result<T>>,
  text: (answer: T) => string,
): Promise<Result<unknown>> {
  const answer = await call;
  return answer.ok ? say(context, answer.value, text) : answer;
}

/** Calls a route and adds the list of all members, unless the agent is too old to report it. */
export async function askWithNodes<Name extends 'GET /v1/status' | 'GET /v1/map'>(
  run: string,
  route: Name,
  ...input: Call<Name>
): Promise<Result<OutputOf<Name> & { readonly nodes?: readonly NodeReport[] }>> {
  const [answer, nodes] = await Promise.all([
    callAgent(run, route, ...input),
    callAgent(run, 'GET /v1/nodes'),
  ]);
  if (!answer.ok || !nodes.ok) return answer;
  return { ok: true, value: { ...answer.value, nodes: nodes.value } };
}
