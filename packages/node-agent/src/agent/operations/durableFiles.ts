/** Exports and imports durable allocations. An import changes nothing until it has checked every row. */
import { must, type OptionKinds, ok, type Result, refuse } from '@hedgerow/core';
import { type Address, compareAddress, parseAddress } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/pool';
import type { DurableMethods } from '../../contract/durable.ts';
import type {
  DurableConflict,
  DurableExportOptions,
  DurableFileMethods,
  DurableImportOptions,
  DurableImportRefusal,
} from '../../contract/durableFiles.ts';
import { formatFile, parseFile } from '../../support/durableFile/durableFile.ts';
import type { NumberedRow, Row } from '../../support/durableFile/rows.ts';
import { escapeInvisible, plural } from '../../support/text.ts';
import { eachInTurns, nextTurn, sortInTurns } from '../../support/turns.ts';
import type { Parts } from '../runtime/parts.ts';
import { allPools, durablePools } from '../runtime/poolKinds.ts';
import { type Binding, checkExactly } from './guard.ts';
import { type ClusterQueries, findObstacles } from './importObstacles.ts';
import { type Addition, locate, planImport } from './importPlan.ts';

type Callees = DurableMethods & ClusterQueries;
type Imported = ReturnType<DurableFileMethods['importDurable']>;

/** The rows of a file, and the pools into which they may be imported. */
interface Content {
  readonly rows: readonly NumberedRow[];
  readonly pools: readonly Pool[];
}

const sharedKinds = { pools: 'a list of texts?', signal: 'an AbortSignal?' } as const;
const exportKinds: OptionKinds<DurableExportOptions> = { ...sharedKinds, format: 'a text?' };
const importKinds: OptionKinds<DurableImportOptions> = {
  ...sharedKinds,
  adopt: 'true or false?',
  dryRun: 'true or false?',
  encoding: 'a text?',
};

/**
 * How many rows an import allocates at once, so that they share a quorum write. Ordinary pools get smaller batches than
 * `durable=only` pools, because their allocations also write files, which blocks the event loop.
 */
const batchSizes = { only: 256, ordinary: 32 };
/** How long one row may wait. An idle block of another node moves only after its cooldown, which is 30 s by default. */
const waitMs = 60_000;

/** Creates the agent's methods for files of durable allocations. */
export function durableFileMethods({ parts }: Binding, agent: Callees): DurableFileMethods {
  return {
    exportDurable: (options = {}) => exportFile(agent, options),
    importDurable: (data, options = {}) => importFile(parts, agent, data, options),
  };
}

async function importFile(
  parts: Parts,
  agent: Callees,
  data: string | Uint8Array,
  options: DurableImportOptions,
): Imported {
  const given = checkExactly(options, importKinds);
  if (!given.ok) return given;
  if (typeof data !== 'string' && !(data instanceof Uint8Array))
    return refuse('bad-option', 'Pass the content of the file, as a string or as bytes.');
  const rows = await parseFile(data, options.encoding);
  if (!rows.ok) return rows;
  const pools = allPools(parts).filter(({ name }) => options.pools?.includes(name) ?? true);
  const work = (): Imported => importRows(parts, agent, { rows: rows.value, pools }, options);
  const isRestore = !options.dryRun && concernsSharedNames(rows.value, pools);
  return isRestore ? restoring(parts, { rows: rows.value, pools }, options, work) : work();
}

/**
 * True if the imported file covers every `durable=only` pool. An unverified name log resumes allocation in all of those
 * pools at once, so the backup of one pool is not enough.
 */
function coversSharedNames(parts: Parts, { rows, pools }: Content): boolean {
  return durablePools(parts).every((pool) => {
    if (!pools.some(({ name }) => name === pool.name)) return false;
    if (rows.length === 0 || parts.sharedNames.table.count(pool.name) === 0) return true;
    return rows.some((row) => (row.pool === '' ? locate(row, [pool]).ok : row.pool === pool.name));
  });
}

/**
 * True if the import restores the name log, because a row of the file is in a `durable=only` pool. An empty file counts
 * too if such a pool exists: by importing it, the operator declares that there are no names to restore.
 */
function concernsSharedNames(rows: readonly NumberedRow[], pools: readonly Pool[]): boolean {
  const shared = pools.filter(({ durable }) => durable);
  return shared.length > 0 && (rows.length === 0 || rows.some((row) => locate(row, shared).ok));
}

