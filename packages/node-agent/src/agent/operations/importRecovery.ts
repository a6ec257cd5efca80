/**
 * Decides what an import means for a name log that has lost a majority. Such a log may lack names whose devices still use their
 * addresses, so only the complete list lets it allocate automatically again.
 */
import { ok, refuse } from '@hedgerow/core';
import { formatAddress } from '@hedgerow/core/address';
import { parseRequested } from '@hedgerow/core/book';
import type { Pool } from '@hedgerow/core/pool';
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
  const shared = durablePools(parts);
  // Allocation resumes in all of these pools at once, so an import into some of them is not enough.
  const omitted = shared.find((pool) => !content.pools.some(({ name }) => name === pool.name));
  if (complete && omitted)
    return refuse(
      'bad-option',
      `\`complete\` applies to every durable=only pool, but this import omits pool ${omitted.name}. Select all pools.`,
    );
  if (shared.length === 0 || !(complete || concernsSharedNames(content))) return work();
  const logReady = await sharedNames.call({ type: dryRun ? 'read' : 'recover' }, { signal });
  if (!logReady.ok) return logReady;
  // Read this flag before the import. If the name log becomes unverified during the import, it may have lost imported
  // names, and must not resume allocation.
  const wasSuspended = sharedNames.status()?.isUnverified;
  const report = await work();
  if (!report.ok) return report;
  const dismissed = complete && !dryRun ? parts.reports.archived?.dismiss() : undefined;
  if (dismissed?.ok === false) return dismissed;
  if (!wasSuspended) return report;
  const isComplete = complete ?? (!omitted && (await fileHasEveryName(parts, content)));
  if (!isComplete) return ok({ ...report.value, unverified: true });
  if (dryRun) return report;
  const resumed = await sharedNames.call({ type: 'resume' }, { signal });
  return resumed.ok ? report : resumed;
}

/** True if a row of the file is in a `durable=only` pool. An empty file counts too: it is the export of an empty table. */
function concernsSharedNames({ rows, pools }: ImportContent): boolean {
  const shared = pools.filter(({ durable }) => durable);
  return shared.length > 0 && (rows.length === 0 || rows.some((row) => locateRow(row, shared).ok));
}

/** True if the file lacks no allocation of the table. It has no conflict, so equal addresses have equal names. */
async function fileHasEveryName(parts: Parts, { rows }: ImportContent): Promise<boolean> {
  const listed = new Set<string>();
  await eachInTurns(rows, ({ address }) => {
    const parsed = parseRequested(address.trim());
    if (parsed.ok) listed.add(formatAddress(parsed.value));
  });
  return durablePools(parts).every(({ name }) =>
    parts.sharedNames.table.list(name).every(({ address }) => listed.has(address)),
  );
}
