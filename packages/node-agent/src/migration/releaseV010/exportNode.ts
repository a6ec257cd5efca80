/**
 * The first step of importing a node of release 0.1.0: disables its old agent permanently, and exports what it owns.
 */
import { ok, type Result } from '@hedgerow/core';
import { formatPrefix, mergePrefixes } from '@hedgerow/core/address';
import type { Founder } from '@hedgerow/core/internal/membership';
import { databasePath, exportedSchemaVersion, transactDurably } from '../../member/store/index.ts';
import { checkGenesisLimits } from './divide.ts';
import { type NodeExport, prefixesIn } from './nodeExport.ts';
import { type NodeDirectories, withOldNode } from './oldNode.ts';
import { convertRunDirectory } from './oldRunDirectory.ts';

/** The content of a 0.1.0 node's export file, and the number of live addresses on that node. */
export interface ExportPlan {
  readonly exported: NodeExport;
  readonly addresses: number;
}

/**
 * Exports what a node of release 0.1.0 owns. It first marks the database so that no old agent can start, because that
 * agent could transfer blocks and make the export wrong. With `isDryRun` it only reads. It may be repeated. Codes: those
 * of `withOldNode` and `checkGenesisLimits`.
 */
export function exportNode(dirs: NodeDirectories, isDryRun: boolean): Promise<Result<ExportPlan>> {
  return withOldNode(dirs, ({ database, runPaths, exported, addresses }) => {
    const foundingCheck = checkGenesisLimits(exported, foundersSeenFrom(exported));
    if (!foundingCheck.ok) return foundingCheck;
    if (isDryRun) return ok({ exported, addresses });
    const markExported = (): void =>
      database.exec(`PRAGMA user_version = ${exportedSchemaVersion}`);
    const marked = transactDurably(database, databasePath(dirs.stateDir), markExported);
    const converted = marked.ok ? convertRunDirectory(runPaths, exported) : marked;
    return converted.ok ? ok({ exported, addresses }) : converted;
  });
}

/**
 * Lists all members as founders, with only this node's space filled in. That much of the new genesis can be checked
 * before the old agent is disabled.
 */
function foundersSeenFrom(exported: NodeExport): readonly Founder[] {
  const { pools, blocks, holdDown, reserve, members } = exported;
  const ownPrefixes = pools.flatMap(({ name: pool }) =>
    mergePrefixes(prefixesIn(pool, [...blocks, ...holdDown, ...reserve])).map((prefix) => ({
      pool,
      prefix: formatPrefix(prefix),
    })),
  );
  return members
    .filter(({ isGone }) => !isGone)
    .map(({ member }) => ({ member, prefixes: member === exported.member ? ownPrefixes : [] }));
}
