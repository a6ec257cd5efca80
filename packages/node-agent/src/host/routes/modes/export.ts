/** `routes: export`: this node's blocks stand in a kernel table, from which a routing daemon announces them. */
import { defaultExportTable } from '../../../contract/routing.ts';
import type { RouteMode } from './mode.ts';

/** Reserve is never exported: it moves while its owner's agent is down, and the stale announcement could win. */
export const exportMode: RouteMode = {
  name: 'export',
  writesRoutes: true,
  routesToPeers: false,
  hasTunnel: false,
  exportsBlocks: true,
  desired({ options, pools, holdings }) {
    const routed = pools.filter(({ routes }) => routes !== 'none').map(({ name }) => name);
    const prefixes = holdings
      ?.filter(({ pool, use }) => use === 'committed' && routed.includes(pool))
      .map(({ prefix }) => prefix);
    const table = options.exportTable ?? defaultExportTable;
    return { routes: [], unroutable: [], blackholes: prefixes && { table, prefixes } };
  },
};
