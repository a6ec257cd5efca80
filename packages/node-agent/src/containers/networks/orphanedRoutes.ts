/**
 * Finds the routes of clusters that have no running agent on this host. Such an agent may only be restarting while its containers
 * run, so the routes are reported and never removed.
 */

import {
  covers,
  formatPrefix,
  halves,
  overlaps,
  type Prefix,
  prefixOf,
  sizeOf,
  supernet,
} from '@hedgerow/core/address';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { Pool } from '@hedgerow/core/internal/pool';
import { createRouteTable, type RouteTable } from '../../support/routeTable.ts';
import { poolsOfRunningAgents } from './presence.ts';

/** The most warnings about other clusters' routes to report at a time. */
const maxWarnings = 3;
/**
 * The shortest prefix length under which leftover routes are reported as one group. Routes that are further apart
 * probably belong to different clusters.
 */
const minGroupLength = { 4: 16, 6: 48 } as const;

/** The stand-in addresses of every cluster's draining members lie here, outside the pools. See `tunnel/standIn.ts`. */
const standInSpace = ['240.0.0.0/4', 'fdf1::/16'].map(prefixOf);

/** Warns of each group of routes whose cluster has no running agent on this host, with the command that removes it. */
export async function orphanedRouteWarnings(
  pools: readonly Pick<Pool, 'prefix'>[],
  table: RouteTable = createRouteTable(),
  present: readonly Prefix[] = poolsOfRunningAgents(),
): Promise<readonly Condition[]> {
  const activePools = [...pools.map(({ prefix }) => prefixOf(prefix)), ...present];
  const orphaned = (await table.list())
    .map(({ prefix }) => prefixOf(prefix))
    .filter((prefix) => !isStandIn(prefix) && !activePools.some((pool) => overlaps(pool, prefix)));
  const groups = ([4, 6] as const).flatMap((family) =>
    groupPrefixes(
      orphaned.filter((prefix) => prefix.family === family),
      activePools,
    ),
  );
  return groups.slice(0, maxWarnings).map(orphanedRouteWarning);
}

function isStandIn(prefix: Prefix): boolean {
  return sizeOf(prefix) === 1n && standInSpace.some((range) => covers(range, prefix));
}

function orphanedRouteWarning(group: Prefix): Condition {
  const text = formatPrefix(group);
  const command = `ip ${group.family === 6 ? '-6 ' : ''}route flush root ${text} proto 104`;
  return warning('stale-routes', 'other-cluster', { prefix: text, command });
}

/** Covers the prefixes with few groups. No group overlaps `activePools`, or joins prefixes into one wider than `minGroupLength`. */
function groupPrefixes(
  prefixes: readonly Prefix[],
  activePools: readonly Prefix[],
): readonly Prefix[] {
  const [first, ...others] = prefixes;
  if (first === undefined) return [];
  const enclosing = others.reduce(commonSupernet, first);
  const isNarrow =
    enclosing.length >= minGroupLength[enclosing.family] &&
    !activePools.some((pool) => overlaps(pool, enclosing));
  const isSingleGroup = isNarrow || prefixes.some((prefix) => covers(prefix, enclosing));
  const parts = isSingleGroup ? undefined : halves(enclosing);
  if (parts === undefined) return [enclosing];
  return parts.flatMap((half) =>
    groupPrefixes(
      prefixes.filter((prefix) => covers(half, prefix)),
      activePools,
    ),
  );
}

function commonSupernet(one: Prefix, other: Prefix): Prefix {
  let enclosing = one;
  while (!covers(enclosing, other)) enclosing = supernet(enclosing) ?? other;
  return enclosing;
}
