/**
 * Which of the routes with our protocol number are this cluster's: those into its pools. That needs no note anywhere, so it
 * holds after any crash, and agents of several clusters on one host leave each other's routes alone.
 */
import { covers, mergePrefixes, prefixOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/pool';
import { createRouteTable, type RouteTable } from './kernel.ts';

/** The table without routes that lead elsewhere than into these pools. */
export function tableOf(
  pools: () => readonly Pick<Pool, 'prefix'>[],
  table: RouteTable = createRouteTable(),
): RouteTable {
  return {
    apply: table.apply,
    async list() {
      // Neighbouring pools are joined, since one route may lead into both.
      const prefixes = mergePrefixes(pools().map(({ prefix }) => prefixOf(prefix)));
      const isInside = (text: string) => prefixes.some((pool) => covers(pool, prefixOf(text)));
      return (await table.list()).filter((route) => isInside(route.prefix));
    },
  };
}

/** Takes away what an earlier start of an agent wrote, where this one writes none. Answers how many. */
export async function removeLeftRoutes(
  pools: readonly Pick<Pool, 'prefix'>[],
  all?: RouteTable,
): Promise<number> {
  const table = tableOf(() => pools, all);
  const left = await table.list();
  const failed = await table.apply(left.map((route) => ({ action: 'delete', route })));
  return left.length - failed.length;
}
