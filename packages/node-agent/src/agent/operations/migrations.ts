/**
 * Takes one step of a migration: checks it, publishes a fence statement and, for `begin` and `undo`, waits for the
 * other members to confirm it.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { checkOptions, ok, type Result, refuse } from '@hedgerow/core';
import {
  contains,
  formatPrefix,
  mergePrefixes,
  overlaps,
  type Prefix,
  parseAddress,
  parsePrefix,
  prefixOf,
} from '@hedgerow/core/address';
import {
  clipToPool,
  coversAll,
  type FenceStep,
  isFencePending,
  type MigrationFacts,
  migrationState,
  statementAfterStep,
  unconfirmedMembers,
} from '@hedgerow/core/internal/fence';
import { refuseFence } from '@hedgerow/core/internal/pool';
import type { Pool } from '@hedgerow/core/pool';
import type {
  MigratingMember,
  MigrationMethods,
  MigrationReport,
  MigrationStep,
} from '../../contract/migrations.ts';
import { single } from '../../support/addresses.ts';
import { warnOfUnknown } from '../../support/unknownOptions.ts';
import type { Parts } from '../runtime/parts.ts';
import { allPools } from '../runtime/poolKinds.ts';
import { migrationOf, migrationsOf } from '../status/migrations.ts';
import { withNames } from '../status/reports.ts';
import { type Binding, type Kinds, stopped } from './guard.ts';
import {
  checkEnd,
  checkMembers,
  checkUnused,
  tooOld,
  unconfirmed,
  unreachable,
} from './migratingMembers.ts';

/** The fields of all kinds of `MigrationStep`. */
const stepOptions = [
  'pool',
  'step',
  'range',
  'isPartial',
  'isImport',
  'isNewPool',
  'own',
  'held',
  'force',
  'abandon',
  'ignoreBlind',
];

/** Creates the agent's methods for migrations. */
export function migrationMethods({ parts, ending }: Binding): MigrationMethods {
  return {
    migrations: () => migrationsOf(parts),
    migrate: async (step) => {
      const optionsCheck = checkOptions({ step }, { step: 'an object' });
      if (!optionsCheck.ok) return optionsCheck;
      warnOfUnknown('migrate', step, stepOptions);
      const taken = ending.aborted ? stopped() : await migrate(parts, step, ending);
      return ending.aborted && !taken.ok ? stopped() : taken;
    },
  };
}

/** The time limit of a step. It leaves room for a last check of 1 s within the 10 s that commands wait for the API. */
const stepTimeoutMs = 8_000;
const pollIntervalMs = 20;
const spreadMs = 3_000;
/** An agent that has just connected announces its feature level within this time. */
const announceMs = 3_000;
/** The time allowed for the members' last search for orphaned addresses, which follows the end of a migration. */
const finalScanMs = 1_000;

/** Waits for a condition. False when the time of this call is up or the agent has stopped. */
type Until = (condition: () => boolean) => Promise<boolean>;

type Fencing = Extract<FenceStep, { range: unknown }>;

/** See `Agent.migrate`. */
async function migrate(
  parts: Parts,
  request: MigrationStep,
  stopped: AbortSignal,
): Promise<Result<MigrationReport>> {
  const { admissions } = parts.env.replica;
  const step = readStep(request, allPools(parts), admissions.mayOrder(parts.state.key.member));
  if (!step.ok) return step;
  const deadlineMs = performance.now() + stepTimeoutMs;
  const until: Until = async (condition) => {
    while (!stopped.aborted && !condition() && performance.now() < deadlineMs)
      await sleep(pollIntervalMs);
    return !stopped.aborted && condition();
  };
  const { pool } = request;
  const checked = request.step === 'end' ? await checkEnd(parts, request) : ok(undefined);
  if (!checked.ok) return refuse(checked.error.code, withNames(parts, checked.error.message));
  const done =
    step.value.step === 'begin' || step.value.step === 'undo'
      ? await fence(parts, request, step.value, until)
      : await state(parts, pool, step.value, until);
  if (!done.ok) return refuse(done.error.code, withNames(parts, done.error.message));
  if (request.step === 'end') await untilSpread(parts, pool, until);
  // Scan the host again: the import has claimed the held addresses whose containers still run.
  if (request.step === 'imported') await parts.tasks.kernel.check();
  const report = migrationOf(parts, pool);
  return report === undefined
    ? refuse('not-migrating', `Pool ${pool} has no migration.`)
    : ok(report);
}

