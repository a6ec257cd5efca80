/**
 * Takes one step of a migration: checks it, publishes a fence statement and, for `begin` and `undo`, waits for the
 * other members to confirm it.
 */

import { ok, type Result, refuse } from '@hedgerow/core';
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
import { isFencePending, migrationState } from '@hedgerow/core/internal/cluster';
import {
  clipToPool,
  coversAll,
  type FenceStep,
  type MigrationFacts,
  statementAfterStep,
  unconfirmedMembers,
} from '@hedgerow/core/internal/fence';
import type { Pool } from '@hedgerow/core/internal/pool';
import { refuseDurableOnlyMigration } from '@hedgerow/core/internal/pool';
import { hostOf } from '../containers/feature.ts';
import type {
  MigratingMember,
  MigrationMethods,
  MigrationReport,
  MigrationStep,
} from '../contract/migrations.ts';
import { type ArgumentSchemas, refuseStopped } from '../member/operations/guard.ts';
import type { Parts } from '../member/runtime/parts.ts';
import { allPools } from '../member/runtime/poolKinds.ts';
import { withMemberNames } from '../member/status/reports.ts';
import { hostPrefix } from '../support/addresses.ts';
import { checkOptionNames, checkOptions, optional, required } from '../support/options.ts';
import { waitUntil } from '../support/waitUntil.ts';
import { importedRangesAfter, storeImportedRanges } from './importedRanges.ts';
import {
  checkMembersCanConfirm,
  checkMigrationEnd,
  checkRangeUnused,
  refuseUnconfirmed,
  unreachableForFence,
} from './migratingMembers.ts';
import { migrationReport, migrationReports } from './status.ts';

/** The fields of all kinds of `MigrationStep`. */
const stepFieldNames = [
  'pool',
  'step',
  'range',
  'isPartial',
  'isImport',
  'isNewPool',
  'subnets',
  'own',
  'held',
  'force',
  'abandon',
  'ignoreBlind',
];

/** Creates the agent's methods for migrations. */
export function migrationMethods(parts: Parts, stopSignal: AbortSignal): MigrationMethods {
  return {
    migrations: () => migrationReports(parts),
    migrate: async (step) => {
      const optionsCheck = checkOptions({ step }, { step: required.object });
      if (!optionsCheck.ok) return optionsCheck;
      const namesCheck = checkOptionNames(step, stepFieldNames);
      if (!namesCheck.ok) return namesCheck;
      const result = stopSignal.aborted ? refuseStopped() : await migrate(parts, step, stopSignal);
      return stopSignal.aborted && !result.ok ? refuseStopped() : result;
    },
  };
}

/** The time limit of a step. It leaves room for a last check of 1 s within the 10 s that commands wait for the API. */
const stepTimeoutMs = 8_000;
const pollIntervalMs = 20;
const propagationTimeoutMs = 3_000;
/** The time allowed for the members' last search for orphaned addresses, which follows the end of a migration. */
const finalScanMs = 1_000;

/** Waits for a condition. False when the time of this call is up or the agent has stopped. */
type WaitInStep = (condition: () => boolean) => Promise<boolean>;

type RangeStep = Extract<FenceStep, { range: unknown }>;

/** See `Agent.migrate`. */
async function migrate(
  parts: Parts,
  request: MigrationStep,
  stopSignal: AbortSignal,
): Promise<Result<MigrationReport>> {
  const { admissions } = parts.env.replica;
  const step = readStep(request, allPools(parts), admissions.mayOrder(parts.state.key.member));
  if (!step.ok) return step;
  const deadlineMs = performance.now() + stepTimeoutMs;
  const waitInStep: WaitInStep = async (condition) => {
    const timeoutMs = deadlineMs - performance.now();
    await waitUntil(() => stopSignal.aborted || condition(), {
      timeoutMs,
      intervalMs: pollIntervalMs,
    });
    return !stopSignal.aborted && condition();
  };
  const { pool } = request;
  const importedRanges = importedRangesAfter(parts, request);
  if (!importedRanges.ok) return importedRanges;
  const checked = request.step === 'end' ? await checkMigrationEnd(parts, request) : ok(undefined);
  if (!checked.ok) return refuse(checked.error.code, withMemberNames(parts, checked.error.message));
  const result =
    step.value.step === 'begin' || step.value.step === 'undo'
      ? await raiseFence(parts, request, step.value, waitInStep)
      : await recordStep(parts, pool, step.value, waitInStep);
  if (!result.ok) return refuse(result.error.code, withMemberNames(parts, result.error.message));
  const stored = storeImportedRanges(parts, importedRanges.value);
  if (!stored.ok) return stored;
  if (request.step === 'end') await awaitEndConfirmations(parts, pool, waitInStep);
  // Scan the host again: the import has claimed the held addresses whose containers still run.
  if (request.step === 'imported') await hostOf(parts)?.watchers.kernel.check();
  const report = migrationReport(parts, pool);
  return report === undefined
    ? refuse('not-migrating', `Pool ${pool} has no migration.`)
    : ok(report);
}

