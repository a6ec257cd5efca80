/** Imports durable allocations. An import changes nothing until it has checked every row. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { maxDurableAddresses } from '@hedgerow/core/internal/estate';
import { maxNames } from '@hedgerow/core/internal/nameLog';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { DurableMethods } from '../../contract/durable.ts';
import type {
  DurableConflict,
  DurableFileMethods,
  DurableImportOptions,
  DurableImportRefusal,
} from '../../contract/durableFiles.ts';
import type { MethodContext } from '../../member/operations/guard.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import { allPools, durablePools } from '../../member/runtime/poolKinds.ts';
import { checkStrictOptions, type OptionSchemas, optional } from '../../support/options.ts';
import { escapeInvisible, plural } from '../../support/text.ts';
import { nextTurn } from '../../support/turns.ts';
import { findPools } from '../names/durableRouting.ts';
import { submitCommand } from '../names/methods.ts';
import { sharedNamesOf } from '../state.ts';
import { exportFile } from './durableExport.ts';
import { parseFile } from './formats/durableFile.ts';
import type { Columns } from './formats/rows.ts';
import { type ClusterQueries, findObstacles } from './importObstacles.ts';
import { type ExistingAllocations, type ImportAddition, planImport } from './importPlan.ts';
import { checkPoolDefinitions } from './importPools.ts';
import {
  type BeforeAdding,
  type ImportContent,
  type ImportResult,
  withNameLogRecovery,
} from './importRecovery.ts';

type AgentMethods = DurableMethods & ClusterQueries;

interface ImportContext {
  readonly parts: Parts;
  readonly agent: AgentMethods;
  readonly options: DurableImportOptions;
}

/** The options of an import. */
export const importOptionSchemas: OptionSchemas<DurableImportOptions> = {
  pools: optional.strings,
  signal: optional.signal,
  adopt: optional.boolean,
  dryRun: optional.boolean,
  complete: optional.boolean,
  columns: optional.object,
  encoding: optional.string,
};
const columnSchemas: OptionSchemas<Columns> = {
  name: optional.string,
  address: optional.string,
  pool: optional.string,
  value: optional.string,
  poolDefinitions: optional.string,
};

/** How many conflicts the message of a refusal lists. */
const maxListedConflicts = 10_000;
/**
 * How many rows an import allocates at once, so that they share a quorum write. Ordinary pools get smaller batches than
 * `durable=only` pools, because their allocations also write files, which blocks the event loop.
 */
const batchSizeByPoolKind = { only: 256, ordinary: 32 };
/** How long one row may wait. An idle block of another node moves only after its cooldown, which is 30 s by default. */
const rowTimeoutMs = 60_000;

/** Creates the agent's methods for files of durable allocations. */
export function durableFileMethods(
  { parts }: MethodContext,
  agent: AgentMethods,
): DurableFileMethods {
  return {
    exportDurable: (options = {}) => exportFile(parts, agent, options),
    importDurable: (data, options = {}) => importFile({ parts, agent, options }, data),
  };
}

async function importFile(context: ImportContext, data: string | Uint8Array): ImportResult {
  const { parts, options } = context;
  const optionsCheck = checkStrictOptions(options, importOptionSchemas);
  if (!optionsCheck.ok) return optionsCheck;
  const { columns = {}, encoding } = options;
  const columnsCheck = checkStrictOptions(columns, columnSchemas);
  if (!columnsCheck.ok) return columnsCheck;
  if (typeof data !== 'string' && !(data instanceof Uint8Array))
    return refuse('bad-option', 'Pass the content of the file, as a string or as bytes.');
  const pools = options.pools ? findPools(parts, options.pools) : ok(allPools(parts));
  if (!pools.ok) return pools;
  const rows = await parseFile(data, encoding, { columns, capacity: capacityOf(pools.value) });
  if (!rows.ok) return rows;
  const content = { rows: rows.value, pools: pools.value };
  const definitionsCheck = checkPoolDefinitions(parts, content);
  if (!definitionsCheck.ok) return definitionsCheck;
  return withNameLogRecovery(parts, content, options, (beforeAdding) =>
    importRows(context, content, beforeAdding),
  );
}

/** The most addresses that an export of these pools can have. */
function capacityOf(pools: readonly Pool[]): number {
  const durableOnlyCount = pools.filter(({ durable }) => durable).length;
  return durableOnlyCount * maxNames + (durableOnlyCount < pools.length ? maxDurableAddresses : 0);
}

