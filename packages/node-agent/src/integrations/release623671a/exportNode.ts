/** The first step on each node: its old agent ends permanently, and what it owns is written down. */
import { ok, type Result } from '@hedgerow/core';
import { formatPrefix, mergePrefixes } from '@hedgerow/core/address';
import type { Founder } from '@hedgerow/core/membership';
import { databasePath, durably, exportedSchema } from '../../store/index.ts';
import { checkFounding } from './divide.ts';
import { type NodeExport, prefixesIn } from './nodeExport.ts';
import { type Places, withOldNode } from './oldNode.ts';
import { convertRunDirectory } from './oldRunDirectory.ts';

/** An export, and how many addresses are live on its node. */
export interface ExportPlan {
  readonly exported: NodeExport;
  readonly addresses: number;
}

/**
 * With `isDry` it only reads. Otherwise the export is answered after the database is marked: an old agent that started later
 * could trade blocks, and the export would be wrong. May be repeated. Codes: those of `withOldNode` and `checkFounding`.
 */
export function exportNode(places: Places, isDry: boolean): Promise<Result<ExportPlan>> {
  return withOldNode(places, ({ database, place, exported, addresses }) => {
    const fits = checkFounding(exported, foundersSeenFrom(exported));
    if (!fits.ok) return fits;
    if (isDry) return ok({ exported, addresses });
    const mark = (): void => database.exec(`PRAGMA user_version = ${exportedSchema}`);
    const marked = durably(database, databasePath(places.stateDir), mark);
    const converted = marked.ok ? convertRunDirectory(place, exported) : marked;
    return converted.ok ? ok({ exported, addresses }) : converted;
  });
}

/** All members, with the space of this one alone: what can be checked before its agent is retired. */
function foundersSeenFrom(exported: NodeExport): readonly Founder[] {
  const { pools, blocks, holdDown, reserve, members } = exported;
  const own = pools.flatMap(({ name: pool }) =>
    mergePrefixes(prefixesIn(pool, [...blocks, ...holdDown, ...reserve])).map((prefix) => ({
      pool,
      prefix: formatPrefix(prefix),
    })),
  );
  return members
    .filter(({ isGone }) => !isGone)
    .map(({ member }) => ({ member, prefixes: member === exported.member ? own : [] }));
}
