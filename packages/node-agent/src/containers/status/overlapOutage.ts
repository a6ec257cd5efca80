/** Says which overlap of a pool with a host's networks takes the traffic of containers. */
import { covers, type Prefix, prefixOf } from '@hedgerow/core/address';
import { bookPool } from '@hedgerow/core/internal/book';
import type { Condition } from '@hedgerow/core/internal/diagnostics';
import type { Pool } from '@hedgerow/core/internal/pool';
import { spanOf, spansOverlap, withoutSpans } from '@hedgerow/core/internal/spans';

const leftoverRemedy =
  'If another pod network left it, remove that network and reboot this node, as in "Replace flannel or Calico" in docs/how-to/kubernetes.md';

/** Describes the first such overlap among the warnings of a host that writes routes. Undefined if there is none. */
export function overlapOutage(
  warnings: readonly Condition[],
  pools: readonly Pool[],
): string | undefined {
  for (const { code, cause, args, remedy } of warnings) {
    const { pool: name, network, device } = args as Readonly<Record<string, string | undefined>>;
    const pool = pools.find((each) => each.name === name);
    if (code !== 'overlap' || pool === undefined || network === undefined) continue;
    if (!takesTraffic(cause, prefixOf(network), pool)) continue;
    const route =
      device === undefined ? `a route to ${network}` : `a route to ${network} on ${device}`;
    const taker = cause === 'route' ? route : `the device ${device}, with ${network},`;
    const advice = cause === 'route' || cause === 'bridge' ? leftoverRemedy : remedy;
    return `${taker} takes traffic of pool ${pool.name} (${pool.prefix}). ${advice}`;
  }
  return undefined;
}

function takesTraffic(cause: string, network: Prefix, pool: Pool): boolean {
  // The imported containers still use that bridge.
  if (cause === 'kept-bridge') return false;
  if (pool.durable || !servesContainersIn(pool, network)) return false;
  // Hedgerow's own routes outrank a route that covers the pool.
  return cause !== 'route' || !covers(network, prefixOf(pool.prefix));
}

/** False if the pool's exclusions and ranges keep all containers out of this network. */
export function servesContainersIn(pool: Pool, network: Prefix): boolean {
  const { prefix, excluded = [], ranges = [spanOf(prefix)], statics = [] } = bookPool(pool);
  const usable = withoutSpans([...ranges, ...statics], excluded.map(spanOf));
  return usable.some((span) => spansOverlap(span, spanOf(network)));
}
