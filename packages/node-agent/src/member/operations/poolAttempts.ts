/** One attempt to change a pool's properties: the check and the polls before an authority signs it, and the polls afterwards. */
import { randomUUID } from 'node:crypto';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { shellSafeName } from '@hedgerow/core/internal/diagnostics';
import { confirmChange, readProperties, reserveBallot } from '@hedgerow/core/internal/membership';
import { findSetting, poolProperties, splitSettings } from '@hedgerow/core/internal/pool';
import type { PoolAttempt, PoolPlan, PreparedPoolChange } from '../../contract/pools.ts';
import { checkStrictOptions, required } from '../../support/options.ts';
import type { Parts } from '../runtime/parts.ts';
import { revokedSelfMessage } from './members.ts';
import { checkPlan } from './poolCheck.ts';
import { proposerOf, runPolls } from './poolPolls.ts';
import { planPoolChange, poolReport } from './pools.ts';
import { checkHasPoolVoter } from './poolVoters.ts';

/** A call of `Agent.preparePool`. */
export interface ChangeRequest {
  readonly name: string;
  readonly changes: readonly string[];
  readonly writer: MemberId;
  readonly isRetry: boolean;
  readonly signal: AbortSignal;
}

const propertyNames = poolProperties.map(({ field }) => field);
const maxNamedMembers = 5;

/** Checks a change, and reserves its sequence number. `onChecked` runs before the first poll, and may refuse the change. */
export async function prepareChange(
  parts: Parts,
  request: ChangeRequest,
  onChecked?: (plan: PoolPlan) => Result<void>,
): Promise<Result<PreparedPoolChange>> {
  const { name, changes, signal } = request;
  const revokedMessage = revokedSelfMessage(parts);
  if (revokedMessage !== undefined) return refuse('revoked', revokedMessage);
  const preview = planRequest(parts, request);
  if (!preview.ok && !isSame(preview)) return preview;
  const voterCheck = checkHasPoolVoter(parts);
  if (!voterCheck.ok) return voterCheck;
  const unused = preview.ok && !request.isRetry ? await checkPlan(parts, preview.value) : ok([]);
  if (!unused.ok) return unused;
  const accepted = preview.ok ? onChecked?.(preview.value) : undefined;
  if (accepted?.ok === false) return accepted;
  const fields = splitSettings(changes).map(({ key }) => findSetting(key)?.field);
  const properties = propertyNames.filter((each) => fields.includes(each));
  const scope = { pool: name, properties, attempt: randomUUID() };
  const proposer = proposerOf(parts);

  const isSettled = await runPolls(parts, readProperties(proposer, scope), signal);
  if ('silent' in isSettled) return refuseNoMajority(parts, request, isSettled.silent);
  const current = planRequest(parts, request);
  if (!current.ok && (isSettled.value || !isSame(current))) return current;

  const ballot = await runPolls(parts, reserveBallot(proposer, scope), signal);
  if ('silent' in ballot) return refuseNoMajority(parts, request, ballot.silent);
  const plan = planRequest(parts, request);
  // A value that the pool seems to have may stem from a change that is about to be replaced, so it is written again.
  const values = {
    ...proposer.pools.changedValues(name, properties),
    ...(plan.ok && plan.value.change.properties),
  };
  if (!plan.ok && (!isSame(plan) || Object.keys(values).length === 0)) return plan;
  const { network } = parts.state.store.identity;
  const change = { network, pool: name, sequence: ballot.value, properties: values };
  const effect = plan.ok ? plan.value : withoutEffect(parts, name);
  return ok({
    ...effect,
    warnings: [...effect.warnings, ...unused.value.map((each) => `warning: ${each}`)],
    change,
    attempt: scope.attempt,
  });
}

/** Plans the changes on this node's copy of the pool. An earlier attempt may have removed an item already. */
function planRequest(
  parts: Parts,
  { name, changes, writer, isRetry }: ChangeRequest,
): Result<PoolPlan> {
  const plan = (settings: readonly string[]) => planPoolChange(parts, name, settings, writer);
  if (!isRetry) return plan(changes);
  const settings = splitSettings(changes).map(
    ({ key, sign = '', value }) => `${key}${sign}=${value}`,
  );
  const isDone = (setting: string): boolean => {
    const alone = setting.includes('-=') ? plan([setting]) : undefined;
    return alone?.ok === false && alone.error.code === 'bad-pool';
  };
  return plan(settings.filter((setting) => !isDone(setting)));
}

/** True if the pool has the planned properties already. */
export function isSame(plan: Result<PoolPlan>): boolean {
  return !plan.ok && plan.error.code === 'same';
}

function withoutEffect(parts: Parts, name: string): Omit<PoolPlan, 'change'> {
  const pool = parts.env.replica.pools.current.get(name);
  if (pool === undefined) throw new Error(`pool ${name} was planned, but does not exist`);
  const report = poolReport(parts, pool);
  return { before: report, after: report, warnings: [] };
}

function refuseNoMajority(
  parts: Parts,
  { name, signal }: ChangeRequest,
  silent: readonly MemberId[],
): Result<never> {
  if (signal.aborted) return refuse('aborted', 'The call was aborted. Nothing was changed.');
  const message = `The change of pool ${name} was neither stored nor sent: ${describeObstacle(parts, silent)}`;
  return refuse('no-majority', message);
}

function describeObstacle(parts: Parts, silent: readonly MemberId[]): string {
  const { members } = parts.env.replica;
  const names = silent.map((member) => shellSafeName(members.get(member)?.name, member));
  const [first] = names;
  const advice = parts.audience.advice;
  if (first === undefined)
    return `no majority of the members could store it. Look for a full disk in ${advice.status}, and repeat the change.`;
  if (names.length === 1)
    return `it needs a majority of the members, and ${first} does not answer. Start it, or ${advice.forget(first)} if it is permanently off. Then repeat the change.`;
  const more = names.length > maxNamedMembers ? ` and ${names.length - maxNamedMembers} more` : '';
  return `it needs a majority of the members, and these do not answer: ${names.slice(0, maxNamedMembers).join(', ')}${more}. Start them, and repeat the change. Only if all of them are permanently off, first ${advice.forgetMajority(names)}.`;
}

/** Polls until a published change holds. Codes: `superseded`, `unconfirmed`. */
export async function confirmAttempt(
  parts: Parts,
  published: PoolAttempt,
  signal: AbortSignal,
): Promise<Result<void>> {
  const checked = checkStrictOptions(published, {
    attempt: required.string,
    pool: required.string,
    sequence: required.number,
    properties: required.strings,
  });
  if (!checked.ok) return checked;
  const { attempt, pool, sequence } = published;
  const properties = propertyNames.filter((name) => published.properties.includes(name));
  if (properties.length === 0)
    return refuse('bad-option', '`properties` must list the keys of `change.properties`.');
  const polling = confirmChange(proposerOf(parts), { pool, properties, attempt }, sequence);
  const holds = await runPolls(parts, polling, signal);
  if ('silent' in holds) {
    const why = signal.aborted
      ? 'the call was aborted. Repeat it.'
      : describeObstacle(parts, holds.silent);
    return refuse(
      'unconfirmed',
      `The change of pool ${pool} was published, but may be lost: ${why}`,
    );
  }
  return holds.value
    ? ok(undefined)
    : refuse(
        'superseded',
        `Another change of pool ${pool} may replace this one. Prepare it again.`,
      );
}
