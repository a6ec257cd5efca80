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
import type { Pool } from '@hedgerow/core/pool';
import { createRouteTable, type RouteTable } from './kernel.ts';
import { presentPools } from './presence.ts';

/** The most warnings about other clusters' routes to report at a time. */
const maxTold = 3;
/**
 * The shortest prefix length under which leftover routes are reported as one group. Routes that are further apart
 * probably belong to different clusters.
 */
const widest = { 4: 16, 6: 48 } as const;

/** The stand-in addresses of every cluster's draining members lie here, outside the pools. See `tunnel/standIn.ts`. */
const standInSpace = ['240.0.0.0/4', 'fdf1::/16'].map(prefixOf);

/** Warns of each group of routes whose cluster has no running agent on this host, with the command that removes it. */
export async function strayWarnings(
  pools: readonly Pick<Pool, 'prefix'>[],
  table: RouteTable = createRouteTable(),
  present: readonly Prefix[] = presentPools(),
): Promise<readonly Condition[]> {
  const kept = [...pools.map(({ prefix }) => prefixOf(prefix)), ...present];
  const strays = (await table.list())
    .map(({ prefix }) => prefixOf(prefix))
    .filter((prefix) => !isStandIn(prefix) && !kept.some((pool) => overlaps(pool, prefix)));
  const groups = ([4, 6] as const).flatMap((family) =>
    grouped(
      strays.filter((prefix) => prefix.family === family),
      kept,
    ),
  );
  return groups.slice(0, maxTold).map(strayWarning);
}

function isStandIn(prefix: Prefix): boolean {
  return sizeOf(prefix) === 1n && standInSpace.some((range) => covers(range, prefix));
}

function strayWarning(group: Prefix): Condition {
  const text = formatPrefix(group);
  const command = `ip ${group.family === 6 ? '-6 ' : ''}route flush root ${text} proto 104`;
  return warning('stale-routes', 'other-cluster', { prefix: text, command });
}

/** Covers the prefixes with few groups. No group overlaps `kept`, or joins prefixes into one wider than `widest`. */
function grouped(prefixes: readonly Prefix[], kept: readonly Prefix[]): readonly Prefix[] {
  const [first, ...others] = prefixes;
  if (first === undefined) return [];
  const around = others.reduce(joined, first);
  const isNarrow =
    around.length >= widest[around.family] && !kept.some((pool) => overlaps(pool, around));
  const isOne = isNarrow || prefixes.some((prefix) => covers(prefix, around));
  const parts = isOne ? undefined : halves(around);
  if (parts === undefined) return [around];
  return parts.flatMap((half) =>
    grouped(
      prefixes.filter((prefix) => covers(half, prefix)),
      kept,
    ),
  );
}

function joined(one: Prefix, other: Prefix): Prefix {
  let around = one;
  while (!covers(around, other)) around = supernet(around) ?? other;
  return around;
}
