/**
 * Routes that an agent wrote for a cluster of which no agent runs here. Nobody can tell whether it is down for a moment, while its
 * containers live, or gone with its state for ever: so they stay, and an operator is told.
 */

import {
  covers,
  formatPrefix,
  halves,
  overlaps,
  type Prefix,
  prefixOf,
  supernet,
} from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/pool';
import { createRouteTable, type RouteTable } from './kernel.ts';
import { presentPools } from './presence.ts';

/** So many groups are told; the next ones when these are gone. */
const maxTold = 3;
/** What is further apart than this is hardly one cluster's. */
const widest = { 4: 16, 6: 48 } as const;

/** One sentence for each group of such routes, with the command that removes it. */
export async function strayWarnings(
  pools: readonly Pick<Pool, 'prefix'>[],
  table: RouteTable = createRouteTable(),
  present: readonly Prefix[] = presentPools(),
): Promise<readonly string[]> {
  const kept = [...pools.map(({ prefix }) => prefixOf(prefix)), ...present];
  const strays = (await table.list())
    .map(({ prefix }) => prefixOf(prefix))
    .filter((prefix) => !kept.some((pool) => overlaps(pool, prefix)));
  const groups = ([4, 6] as const).flatMap((family) =>
    grouped(
      strays.filter((prefix) => prefix.family === family),
      kept,
    ),
  );
  return groups.slice(0, maxTold).map(strayText);
}

function strayText(group: Prefix): string {
  const text = formatPrefix(group);
  const command = `ip ${group.family === 6 ? '-6 ' : ''}route flush root ${text} proto 104`;
  return (
    `routes into ${text} belong to another cluster, whose agent is not running here: packets to that ` +
    `prefix go to hosts of that cluster. If that agent will not return, run: ${command}`
  );
}

/** The smallest prefixes that hold all of these, none of them too wide and none with an address of `kept`. */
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
