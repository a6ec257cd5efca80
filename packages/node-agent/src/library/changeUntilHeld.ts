/** Repeats a change of a pool's properties until it holds. `setPool` and `hedgerow pool set` differ only in how they reach the agent. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { PoolAttempt, PoolPlan, PreparedPoolChange } from '../contract/pools.ts';

/** The three steps of one attempt. */
interface PoolChangeSteps {
  prepare(isRetry: boolean): Promise<Result<PreparedPoolChange>>;
  publish(change: PoolPlan['change']): Result<unknown> | Promise<Result<unknown>>;
  confirm(attempt: PoolAttempt): Promise<Result<unknown>>;
}

const maxAttempts = 20;
/** The longest pause grows by this many milliseconds with each attempt, so that concurrent calls come apart. */
const pauseStepMs = 150;

/** Returns the plan of the first attempt. Codes: `unconfirmed`, and those of the steps, with `same` if nothing had to change. */
export async function changeUntilHeld(steps: PoolChangeSteps): Promise<Result<PoolPlan>> {
  let firstPlan: PoolPlan | undefined;
  for (let attempts = 1; attempts <= maxAttempts; attempts += 1) {
    const prepared = await steps.prepare(firstPlan !== undefined);
    if (!prepared.ok) {
      if (firstPlan === undefined) return prepared;
      const { code } = prepared.error;
      if (code === 'same') return ok(firstPlan);
      return code === 'no-majority' || code === 'aborted' ? refuseUnconfirmed() : prepared;
    }
    const { attempt, ...plan } = prepared.value;
    firstPlan ??= plan;
    const published = await steps.publish(plan.change);
    if (!published.ok) return published;
    const { pool, sequence, properties } = plan.change;
    const confirmed = await steps.confirm({
      attempt,
      pool,
      sequence,
      properties: Object.keys(properties),
    });
    if (confirmed.ok) return ok(firstPlan);
    if (confirmed.error.code !== 'superseded') return confirmed;
    await sleep(Math.random() * attempts * pauseStepMs);
  }
  return refuseUnconfirmed();
}

function refuseUnconfirmed(): Result<never> {
  return refuse(
    'unconfirmed',
    'The change was published, but a concurrent change of the pool may have replaced it. Repeat it.',
  );
}
