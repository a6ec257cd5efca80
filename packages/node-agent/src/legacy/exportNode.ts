/** The first step on each node: its old agent ends permanently, and what it owns is written down. */
import { ok, type Result } from '@hedgerow/core';
import { checkPools } from '@hedgerow/core/pool';
import { databasePath, durably, exportedSchema } from '../store/index.ts';
import type { NodeExport } from './nodeExport.ts';
import { type Places, withOldNode } from './oldNode.ts';
import { convertRunDirectory } from './oldRunDirectory.ts';

/** An export, and how many addresses are live on its node. */
export interface ExportPlan {
  readonly exported: NodeExport;
  readonly addresses: number;
}

/**
 * With `isDry` it only reads. Otherwise the export is answered after the database is marked: an old agent that started later
 * could trade blocks, and the export would be wrong. May be repeated. Codes: those of `withOldNode` and `checkPools`.
 */
export function exportNode(places: Places, isDry: boolean): Promise<Result<ExportPlan>> {
  return withOldNode(places, ({ database, place, exported, addresses }) => {
    const pools = checkPools(exported.pools);
    if (!pools.ok) return pools;
    if (isDry) return ok({ exported, addresses });
    const mark = (): void => database.exec(`PRAGMA user_version = ${exportedSchema}`);
    const marked = durably(database, databasePath(places.stateDir), mark);
    const converted = marked.ok ? convertRunDirectory(place, exported) : marked;
    return converted.ok ? ok({ exported, addresses }) : converted;
  });
}
