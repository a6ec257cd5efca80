/**
 * Publishes this member's unconfirmed restrictions of pools, through the same check and polls as any change, until a majority has
 * confirmed them. It needs the authority key in the state directory. Without that, they stay until an operator repeats the change.
 */
import { ok, type Result } from '@hedgerow/core';
import type { PoolRestriction } from '@hedgerow/core/internal/cluster';
import { encodeEntry, signProperties } from '@hedgerow/core/internal/entries';
import { publishMembership } from '../operations/members.ts';
import { dropRestriction } from '../operations/ownRestrictions.ts';
import { confirmAttempt, prepareChange } from '../operations/poolAttempts.ts';
import { mayReachMajority } from '../operations/poolPolls.ts';
import { planPoolChange } from '../operations/pools.ts';
import type { Parts } from '../runtime/parts.ts';
import { settingsOf } from '../runtime/restrictions.ts';
import { storedAuthority } from '../runtime/storedAuthority.ts';
import type { Task } from '../runtime/tasks.ts';
import { intervalTask, skipIfRunning } from './schedule.ts';

/** How often the task looks for a majority, and how long it pauses after a failed attempt. Milliseconds. */
const [checkIntervalMs, retryPauseMs] = [1_000, 10_000];

/** Creates the task. */
export function publishRestrictions(parts: Parts): Task {
  const stopping = new AbortController();
  const { signal } = stopping;
  let nextAttemptMs = 0;
  const publishAll = skipIfRunning(async () => {
    const { byPool } = parts.restrictions;
    if (byPool.size === 0 || performance.now() < nextAttemptMs || !mayReachMajority(parts)) return;
    for (const [pool, restriction] of byPool) {
      const published = await publish(parts, pool, restriction, signal);
      if (signal.aborted) return;
      if (published.ok) continue;
      nextAttemptMs = performance.now() + retryPauseMs;
      parts.log.warn({ pool }, `cannot publish a restriction yet: ${published.error.message}`);
    }
  });
  const timer = intervalTask(checkIntervalMs, publishAll);
  return {
    start: timer.start,
    stop() {
      timer.stop();
      stopping.abort();
    },
  };
}

/** Makes one attempt. */
async function publish(
  parts: Parts,
  pool: string,
  restriction: PoolRestriction,
  signal: AbortSignal,
): Promise<Result<void>> {
  if (!parts.env.replica.pools.current.has(pool)) return dropRestriction(parts, pool, restriction);
  const signer = storedAuthority(parts);
  // Any authority's id suffices to learn that another member has published the same.
  const writer = signer?.member ?? parts.env.replica.admissions.authorities.current[0] ?? '';
  const request = { name: pool, changes: settingsOf(restriction), writer, isRetry: false, signal };
  if (signer === undefined && planPoolChange(parts, pool, request.changes, writer).ok)
    return ok(undefined);
  const prepared = await prepareChange(parts, request);
  if (signal.aborted) return ok(undefined);
  if (!prepared.ok)
    return prepared.error.code === 'same' ? dropRestriction(parts, pool, restriction) : prepared;
  // An operator may have withdrawn the restriction meanwhile.
  if (signer === undefined || parts.restrictions.byPool.get(pool) !== restriction)
    return ok(undefined);
  const { change, attempt } = prepared.value;
  const published = publishMembership(parts, [encodeEntry(signProperties(signer, change))]);
  if (!published.ok) return published;
  const properties = Object.keys(change.properties);
  const { sequence } = change;
  const confirmed = await confirmAttempt(parts, { attempt, pool, sequence, properties }, signal);
  return confirmed.ok && !signal.aborted ? dropRestriction(parts, pool, restriction) : confirmed;
}
