/** Waiting until the node can allocate, for `status --wait`, `up` and `down`. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { callAgent } from '../api/index.ts';
import type { Status } from '../contract/status.ts';
import { badTimeout, type OnWait, waitFor } from './agentCalls.ts';
import { parseDuration } from './config/index.ts';

/** The most reasons to print for a node that is not ready. There can be one for each peer. */
const maxListedReasons = 3;

interface WaitOptions {
  /**
   * Ends the wait once the node is removed or quarantined. By default it goes on, because `--rejoin` or an operator can
   * still make the node ready.
   */
  readonly unlessStuck?: boolean;
  readonly onWait?: OnWait;
}

/**
 * Waits until the node can allocate, even if its agent does not answer yet. Codes: `usage`, `timeout`, those of
 * `onWait`, and with `unlessStuck`, `forgotten` and `quarantined`.
 */
export async function waitUntilReady(
  runDir: string,
  timeout: string,
  { unlessStuck = false, onWait }: WaitOptions = {},
): Promise<Result<unknown>> {
  const timeoutMs = parseDuration(timeout);
  if (timeoutMs === undefined) return badTimeout(timeout);
  let why = '';
  const poll = async (): Promise<Result<boolean>> => {
    const answer = await callAgent(runDir, 'GET /v1/status');
    const ready = answer.ok ? checkReady(answer.value, unlessStuck) : answer;
    if (ready.ok) return ok(true);
    if (!['agent', 'agent-down', 'not-ready'].includes(ready.error.code)) return ready;
    why = ready.error.message;
    const waitResult = await onWait?.(ready.error);
    return waitResult?.ok === false ? waitResult : ok(false);
  };
  const last = await waitFor(poll, (isReady) => isReady, timeoutMs);
  if (!last.ok || last.value) return last;
  return refuse('timeout', `Not ready within ${timeout}. ${why}`);
}

function checkReady(status: Status, unlessStuck: boolean): Result<void> {
  if (unlessStuck && removalAlarmCode(status)) return refuse('forgotten', notReadyReason(status));
  // An `isolated` node allocates too.
  if (status.state === 'ready' || status.state === 'isolated') return ok(undefined);
  const isStuck = unlessStuck && status.state === 'quarantined';
  return refuse(isStuck ? 'quarantined' : 'not-ready', notReadyReason(status));
}

/** The code of the alarm which says that this node is no longer a member. */
export function removalAlarmCode({ alarms }: Status): string | undefined {
  return alarms.find(({ code }) => code === 'forgotten' || code === 'revoked')?.code;
}

function notReadyReason({ state, waiting, alarms }: Status): string {
  const reasons = [...alarms, ...waiting].map(({ message }) => message.replace(/\.$/, ''));
  const omittedCount = reasons.length - maxListedReasons;
  const moreText =
    omittedCount > 0 ? `; and ${omittedCount} more, which "hedgerow status" lists` : '';
  const reasonsText = reasons.slice(0, maxListedReasons).join('; ');
  return `The host is ${state}${reasonsText === '' ? '' : `: ${reasonsText}${moreText}`}.`;
}
