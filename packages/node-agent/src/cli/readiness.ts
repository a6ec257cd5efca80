/** Waiting until the node can allocate, for `status --wait`, `up` and `down`. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { callAgent } from '../api/index.ts';
import type { Status } from '../contract/status.ts';
import { badTimeout, waitFor } from './ask.ts';
import { parseDuration } from './config/index.ts';

/** The most reasons to print for a node that is not ready. There can be one for each peer. */
const mostReasons = 3;

/**
 * Waits until the node can allocate, even if its agent does not answer yet. The node's removal ends the wait only with
 * `unlessRemoved`, because an agent with `--rejoin` can still become ready. Codes: `usage`, `timeout`, `forgotten`.
 */
export async function waitUntilReady(
  runDir: string,
  timeout: string,
  { unlessRemoved = false }: { readonly unlessRemoved?: boolean } = {},
): Promise<Result<unknown>> {
  const timeoutMs = parseDuration(timeout);
  if (timeoutMs === undefined) return badTimeout(timeout);
  let why = '';
  const look = async (): Promise<Result<boolean>> => {
    const answer = await callAgent(runDir, 'GET /v1/status');
    why = answer.ok ? reasonOf(answer.value) : answer.error.message;
    if (!answer.ok) return answer.error.code === 'agent-down' ? ok(false) : answer;
    if (unlessRemoved && removalOf(answer.value)) return refuse('forgotten', why);
    // An `isolated` node allocates too.
    return ok(/^(ready|isolated)$/.test(answer.value.state));
  };
  const last = await waitFor(look, (isReady) => isReady, timeoutMs);
  if (!last.ok || last.value) return last;
  return refuse('timeout', `Not ready within ${timeout}. ${why}`);
}

/** The code of the alarm which says that this node is no longer a member. */
export function removalOf({ alarms }: Status): string | undefined {
  return alarms.find(({ code }) => code === 'forgotten' || code === 'revoked')?.code;
}

function reasonOf({ state, waiting, alarms }: Status): string {
  const reasons = [...alarms, ...waiting].map(({ message }) => message.replace(/\.$/, ''));
  const more = reasons.length - mostReasons;
  const rest = more > 0 ? `; and ${more} more, which "hedgerow status" lists` : '';
  const told = reasons.slice(0, mostReasons).join('; ');
  return `The node is ${state}${told === '' ? '' : `: ${told}${rest}`}.`;
}