async function importRows(
  context: ImportContext,
  { rows, pools }: ImportContent,
  beforeAdding?: BeforeAdding,
): ImportResult {
  const existing = await readExistingAllocations(context, pools);
  if (!existing.ok) return existing;
  const { additions, unchanged, conflicts } = await planImport(rows, pools, existing.value);
  const obstacles = await findObstacles(context, additions);
  if (!obstacles.ok) return obstacles;
  const all = [...conflicts, ...obstacles.value];
  if (all.length > 0) return refuseConflicts(all);
  const prepared = await beforeAdding?.(additions);
  if (prepared?.ok === false) return prepared;
  const result = context.options.dryRun ? ok(undefined) : await allocateAll(context, additions);
  return result.ok ? ok({ added: additions.length, unchanged }) : result;
}

async function readExistingAllocations(
  { parts, agent, options: { signal } }: ImportContext,
  pools: readonly Pool[],
): Promise<Result<ExistingAllocations>> {
  const containerPoolNames = pools.flatMap(({ name, durable }) => (durable ? [] : name));
  const found =
    containerPoolNames.length > 0
      ? await agent.findDurable({ pools: containerPoolNames, signal })
      : ok({ allocations: [] });
  if (!found.ok) return found;
  const ownAllocations = found.value.allocations;
  if (containerPoolNames.length === pools.length) return ok({ own: ownAllocations, shared: [] });
  const readResult = await sharedNamesOf(parts).call({ type: 'read' }, { signal });
  if (!readResult.ok) return readResult;
  // Include the pools that the import omits, because a name has one value in all of them.
  const durableOnlyBindings = durablePools(parts).flatMap(({ name }) =>
    sharedNamesOf(parts).table.list(name),
  );
  return ok({ own: ownAllocations, shared: durableOnlyBindings });
}

function refuseConflicts(found: readonly DurableConflict[]): Result<never, DurableImportRefusal> {
  const conflicts = found.toSorted((one, other) => one.row - other.row);
  const unlistedCount = conflicts.length - maxListedConflicts;
  const message = [
    `${plural(conflicts.length, 'row')} cannot be imported. Nothing was changed. Resolve each conflict, or remove its row:`,
    ...conflicts
      .slice(0, maxListedConflicts)
      .map(({ row, name, message }) => escapeInvisible(`  row ${row}, "${name}": ${message}`)),
    ...(unlistedCount > 0 ? [`  and ${unlistedCount} more`] : []),
  ].join('\n');
  return { ok: false, error: { code: 'conflict', message, conflicts } };
}

/** Allocates in batches, and stops after the first batch with a refusal. */
async function allocateAll(
  context: ImportContext,
  additions: readonly ImportAddition[],
): Promise<Result<void>> {
  const size =
    batchSizeByPoolKind[additions.every(({ pool }) => pool.durable) ? 'only' : 'ordinary'];
  for (let at = 0; at < additions.length; at += size) {
    await nextTurn();
    const batch = additions.slice(at, at + size);
    const outcomes = await Promise.all(batch.map((each) => allocateOne(context, each)));
    const failed = outcomes.find((outcome) => !outcome.ok);
    if (failed === undefined) continue;
    const importedCount = at + outcomes.filter((outcome) => outcome.ok).length;
    return refuse(
      failed.error.code,
      `The import stopped after ${importedCount} of ${plural(additions.length, 'new address')}; repeat it to continue. Row ${batch[outcomes.indexOf(failed)]?.row} failed: ${failed.error.message}`,
    );
  }
  return ok(undefined);
}

function allocateOne(
  { parts, agent, options: { adopt = false, signal } }: ImportContext,
  { name, pool, address, value }: ImportAddition,
): Promise<Result<unknown>> {
  const waitOptions = { waitMs: rowTimeoutMs, ...(signal && { signal }) };
  const pools = [pool.name];
  if (!pool.durable)
    return agent.allocateDurable({ ...waitOptions, adopt, name, pools, requested: [address] });
  // Go straight to the name log, so that no second check can refuse a row that the dry run accepts.
  const requests = [{ name, pools, address, value, isAdopted: adopt }];
  return submitCommand(parts, { type: 'allocate', requests }, waitOptions);
}