/**
 * Waits briefly for connected members to confirm the end of a migration, and to hold any orphaned addresses. The report
 * then names only the members that have a problem.
 */
async function awaitEndConfirmations(
  parts: Parts,
  pool: string,
  waitInStep: WaitInStep,
): Promise<void> {
  const untilMs = performance.now() + propagationTimeoutMs;
  const isBehind = ({ member, isConfirmed }: MigratingMember): boolean =>
    !isConfirmed && parts.shell.state.peers.get(member)?.connected === true;
  await waitInStep(
    () => performance.now() >= untilMs || !migrationReport(parts, pool)?.members.some(isBehind),
  );
  const scanDeadlineMs = performance.now() + finalScanMs;
  if (migrationFactsOf(parts, pool).members().length > 1)
    await waitInStep(() => performance.now() >= scanDeadlineMs);
}

function migrationFactsOf({ shell, env }: Parts, pool: string): MigrationFacts {
  return migrationState(shell.state, env, pool);
}

/** Takes a migration step, and waits until its fence statement is stored and plugins have the new fence. */
async function recordStep(
  parts: Parts,
  pool: string,
  step: FenceStep,
  waitInStep: WaitInStep,
): Promise<Result<void>> {
  const nodeState = parts.shell.state;
  const isIdle = (): boolean =>
    nodeState.booted &&
    !nodeState.isInDoubt &&
    !isFencePending(nodeState) &&
    hostOf(parts)?.poolFiles.isFencePublished() !== false;
  // Check in a loop, because another call may take a migration step just after the wait ends.
  while (!isIdle()) if (!(await waitInStep(isIdle))) return refuseNotReady();
  const nextStatement = statementAfterStep(migrationFactsOf(parts, pool), step);
  if (!nextStatement.ok)
    return refuse(nextStatement.error.code, `${nextStatement.error.message} Nothing was changed.`);
  parts.shell.dispatch({ type: 'migration', pool, step });
  return (await waitInStep(isIdle)) ? ok(undefined) : refuseNotReady();
}

function refuseNotReady(): Result<never> {
  return refuse(
    'not-ready',
    'This host cannot record the step: it is still starting, is in quarantine, or cannot write to its database or run directory. "hedgerow status" shows which. Then repeat this command.',
  );
}

async function raiseFence(
  parts: Parts,
  request: MigrationStep,
  step: RangeStep,
  waitInStep: WaitInStep,
): Promise<Result<void>> {
  const { pool } = request;
  const currentFacts = (): MigrationFacts => migrationFactsOf(parts, pool);
  const isUndo = step.step === 'undo';
  const wasOwnRange = coversAll(currentFacts().fence?.own ?? [], step.range);
  const stepCheck = statementAfterStep(currentFacts(), step);
  if (!stepCheck.ok)
    return refuse(stepCheck.error.code, `${stepCheck.error.message} Nothing was changed.`);
  const listUnreachable = (): readonly string[] =>
    unreachableForFence(parts, currentFacts(), step.range);
  if (!(await waitInStep(() => listUnreachable().length === 0)))
    return refuseUnconfirmed(pool, listUnreachable(), 'Nothing was changed.');
  const membersCheck = await checkMembersCanConfirm(parts, currentFacts(), step.range);
  const recordResult = membersCheck.ok
    ? await recordStep(parts, pool, step, waitInStep)
    : membersCheck;
  if (!recordResult.ok) return recordResult;
  const isFenceLifted = (): boolean => !coversAll(currentFacts().fence?.range ?? [], step.range);
  await waitInStep(
    () => isFenceLifted() || unconfirmedMembers(currentFacts(), isUndo).length === 0,
  );
  if (isFenceLifted()) return refuseLiftedFence(currentFacts());
  const awaitedMembers = unconfirmedMembers(currentFacts(), isUndo);
  if (awaitedMembers.length > 0)
    return refuseUnconfirmed(pool, awaitedMembers, 'The fence stays in place meanwhile.');
  const needsUnusedCheck = request.step === 'undo' && request.force !== true && !wasOwnRange;
  return needsUnusedCheck ? checkRangeUnused(parts, currentFacts(), step.range) : ok(undefined);
}

