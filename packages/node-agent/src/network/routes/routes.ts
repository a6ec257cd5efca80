/**
 * Compares the kernel's routes to other members with the desired routes. A repair adds routes before it deletes any, so
 * that a prefix stays reachable while its route is split.
 */
import { overlaps, prefixOf } from '@hedgerow/core/address';
import {
  batchLine,
  createRouteTable,
  type FailedChange,
  poolRouteTable,
  type Route,
  type RouteChange,
} from '../../support/routeTable.ts';
import type { KernelAccess } from '../kernel/access.ts';
import type { Repair, RouteProblem } from '../kernel/repair.ts';
import type { DesiredRoutes } from './desired.ts';

/**
 * Plans the repair of Hedgerow's routes into these pools. It deletes no route to a prefix whose owner has not announced
 * itself yet.
 */
export async function planRoutes(
  kernel: KernelAccess,
  pools: readonly string[],
  { routes, unroutable }: DesiredRoutes,
): Promise<readonly Repair[]> {
  const fullRouteTable = createRouteTable(
    (args, input) => kernel.run('ip', args, input),
    kernel.readIp,
  );
  const table = poolRouteTable(() => pools.map((prefix) => ({ prefix })), fullRouteTable);
  const unannouncedPrefixes = unroutable.flatMap((each) =>
    each.isUnannounced ? prefixOf(each.prefix) : [],
  );
  const changes = routeChanges(await table.list(), routes).filter(
    ({ action, route }) =>
      action !== 'delete' ||
      !unannouncedPrefixes.some((prefix) => overlaps(prefix, prefixOf(route.prefix))),
  );
  if (changes.length === 0) return [];
  return [
    {
      changes: changes.map((change) => `ip ${batchLine(change)}`),
      apply: async () => (await table.apply(changes)).map(toRouteProblem),
    },
  ];
}

/** Lists the changes that turn the `present` routes into the `wanted` routes. Deletions come last. */
export function routeChanges(
  present: readonly Route[],
  wanted: readonly Route[],
): readonly RouteChange[] {
  const existing = new Map(present.map((route) => [keyOf(route), route]));
  const wantedKeys = new Set(wanted.map(keyOf));
  const changes: RouteChange[] = [];
  for (const route of wanted) {
    const old = existing.get(keyOf(route));
    if (old?.via === route.via && old.fallbackOn === route.fallbackOn) continue;
    // `add` is exclusive, so a route of the same prefix that another program wrote is never replaced.
    changes.push({ action: old === undefined ? 'add' : 'replace', route });
  }
  for (const route of present) {
    if (!wantedKeys.has(keyOf(route))) changes.push({ action: 'delete', route });
  }
  return changes;
}

/**
 * Identifies a route. A fallback route has its own key, because its metric lets it coexist with an ordinary route for
 * the same prefix.
 */
function keyOf({ prefix, fallbackOn }: Route): string {
  return fallbackOn === undefined ? prefix : `${prefix} fallback`;
}

function toRouteProblem({ change, reason }: FailedChange): RouteProblem {
  const { prefix, via } = change.route;
  if (change.action === 'delete') return { prefix, reason: `stale route not removed: ${reason}` };
  if (/File exists/.test(reason)) {
    return {
      prefix,
      isRefused: true,
      reason: `another program has a route to ${prefix}; remove it so that the agent can install its own`,
    };
  }
  if (
    change.route.tunnel === undefined &&
    /invalid gateway|unreachable|No route to host/i.test(reason)
  ) {
    return {
      prefix,
      reason: `next hop ${via} is not on a network of this host (${reason}); host-gw needs all hosts on one link, and vxlan does not`,
    };
  }
  return { prefix, reason: `route via ${via} refused: ${reason}`, isRefused: true };
}
