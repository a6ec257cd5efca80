/** What each mode of `routes` keeps in the kernel. Routes follow ownership, and never decide it. */
import { formatPrefix, prefixOf, subtract } from '@hedgerow/core/address';
import { isInForce } from '@hedgerow/core/internal/fence';
import { defaultExportTable } from '../../contract/routing.ts';
import {
  areSame,
  blackholeTable,
  createNextHops,
  createRoutes,
  desiredRoutes,
  hostNetworks,
  onlyRouted,
  type RouteProblem,
  removeRouting,
  removeTunnel,
  skipUnchanged,
  syncBlackholes,
  tableOf,
} from '../../host/routes/index.ts';
import { ownAddresses } from '../../transport/index.ts';
import type { Parts, StoredNode } from './parts.ts';
import { createTunnel } from './tunnel.ts';
import { releaseTunnelAddresses } from './tunnelAddresses.ts';

/** Starts the routes, if this agent writes any. `parts` is not called during this call. */
export function openRoutes(
  node: StoredNode,
  parts: () => Parts,
): Pick<Parts, 'routes' | 'routeProblems' | 'tunnel'> {
  const { routes: mode = 'none' } = node.options;
  if (mode === 'none') return { routes: undefined, routeProblems: () => [] };
  let problems: readonly RouteProblem[] = [];
  const hops = createNextHops();
  const repairMs = Math.min(30_000, 6 * node.shell.state.tuning.heartbeatMs);
  const tunnel = mode === 'vxlan' ? createTunnel(node, parts, repairMs) : undefined;
  // Only exported blackholes carry traffic. An idle agent need not start programs so often for the others.
  const blackholes = skipUnchanged(mode === 'export' ? repairMs / 6 : 20 * repairMs);
  const routes = createRoutes({
    table: tableOf(() => parts().pools),
    repairMs,
    async desired() {
      const networks = await hostNetworks();
      const { tasks, findings, transport, pools, env, state } = parts();
      if (!areSame(networks, findings.near.networks)) tasks.host.look();
      if (mode === 'export') return { routes: [], unroutable: [] };
      const here = { own: ownAddresses(), connected: transport.remoteAddresses(), networks };
      const { view, members, admissions } = env.replica;
      hops.keep(members);
      const wanted = desiredRoutes(
        view,
        members,
        state.key.member,
        (member, told) => hops.choose(member, told, here),
        (owner) => admissions.isAdmitted(owner),
        tunnel && { family: tunnel.family(), route: tunnel.route },
      );
      return onlyRouted(wanted, pools, networks);
    },
    steps: [tunnel?.sync ?? (() => endTunnel(parts())), () => keepBlackholes(parts(), blackholes)],
    cleanUp: () => endRouting(parts()),
    onProblems: (found) => {
      problems = found;
    },
  });
  return { routes, routeProblems: () => problems, ...(tunnel && { tunnel }) };
}

/** Returns a function to call after the reducer has run. It updates the routes if this node's space or standing has changed. */
export function followOwnSpace({ routes, shell }: Parts): () => void {
  let last: readonly unknown[] = [];
  return () => {
    const { register, booted, isLeaving, quarantined } = shell.state;
    const now = [register.value.estate.holdings, booted, isLeaving, quarantined];
    if (now.some((each, at) => each !== last[at])) routes?.update();
    last = now;
  };
}

/** Removes what any mode wrote. Resolves to the number of routes to other nodes. */
export async function endRouting(parts: Parts): Promise<number> {
  await endTunnel(parts);
  return removeRouting(parts.state.store.identity.network, parts.pools);
}

async function endTunnel(parts: Parts): Promise<void> {
  await removeTunnel(parts.state.store.identity.network);
  releaseTunnelAddresses(parts);
}

async function keepBlackholes(parts: Parts, run: ReturnType<typeof skipUnchanged>): Promise<void> {
  const { options, shell, log } = parts;
  // The register on disk may be that of a forgotten member.
  if (!shell.state.booted && shell.state.blocks.size === 0) return;
  const isExport = options.routes === 'export';
  const table = isExport ? (options.exportTable ?? defaultExportTable) : blackholeTable;
  const pools = parts.pools.map(({ prefix }) => prefix);
  const prefixes = ownSpace(parts, isExport);
  await run([pools, prefixes], () =>
    syncBlackholes(pools, table, prefixes).catch((error: Error) => {
      if (isExport) throw error;
      log.warn({}, `packets to free addresses may return to the router: ${error.message}`);
    }),
  );
}

/** Reserve is never exported: it moves while its owner's agent is down, and the stale announcement could win. */
function ownSpace({ pools, shell: { state }, env }: Parts, isExport: boolean): readonly string[] {
  const { registers, admissions } = env.replica;
  if (registers.isGone(state.member) || admissions.isRevoked(state.member)) return [];
  return state.register.value.estate.holdings.flatMap(({ pool: name, prefix, use }) => {
    const pool = pools.find((each) => each.name === name);
    if (pool === undefined || pool.routes === 'none' || use === 'resting') return [];
    if (isExport && use !== 'committed') return [];
    // Excluded addresses, and those of an allocator that is being replaced, may be live behind the router.
    const fence = state.fences?.get(name);
    if (!isExport && fence !== undefined && isInForce(fence)) return [];
    const elsewhere = (pool.exclude ?? []).map(prefixOf);
    return isExport ? prefix : subtract(prefixOf(prefix), elsewhere).map(formatPrefix);
  });
}