/**
 * Returns the refusal for a fence that did not take effect. Either an operator ended the migration meanwhile, or the
 * pool is already in use and this node is not an operator.
 */
function refuseLiftedFence({ pool, fence }: MigrationFacts): Result<never> {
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

const fieldsByStep: Readonly<Record<MigrationStep['step'], ArgumentSchemas>> = {
  begin: {
    range: optional.strings,
    isNewPool: optional.boolean,
    isPartial: optional.boolean,
    isImport: optional.boolean,
    subnets: optional.strings,
  },
  imported: { own: optional.strings, held: optional.strings },
  hold: { held: required.strings },
  release: { held: required.strings },
  undo: { range: required.strings, force: optional.boolean },
  end: { force: optional.boolean, abandon: optional.boolean, ignoreBlind: optional.boolean },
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
  if (!Object.hasOwn(fieldsByStep, step.step)) {
    return refuse('bad-option', `step must be one of ${Object.keys(fieldsByStep).join(', ')}.`);
  }
  const optionsCheck = checkOptions<Readonly<Record<string, unknown>>>(step, {
    pool: required.string,
    step: required.string,
    ...fieldsByStep[step.step],
  });
  if (!optionsCheck.ok) return optionsCheck;
  const pool = pools.find(({ name }) => name === step.pool);
  if (pool?.durable) return refuseDurableOnlyMigration();
  if (pool !== undefined) return parseStepInPool(step, prefixOf(pool.prefix));
  if (step.step === 'begin' && step.isNewPool === true && /^[a-z0-9-]{1,63}$/.test(step.pool)) {
    if (isOperator) return parseStepInPool(step, undefined);
    return refuse(
      'not-operator',
      'Only an operator may fence a new pool. Run this command on an operator host.',
    );
  }
  const names = pools.map(({ name }) => name).join(', ');
  return refuse('unknown-pool', `No pool is named "${step.pool}". There are: ${names}.`);
}

function parseStepInPool(step: MigrationStep, pool: Prefix | undefined): Result<FenceStep> {
  if (step.step === 'end') return ok(step);
  if (step.step === 'begin' || step.step === 'undo') {
    const range = readRange(step.range ?? (pool === undefined ? [] : [formatPrefix(pool)]), pool);
    if (range.ok && range.value.length === 0) return refuse('bad-option', 'The range is empty.');
    return range.ok ? ok({ ...step, range: range.value }) : range;
  }
  const heldAddresses = readAddresses(step.held ?? [], pool);
  if (!heldAddresses.ok) return heldAddresses;
  if (step.step !== 'imported') return ok({ step: step.step, held: heldAddresses.value });
  const ownRange = readRange(step.own ?? [], pool);
  return ownRange.ok
    ? ok({ step: 'imported', own: ownRange.value, held: heldAddresses.value })
    : ownRange;
}

function readRange(texts: readonly string[], pool: Prefix | undefined): Result<readonly Prefix[]> {
  const range: Prefix[] = [];
  for (const text of texts) {
    const prefix = parsePrefix(text);
    if (!prefix.ok) return refuse('bad-option', `range: ${prefix.error.message}`);
    if (pool !== undefined && !overlaps(pool, prefix.value)) return refuseOutsidePool(text, pool);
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
    if (pool !== undefined && !contains(pool, address.value)) return refuseOutsidePool(text, pool);
    addresses.push(hostPrefix(address.value));
  }
  return ok(addresses);
}

function refuseOutsidePool(text: string, pool: Prefix): Result<never> {
  return refuse('bad-option', `${text} is outside the pool, which is ${formatPrefix(pool)}.`);
}