/**
 * Waits briefly for connected members to confirm the end of a migration, and to hold any orphaned addresses. The report
 * then names only the members that have a problem.
 */
async function untilSpread(parts: Parts, pool: string, until: Until): Promise<void> {
  const untilMs = performance.now() + spreadMs;
  const isBehind = ({ member, isConfirmed }: MigratingMember): boolean =>
    !isConfirmed && parts.shell.state.peers.get(member)?.connected === true;
  await until(
    () => performance.now() >= untilMs || !migrationOf(parts, pool)?.members.some(isBehind),
  );
  const scanDeadlineMs = performance.now() + finalScanMs;
  if (positionIn(parts, pool).members().length > 1)
    await until(() => performance.now() >= scanDeadlineMs);
}

function positionIn({ shell, env }: Parts, pool: string): MigrationFacts {
  return migrationState(shell.state, env, pool);
}

/** Takes a migration step, and waits until its fence statement is stored and plugins have the new fence. */
async function state(
  parts: Parts,
  pool: string,
  step: FenceStep,
  until: Until,
): Promise<Result<void>> {
  const node = parts.shell.state;
  const isIdle = (): boolean =>
    node.booted && !node.isInDoubt && !isFencePending(node) && parts.poolFiles.isFencePublished();
  // Check in a loop, because another call may take a migration step just after the wait ends.
  while (!isIdle()) if (!(await until(isIdle))) return notReady();
  const next = statementAfterStep(positionIn(parts, pool), step);
  if (!next.ok) return refuse(next.error.code, `${next.error.message} Nothing was changed.`);
  parts.shell.dispatch({ type: 'migration', pool, step });
  return (await until(isIdle)) ? ok(undefined) : notReady();
}

function notReady(): Result<never> {
  return refuse(
    'not-ready',
    'This host cannot record the step: it is still starting, is in quarantine, or cannot write to its database or run directory. "hedgerow status" shows which. Then repeat this command.',
  );
}

async function fence(
  parts: Parts,
  request: MigrationStep,
  step: Fencing,
  until: Until,
): Promise<Result<void>> {
  const { pool } = request;
  const now = (): MigrationFacts => positionIn(parts, pool);
  const isUndo = step.step === 'undo';
  const wasOwn = coversAll(now().fence?.own ?? [], step.range);
  const allowed = statementAfterStep(now(), step);
  if (!allowed.ok)
    return refuse(allowed.error.code, `${allowed.error.message} Nothing was changed.`);
  const absent = (): readonly string[] => unreachable(parts, now(), step.range);
  if (!(await until(() => absent().length === 0)))
    return unconfirmed(pool, absent(), 'Nothing was changed.');
  const announcedMs = performance.now() + announceMs;
  await until(() => tooOld(parts).length === 0 || performance.now() >= announcedMs);
  const able = await checkMembers(parts, now(), step.range);
  const stated = able.ok ? await state(parts, pool, step, until) : able;
  if (!stated.ok) return stated;
  const isLifted = (): boolean => !coversAll(now().fence?.range ?? [], step.range);
  await until(() => isLifted() || unconfirmedMembers(now(), isUndo).length === 0);
  if (isLifted()) return lifted(now());
  const missing = unconfirmedMembers(now(), isUndo);
  if (missing.length > 0) return unconfirmed(pool, missing, 'The fence stays in place meanwhile.');
  const isChecked = request.step === 'undo' && request.force !== true && !wasOwn;
  return isChecked ? checkUnused(parts, now(), step.range) : ok(undefined);
}

/**
 * Returns the refusal for a fence that did not take effect. Either an operator ended the migration meanwhile, or the
 * pool is already in use and this node is not an operator.
 */
