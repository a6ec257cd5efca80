/**
 * Decides what an import means for a name log that may lack names whose devices still use their addresses. That is so after a
 * lost majority, and after the import of a backup. Only the caller can say that no name is missing.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatAddress } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { DurableFileMethods, DurableImportOptions } from '../../contract/durableFiles.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import { durablePools } from '../../member/runtime/poolKinds.ts';
import type { SharedNames } from '../names/nameLog.ts';
import { ipamOf, sharedNamesOf } from '../state.ts';
import type { NumberedRow } from './formats/rows.ts';
import { type ImportAddition, locateRow } from './importPlan.ts';

export type ImportResult = ReturnType<DurableFileMethods['importDurable']>;

/** The rows of a file, and the pools into which they may be imported. */
export interface ImportContent {
  readonly rows: readonly NumberedRow[];
  readonly pools: readonly Pool[];
}

/** An import calls this after its checks, and before its first change. */
export type BeforeAdding = (additions: readonly ImportAddition[]) => Promise<Result<unknown>>;

/** Lets a name log that has lost its voters recover, and runs the import. A backup suspends allocation, and `complete` resumes it. */
export async function withNameLogRecovery(
  parts: Parts,
  content: ImportContent,
  options: DurableImportOptions,
  work: (beforeAdding?: BeforeAdding) => ImportResult,
): ImportResult {
  const sharedNames = sharedNamesOf(parts);
  const { complete, dryRun, signal } = options;
  const durableOnlyPools = durablePools(parts);
  // Allocation resumes in all of these pools at once, so an import into some of them is not enough.
  const omittedPool = durableOnlyPools.find(
    (pool) => !content.pools.some(({ name }) => name === pool.name),
  );
  if (complete && omittedPool)
    return refuse(
      'bad-option',
      `\`complete\` applies to every durable=only pool, but this import omits pool ${omittedPool.name}. Select all pools.`,
    );
  if (durableOnlyPools.length === 0 || !(complete || affectsDurableOnlyPool(content)))
    return work();
  const nameLogResult = await sharedNames.call({ type: dryRun ? 'read' : 'recover' }, { signal });
  if (!nameLogResult.ok) return nameLogResult;
  if (complete) await untilReplicasHaveSuspended(sharedNames, signal);
  // Read this flag before the import. If the name log becomes unverified during the import, it may have lost imported
  // names, and must not resume allocation.
  let isSuspended = sharedNames.status()?.isUnverified;
  const report = await work(async (additions) => {
    if (isSuspended || !isExport(content, options) || !hasForeignAddress(sharedNames, additions))
      return ok(undefined);
    isSuspended = true;
    return dryRun ? ok(undefined) : sharedNames.call({ type: 'suspend' }, { signal });
  });
  if (!report.ok) return report;
  const dismissResult = complete && !dryRun ? ipamOf(parts).archived?.dismiss() : undefined;
  if (dismissResult?.ok === false) return dismissResult;
  if (!isSuspended) return report;
  if (!complete) return ok({ ...report.value, unverified: true });
  if (dryRun) return report;
  const resumeResult = await sharedNames.call({ type: 'resume' }, { signal });
  return resumeResult.ok ? report : resumeResult;
}

/** How often, and at what interval in milliseconds, a complete import looks for replicas that have yet to suspend allocation. */
const [maxSuspensionChecks, suspensionCheckMs] = [100, 100];

/** Each restored replica suspends allocation itself. One that did so after the import would undo the confirmation. */
async function untilReplicasHaveSuspended(
  sharedNames: SharedNames,
  signal: AbortSignal | undefined,
): Promise<void> {
  for (let checks = 0; checks < maxSuspensionChecks; checks++) {
    if (!sharedNames.status()?.isSuspensionDue) return;
    await sleep(suspensionCheckMs);
    // The replies to a read carry the other replicas' current state.
    if (!(await sharedNames.call({ type: 'read' }, { signal })).ok) return;
  }
}

/** True if a row of the file is in a `durable=only` pool. An empty file counts too: it is the export of an empty table. */
function affectsDurableOnlyPool({ rows, pools }: ImportContent): boolean {
  const shared = pools.filter(({ durable }) => durable);
  return shared.length > 0 && (rows.length === 0 || rows.some((row) => locateRow(row, shared).ok));
}

/** True if Hedgerow wrote the file. Only an export has pool definitions, which the caller may have chosen to ignore. */
function isExport({ rows }: ImportContent, { columns }: DurableImportOptions): boolean {
  return columns?.poolDefinitions === '' || rows.some((row) => row.poolDefinitions !== undefined);
}

/** True if the table has never had one of these addresses. Their export is then from another history, which may have gone on. */
function hasForeignAddress(
  sharedNames: SharedNames,
  additions: readonly ImportAddition[],
): boolean {
  return additions.some(
    ({ pool, parsed }) =>
      pool.durable && !sharedNames.table.hasEverBound(pool.name, formatAddress(parsed)),
  );
}
