/**
 * Decides what an import means for a name log that has lost a majority. Such a log may lack names whose devices still use their
 * addresses, so only the complete list lets it allocate automatically again.
 */
import { ok, refuse } from '@hedgerow/core';
import { formatAddress } from '@hedgerow/core/address';
import { parseRequested } from '@hedgerow/core/internal/book';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { DurableFileMethods, DurableImportOptions } from '../../contract/durableFiles.ts';
import type { NumberedRow } from '../../support/durableFile/rows.ts';
import { eachInTurns } from '../../support/turns.ts';
import type { Parts } from '../runtime/parts.ts';
import { durablePools } from '../runtime/poolKinds.ts';
import { locateRow } from './importPlan.ts';

export type ImportResult = ReturnType<DurableFileMethods['importDurable']>;

/** The rows of a file, and the pools into which they may be imported. */
export interface ImportContent {
  readonly rows: readonly NumberedRow[];
  readonly pools: readonly Pool[];
}

/** Lets a name log that has lost its voters recover, runs the import, and resumes allocation if the file is complete. */
export async function withNameLogRecovery(
  parts: Parts,
  content: ImportContent,
  { complete, dryRun, signal }: DurableImportOptions,
  work: () => ImportResult,
): ImportResult {
  const { sharedNames } = parts;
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
  // Read this flag before the import. If the name log becomes unverified during the import, it may have lost imported
  // names, and must not resume allocation.
  const wasSuspended = sharedNames.status()?.isUnverified;
  const report = await work();
  if (!report.ok) return report;
  const dismissResult = complete && !dryRun ? parts.reports.archived?.dismiss() : undefined;
  if (dismissResult?.ok === false) return dismissResult;
  if (!wasSuspended) return report;
  const isComplete = complete ?? (!omittedPool && (await fileHasEveryName(parts, content)));
  if (!isComplete) return ok({ ...report.value, unverified: true });
  if (dryRun) return report;
  const resumeResult = await sharedNames.call({ type: 'resume' }, { signal });
  return resumeResult.ok ? report : resumeResult;
}

/** True if a row of the file is in a `durable=only` pool. An empty file counts too: it is the export of an empty table. */
function affectsDurableOnlyPool({ rows, pools }: ImportContent): boolean {
  const shared = pools.filter(({ durable }) => durable);
  return shared.length > 0 && (rows.length === 0 || rows.some((row) => locateRow(row, shared).ok));
}

/** True if the file lacks no allocation of the table. It has no conflict, so equal addresses have equal names. */
async function fileHasEveryName(parts: Parts, { rows }: ImportContent): Promise<boolean> {
  const addressesInFile = new Set<string>();
  await eachInTurns(rows, ({ address }) => {
    const parsed = parseRequested(address.trim());
    if (parsed.ok) addressesInFile.add(formatAddress(parsed.value));
  });
  return durablePools(parts).every(({ name }) =>
    parts.sharedNames.table.list(name).every(({ address }) => addressesInFile.has(address)),
  );
}
