/**
 * Reads and writes kernel routes through iproute2's `ip`, without a shell. Only routes that carry our
 * protocol number are ever read, replaced or removed; everything else is left alone.
 */

import { bitsOf, covers, mergePrefixes, prefixOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import { type IpOutput, parseJsonRows, type RunIp, readIp, runIp } from './runIp.ts';

/**
 * The protocol number that marks Hedgerow's routes (`ip route show proto 104`). The number is unassigned in iproute2's
 * rt_protos and in the kernel's rtnetlink.h, where routing daemons have 8 to 18, 42, 99 and 186 to 192.
 */
export const routeProtocol = 104;

/**
 * The metric of our routes to single addresses. When such an address moves to this host, `ptp` may add its route before ours is gone.
 * If both had the default metric (0, or 1024 for IPv6), the kernel would refuse that route, and `ptp` would ignore the refusal.
 * Wider routes keep the default, so that the kernel reports a conflict with another program's route.
 */
const singleAddressMetric = 4710;

/**
 * The metric of routes that apply only until a routing daemon learns a route for the same prefix. It is higher than the
 * metrics of BIRD (32) and FRR (20), so that their routes win.
 */
const fallbackMetric = 4711;

function isSingleAddress(text: string): boolean {
  const { family, length } = prefixOf(text);
  return length === bitsOf(family);
}

/** One change to the kernel's routing table. */
export type RouteChange = { readonly action: 'add' | 'replace' | 'delete'; readonly route: Route };

/** A change that the kernel refused. */
export interface FailedChange {
  readonly change: RouteChange;
  readonly reason: string;
}

/** Lists and changes Hedgerow's routes in the main routing table. Both methods reject if `ip` cannot run. */
export interface RouteTable {
  list(): Promise<readonly Route[]>;
  /** Applies all changes in order, and resolves to those that the kernel refused. */
  apply(changes: readonly RouteChange[]): Promise<readonly FailedChange[]>;
}

/** Gives access to Hedgerow's routes in the main routing table of this process's network namespace. */
export function createRouteTable(
  run: RunIp = runIp,
  read: RunIp = run === runIp ? readIp : run,
): RouteTable {
  return {
    async list() {
      const lists = await Promise.all(
        ['-4', '-6'].map((family) => listRoutesOfFamily(read, family)),
      );
      return lists.flat();
    },
    async apply(changes) {
      if (changes.length === 0) return [];
      const input = changes.map((change) => `${batchLine(change)}\n`).join('');
      const output = await run(['-force', '-batch', '-'], input);
      return failedChanges(changes, output);
    },
  };
}

async function listRoutesOfFamily(run: RunIp, family: string): Promise<readonly Route[]> {
  const args = [family, '-json', 'route', 'show', 'proto', String(routeProtocol)];
  const output = await run(args, '');
  if (output.status !== 0) {
    // A kernel without IPv6 has no IPv6 routes of ours.
    if (family === '-6') return [];
    throw new Error(`ip ${args.join(' ')}: ${output.stderr.trim()}`);
  }
  return parseRoutes(output.stdout, family === '-4' ? 32 : 128);
}

interface RouteRow {
  readonly type?: string;
  readonly dst?: unknown;
  readonly gateway?: unknown;
  readonly dev?: string;
  readonly metric?: number;
}

/** Reads `ip -json route show`, except for blackhole routes. It prints a host route without a length. */
export function parseRoutes(json: string, bits: number): readonly Route[] {
  return parseJsonRows<RouteRow>(json).flatMap((row): Route[] => {
    if (typeof row.dst !== 'string' || row.type === 'blackhole') return [];
    const dst = row.dst === 'default' ? (bits === 32 ? '0.0.0.0/0' : '::/0') : row.dst;
    const prefix = dst.includes('/') ? dst : `${dst}/${bits}`;
    const route = { prefix, via: typeof row.gateway === 'string' ? row.gateway : '' };
    return [row.metric === fallbackMetric ? { ...route, fallbackOn: row.dev ?? '' } : route];
  });
}

/** The change as a line for `ip -batch`, which infers the family from the prefix. */
export function batchLine({ action, route }: RouteChange): string {
  const via = action === 'delete' && route.via === '' ? '' : ` via ${route.via}`;
  const verb = action === 'delete' ? 'del' : action;
  const device = route.tunnel === undefined ? '' : ` dev ${route.tunnel.device} onlink`;
  const line = `route ${verb} ${route.prefix}${via}${device} proto ${routeProtocol}`;
  if (route.fallbackOn !== undefined)
    return `${line} dev ${route.fallbackOn} metric ${fallbackMetric}`;
  if (!isSingleAddress(route.prefix)) return line;
  return `${line} metric ${singleAddressMetric}`;
}

/**
 * Finds the failed route changes in the output of `ip -force -batch`, which prints each kernel error followed by the
 * number of the failed line.
 */
function failedChanges(changes: readonly RouteChange[], output: IpOutput): readonly FailedChange[] {
  const failed: FailedChange[] = [];
  let reason = '';
  for (const line of output.stderr.split('\n')) {
    const number = /^Command failed [^:]*:(\d+)/.exec(line)?.[1];
    if (number === undefined) {
      if (line.trim() !== '') reason = line.replace(/^(Error|RTNETLINK answers): /, '').trim();
      continue;
    }
    const change = changes[Number(number) - 1];
    if (change !== undefined) failed.push({ change, reason: reason || 'refused' });
    reason = '';
  }
  if (failed.length === 0 && output.status !== 0) {
    throw new Error(`ip -batch: ${output.stderr.trim() || `status ${output.status}`}`);
  }
  return failed;
}

/**
 * Wraps a route table so that it lists only the routes into this cluster's pools. Agents of several clusters on one
 * host therefore leave each other's routes alone. The filter needs no stored state, so it also works after a crash.
 */
export function poolRouteTable(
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

/** A route to `prefix` through the next hop `via`. Both have the same address family and are in canonical notation. */
export interface Route {
  readonly prefix: string;
  readonly via: string;
  /** The device of a fallback route, which yields to a routing daemon's route for the same prefix. */
  readonly fallbackOn?: string;
  /** For a route through a VXLAN device: the remote host and the MAC address that `via` stands for. */
  readonly tunnel?: {
    readonly device: string;
    readonly host: string;
    readonly mac: string;
    /** The WireGuard key of a former member that this route probes. */
    readonly key?: string;
  };
}
