/**
 * Makes this member obey a restriction of a pool for which it gets no majority: further exclusions, a larger static area, or
 * `disabled=true`. `tasks/publishRestrictions.ts` publishes it later. Any other change needs its majority first.
 */
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import type { PoolRestriction } from '@hedgerow/core/internal/cluster';
import type { PoolAttempt, PoolPlan, PreparedPoolChange } from '../../contract/pools.ts';
import type { Parts } from '../runtime/parts.ts';
import {
  isEmpty,
  joined,
  liftedBy,
  noRestriction,
  restrictionOf,
  settingsOf,
  withLiftedItems,
  without,
} from '../runtime/restrictions.ts';
import { storedAuthority } from '../runtime/storedAuthority.ts';
import { refuseStopped } from './guard.ts';
import { type ChangeRequest, confirmAttempt, isSame, prepareChange } from './poolAttempts.ts';
import { mayReachMajority } from './poolPolls.ts';
import { planPoolChange } from './pools.ts';

/** How long a prepared restriction waits for its caller to confirm it. Milliseconds. */
const attemptLifetimeMs = 600_000;

/** `prepareChange` and `confirmAttempt` for the callers of one member. */
export class PoolChanges {
  /** The restrictions that are prepared, by attempt. */
  readonly #prepared = new Map<string, PoolRestriction>();

  /** See `Agent.preparePool`. */
  async prepare(parts: Parts, asked: ChangeRequest): Promise<Result<PreparedPoolChange>> {
    const { name, writer } = asked;
    const before = ownRestriction(parts, name);
    const lifted = liftedBy(before, asked.changes);
    const changes = withLiftedItems(lifted, asked.changes);
    if (!isEmpty(lifted) && isSame(planPoolChange(parts, name, changes, writer)))
      return withdraw(parts, name, lifted);
    let restriction = noRestriction;
    const prepared = await prepareChange(parts, { ...asked, changes }, (plan) => {
      restriction = restrictionOf(plan) ?? noRestriction;
      const fits = checkFitsBeside(parts, without(before, lifted), plan, writer);
      // The polls take ten seconds to fail.
      return fits.ok && !mayReachMajority(parts) ? addRestriction(parts, name, restriction) : fits;
    });
    if (prepared.ok) this.#remember(prepared.value.attempt, restriction);
    const isKept = !isEmpty(restriction) && !prepared.ok && prepared.error.code === 'no-majority';
    const isDone = prepared.ok || isKept || prepared.error.code === 'same';
    const dropped = dropRestriction(parts, name, isDone ? lifted : without(restriction, before));
    if (!dropped.ok) return dropped;
    return isKept ? (keep(parts, name, restriction) ?? prepared) : prepared;
  }

  /** See `Agent.confirmPool`. */
  async confirm(parts: Parts, published: PoolAttempt, signal: AbortSignal): Promise<Result<void>> {
    const confirmed = await confirmAttempt(parts, published, signal);
    const restriction = this.#prepared.get(published.attempt);
    if (restriction === undefined || parts.shell.isStopped) return confirmed;
    this.#prepared.delete(published.attempt);
    if (confirmed.ok) return dropRestriction(parts, published.pool, restriction);
    const isSilent = confirmed.error.code === 'unconfirmed';
    return isSilent ? (keep(parts, published.pool, restriction) ?? confirmed) : confirmed;
  }

  #remember(attempt: string, restriction: PoolRestriction): void {
    if (isEmpty(restriction)) return;
    this.#prepared.set(attempt, restriction);
    setTimeout(() => this.#prepared.delete(attempt), attemptLifetimeMs).unref();
  }
}

/** The stored restriction must stay publishable, so a new one must fit into the pool's lists beside it. */
function checkFitsBeside(
  parts: Parts,
  stored: PoolRestriction,
  plan: PoolPlan,
  writer: string,
): Result<void> {
  const added = restrictionOf(plan);
  if (added === undefined || isEmpty(stored)) return ok(undefined);
  const both = planPoolChange(parts, plan.after.name, settingsOf(joined(stored, added)), writer);
  return both.ok || isSame(both) ? ok(undefined) : both;
}

/** Stores the restriction, and returns the answer to its caller. Undefined if the disk fails. */
function keep(
  parts: Parts,
  pool: string,
  restriction: PoolRestriction,
): Result<never, Refusal & { readonly isStored: true }> | undefined {
  if (!addRestriction(parts, pool, restriction).ok) return undefined;
  const next = storedAuthority(parts)
    ? 'It publishes the change by itself once a majority answers.'
    : 'It has no authority key of its own, so repeat the change here once a majority answers.';
  const message = `This member has stored the change of pool ${pool}, and obeys it. The others may not, because no majority has confirmed it. ${next}`;
  return { ok: false, error: { code: 'unconfirmed', message, isStored: true } };
}

function withdraw(parts: Parts, pool: string, lifted: PoolRestriction): Result<never> {
  const dropped = dropRestriction(parts, pool, lifted);
  if (!dropped.ok) return dropped;
  const settings = settingsOf(lifted).join(' ');
  return refuse('same', `Withdrew the unconfirmed change of pool ${pool}: ${settings}.`);
}

function ownRestriction({ restrictions }: Parts, pool: string): PoolRestriction {
  return restrictions.byPool.get(pool) ?? noRestriction;
}

function addRestriction(parts: Parts, pool: string, added: PoolRestriction): Result<void> {
  if (isEmpty(added)) return ok(undefined);
  return replace(parts, pool, joined(ownRestriction(parts, pool), added));
}

/** Drops a part of the stored restriction, because it is confirmed or withdrawn. Codes: `storage-...`. */
export function dropRestriction(
  parts: Parts,
  pool: string,
  dropped: PoolRestriction,
): Result<void> {
  const current = ownRestriction(parts, pool);
  if (isEmpty(current) || isEmpty(dropped)) return ok(undefined);
  return replace(parts, pool, without(current, dropped));
}

/** This member's allocators obey the new restriction when this returns. */
function replace(parts: Parts, pool: string, restriction: PoolRestriction): Result<void> {
  // A stopped member has closed its database.
  if (parts.shell.isStopped) return refuseStopped();
  const stored = parts.restrictions.set(pool, restriction);
  if (!stored.ok) return stored;
  // Any input makes the reducer read the pools.
  parts.shell.dispatch({ type: 'membership', entries: [] });
  parts.blocks.publishPools();
  return stored;
}
