/**
 * Maintains blackhole routes for a node's own space, so that a packet to a free address does not return to the router.
 *
 * In the main routing table, these routes would hide the wider route of a container bridge, which may appear while the
 * agent is down. They therefore have their own table. Two policy rules per pool make the kernel try the main table's
 * specific routes first, then the blackhole routes, and the default route last.
 */
import { covers, prefixOf } from '@hedgerow/core/address';
import { type KernelAccess, showRows } from '../kernel/access.ts';
import { batchRepair, type Repair } from '../kernel/repair.ts';
import { routeProtocol } from './kernel.ts';

/** The routing table for blackhole routes in all route modes except `export`. */
export const blackholeTable = 4710;

interface Row {
  readonly dst?: string;
  readonly dstlen?: number;
  readonly table?: string;
  readonly protocol?: string;
}

/** The blackhole routes of a node. Each pool that has one also gets its two policy rules. */
export interface Blackholes {
  readonly table: number;
  readonly prefixes: readonly string[];
}

/** Plans the repair of Hedgerow's blackhole routes and policy rules inside these pools, in all routing tables. */
export async function planBlackholes(
  kernel: KernelAccess,
  pools: readonly string[],
  { table, prefixes }: Blackholes,
): Promise<readonly Repair[]> {
  const repairs: Repair[] = [];
  for (const [family, bits] of [
    [4, 32],
    [6, 128],
  ] as const) {
    const own = pools.filter((pool) => prefixOf(pool).family === family);
    if (own.length === 0) continue;
    const list = async (command: string, lineOf: typeof routeLine): Promise<readonly string[]> =>
      (await showRows<Row>(kernel, `ip -${family} -N -details ${command}`)).flatMap((row) => {
        const { dst = 'default', dstlen = bits } = row;
        if (dst === 'default' || Number(row.protocol) !== routeProtocol) return [];
        const prefix = dst.includes('/') ? dst : `${dst}/${dstlen}`;
        return own.some((pool) => isIn(pool, prefix)) ? lineOf(prefix, Number(row.table)) : [];
      });
    const present = new Set([
      ...(await list('route show table all type blackhole', routeLine)),
      ...(await list('rule show', ruleLine)),
    ]);
    const wanted = new Set(
      own.flatMap((pool) => {
        const routes = prefixes.flatMap((each) => (isIn(pool, each) ? routeLine(each, table) : []));
        if (routes.length === 0) return [];
        return [...routes, ruleLine(pool, mainTable), ruleLine(pool, table)];
      }),
    );
    const added = [...wanted].filter((line) => !present.has(line));
    // Delete in reverse order. Without the main table's rule, the blackholes' rule would cut off running containers.
    const stale = [...present].filter((line) => !wanted.has(line)).reverse();
    const deleted = stale.map((line) => line.replace(' add ', ' delete '));
    repairs.push(...batchRepair(kernel, `ip -${family}`, [...added, ...deleted]));
  }
  return repairs;
}

const mainTable = 254;

function isIn(pool: string, prefix: string): boolean {
  return covers(prefixOf(pool), prefixOf(prefix));
}

function routeLine(prefix: string, table: number): string {
  return `route add blackhole ${prefix} table ${table} proto ${routeProtocol}`;
}

/** Returns the `ip` command that adds a pool's policy rule, ahead of the kernel's rule for the main table (32766). */
function ruleLine(pool: string, table: number): string {
  const rank = table === mainTable ? 'suppress_prefixlength 0 priority 32764' : 'priority 32765';
  return `rule add to ${pool} table ${table} ${rank} protocol ${routeProtocol}`;
}
