/** Requests the removal of a pool and waits for it, for `hedgerow pool rm` and `removePool`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { AdditionBody } from '@hedgerow/core/internal/entries';
import type { AdditionPlan } from '../contract/pools.ts';

/** Each look asks the pool's owners. Milliseconds. */
const pollIntervalMs = 250;

/** The agent's methods, however the caller reaches them. */
interface RemovalSteps {
  prepare(): Promise<Result<AdditionPlan>>;
  plan(): Promise<Result<AdditionPlan>>;
  /** Signs and publishes the request. */
  publish(request: AdditionBody): Result<unknown> | Promise<Result<unknown>>;
}

/**
 * Resolves to undefined once the pool is gone. If `signal` aborts first, it resolves to what the removal still waits for.
 * Codes: `superseded`, and those of the steps, except `same`.
 */
export async function removeUntilGone(
  { prepare, plan, publish }: RemovalSteps,
  signal: AbortSignal,
): Promise<Result<string | undefined>> {
  let latest = await prepare();
  if (!latest.ok) return latest.error.code === 'same' ? ok(undefined) : latest;
  const { addition, isAsked } = latest.value;
  const published = isAsked ? ok(undefined) : await publish(addition);
  if (!published.ok) return published;
  for (;;) {
    await sleep(pollIntervalMs);
    latest = await plan();
    if (!latest.ok) return latest.error.code === 'same' ? ok(undefined) : latest;
    if (!latest.value.isAsked && latest.value.addition.sequence > addition.sequence)
      return refuse(
        'superseded',
        `Another change of pool ${addition.pool.name} has cancelled its removal. Repeat the removal.`,
      );
    if (signal.aborted) return ok(latest.value.waits);
  }
}