/** Lets a name log that has lost its voters recover, and resumes its automatic allocation once the import has succeeded. */
async function restoring(
  parts: Parts,
  content: Content,
  { signal }: DurableImportOptions,
  work: () => Imported,
): Imported {
  const { sharedNames } = parts;
  const recovered = await sharedNames.call({ type: 'recover' }, { signal });
  if (!recovered.ok) return recovered;
  // Read this flag before the import. If the name log becomes unverified during the import, it may have lost imported
  // names, and must not resume allocation.
  const wasSuspended = sharedNames.status()?.isUnverified;
  const report = await work();
  if (!report.ok || !wasSuspended || !coversSharedNames(parts, content)) return report;
  const resumed = await sharedNames.call({ type: 'resume' }, { signal, waitMs });
  return resumed.ok ? report : resumed;
}

async function importRows(
  parts: Parts,
  agent: Callees,
  { rows, pools }: Content,
  options: DurableImportOptions,
): Imported {
  const existing = await agent.findDurable({ pools: options.pools, signal: options.signal });
  if (!existing.ok) return existing;
  const { additions, unchanged, conflicts } = await planImport(
    rows,
    pools,
    existing.value.allocations,
  );
  const obstacles = await findObstacles({ parts, agent, options }, additions);
  if (!obstacles.ok) return obstacles;
  const all = [...conflicts, ...obstacles.value];
  if (all.length > 0) return refuseConflicts(all);
  const done = options.dryRun ? ok(undefined) : await allocateAll(agent, additions, options);
  return done.ok ? ok({ added: additions.length, unchanged }) : done;
}

async function exportFile(agent: Callees, options: DurableExportOptions): Promise<Result<string>> {
  const given = checkExactly(options, exportKinds);
  if (!given.ok) return given;
  const { format = 'json', ...query } = options;
  if (format !== 'json' && format !== 'csv')
    return refuse('bad-option', `There is no format "${format}". Use json or csv.`);
  const found = await agent.findDurable(query);
  if (!found.ok) return found;
  const rows: (Row & { readonly parsed: Address })[] = [];
  await eachInTurns(found.value.allocations, ({ name = '', address, pool }) =>
    rows.push({ name, address, pool, parsed: must(parseAddress(address)) }),
  );
  const sorted = await sortInTurns(rows, (one, other) => compareAddress(one.parsed, other.parsed));
  return ok(await formatFile(sorted, format));
}

function refuseConflicts(found: readonly DurableConflict[]): Result<never, DurableImportRefusal> {
  const conflicts = found.toSorted((one, other) => one.row - other.row);
  const message = [
    `${plural(conflicts.length, 'row')} cannot be imported. Nothing was changed. Resolve each conflict, or remove its row:`,
    ...conflicts.map(({ row, name, message }) =>
      escapeInvisible(`  row ${row}, "${name}": ${message}`),
    ),
  ].join('\n');
  return { ok: false, error: { code: 'conflict', message, conflicts } };
}

/** Allocates in batches, and stops after the first batch with a refusal. */
async function allocateAll(
  agent: Callees,
  additions: readonly Addition[],
  { adopt = false, signal }: DurableImportOptions,
): Promise<Result<void>> {
  const size = batchSizes[additions.every(({ pool }) => pool.durable) ? 'only' : 'ordinary'];
  const patience = { waitMs, ...(signal && { signal }) };
  for (let at = 0; at < additions.length; at += size) {
    await nextTurn();
    const batch = additions.slice(at, at + size);
    const outcomes = await Promise.all(
      batch.map(({ name, pool, address }) =>
        agent.allocateDurable({
          ...patience,
          adopt,
          name,
          pools: [pool.name],
          requested: [address],
        }),
      ),
    );
    const failed = outcomes.find((outcome) => !outcome.ok);
    if (failed === undefined) continue;
    const done = at + outcomes.filter((outcome) => outcome.ok).length;
    return refuse(
      failed.error.code,
      `The import stopped after ${done} of ${plural(additions.length, 'new address')}; repeat it to continue. Row ${batch[outcomes.indexOf(failed)]?.row} failed: ${failed.error.message}`,
    );
  }
  return ok(undefined);
}