function lifted({ pool, fence }: MigrationFacts): Result<never> {
  if (fence?.state === 'ended') {
    return refuse(
      'not-migrating',
      `An operator ended the migration of pool ${pool} while this command ran. Repeat it to begin another one.`,
    );
  }
  return refuse(
    'not-operator',
    `Only an operator may fence pool ${pool}, because it is already in use. Run "hedgerow migration begin ${pool}" on an operator host, then repeat this command.`,
  );
}

const fieldsOf: Readonly<Record<MigrationStep['step'], Kinds>> = {
  begin: {
    range: 'a list of texts?',
    isNewPool: 'true or false?',
    isPartial: 'true or false?',
    isImport: 'true or false?',
  },
  imported: { own: 'a list of texts?', held: 'a list of texts?' },
  hold: { held: 'a list of texts' },
  release: { held: 'a list of texts' },
  undo: { range: 'a list of texts', force: 'true or false?' },
  end: { force: 'true or false?', abandon: 'true or false?', ignoreBlind: 'true or false?' },
};

/**
 * Validates and parses a migration step. An operator (`isOperator`) may also fence a pool that has not been added yet.
 * Codes: `bad-option`, `unknown-pool`.
 */
function readStep(
  step: MigrationStep,
  pools: readonly Pool[],
  isOperator: boolean,
): Result<FenceStep> {
  if (!Object.hasOwn(fieldsOf, step.step)) {
    return refuse('bad-option', `step must be one of ${Object.keys(fieldsOf).join(', ')}.`);
  }
  const optionsCheck = checkOptions<Readonly<Record<string, unknown>>>(step, {
    pool: 'a text',
    step: 'a text',
    ...fieldsOf[step.step],
  });
  if (!optionsCheck.ok) return optionsCheck;
  const pool = pools.find(({ name }) => name === step.pool);
  if (pool?.durable) return refuseFence();
  if (pool !== undefined) return inPool(step, prefixOf(pool.prefix));
  if (step.step === 'begin' && step.isNewPool === true && /^[a-z0-9-]{1,63}$/.test(step.pool)) {
    if (isOperator) return inPool(step, undefined);
    return refuse(
      'not-operator',
      'Only an operator may fence a new pool. Run this command on an operator host.',
    );
  }
  const names = pools.map(({ name }) => name).join(', ');
  return refuse('unknown-pool', `No pool is named "${step.pool}". There are: ${names}.`);
}

function inPool(step: MigrationStep, pool: Prefix | undefined): Result<FenceStep> {
  if (step.step === 'end') return ok(step);
  if (step.step === 'begin' || step.step === 'undo') {
    const range = readRange(step.range ?? (pool === undefined ? [] : [formatPrefix(pool)]), pool);
    if (range.ok && range.value.length === 0) return refuse('bad-option', 'The range is empty.');
    return range.ok ? ok({ ...step, range: range.value }) : range;
  }
  const held = readAddresses(step.held ?? [], pool);
  if (!held.ok) return held;
  if (step.step !== 'imported') return ok({ step: step.step, held: held.value });
  const own = readRange(step.own ?? [], pool);
  return own.ok ? ok({ step: 'imported', own: own.value, held: held.value }) : own;
}

function readRange(texts: readonly string[], pool: Prefix | undefined): Result<readonly Prefix[]> {
  const range: Prefix[] = [];
  for (const text of texts) {
    const prefix = parsePrefix(text);
    if (!prefix.ok) return refuse('bad-option', `range: ${prefix.error.message}`);
    if (pool !== undefined && !overlaps(pool, prefix.value)) return outside(text, pool);
    range.push(prefix.value);
  }
  return ok(mergePrefixes(pool === undefined ? range : clipToPool(pool, range)));
}

function readAddresses(
  texts: readonly string[],
  pool: Prefix | undefined,
): Result<readonly Prefix[]> {
  const addresses: Prefix[] = [];
  for (const text of texts) {
    const address = parseAddress(text);
    if (!address.ok) return refuse('bad-option', `held: ${address.error.message}`);
    if (pool !== undefined && !contains(pool, address.value)) return outside(text, pool);
    addresses.push(single(address.value));
  }
  return ok(addresses);
}

function outside(text: string, pool: Prefix): Result<never> {
  return refuse('bad-option', `${text} is outside the pool, which is ${formatPrefix(pool)}.`);
}
