/** `routes: none`: another program connects the hosts. */
import { blackholeTable } from '../routes/blackholes.ts';
import type { RoutingState } from '../state.ts';
import type { RouteMode } from './mode.ts';

/** The desired routing state in which the kernel has no tunnel, routes, blackholes or policy rules of this cluster. */
export const noRouting: RoutingState = {
  routes: [],
  unroutable: [],
  blackholes: { table: blackholeTable, prefixes: [] },
};

/** The route mode in which another program connects the hosts. The agent only removes what another mode wrote. */
export const noneMode: RouteMode = {
  name: 'none',
  writesRoutes: false,
  routesToPeers: false,
  hasTunnel: false,
  encrypts: false,
  exportsBlocks: false,
  desired: () => noRouting,
};
