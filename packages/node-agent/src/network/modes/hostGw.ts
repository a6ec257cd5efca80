/** `routes: host-gw`: the owner's host is the next hop of each remote prefix. */
import type { RouteMode } from './mode.ts';
import { peerRouting } from './peerRouting.ts';

/** The route mode in which the owner's host is the next hop for each remote prefix. All hosts must be on one link. */
export const hostGwMode: RouteMode = {
  name: 'host-gw',
  writesRoutes: true,
  routesToPeers: true,
  hasTunnel: false,
  encrypts: false,
  exportsBlocks: false,
  desired: peerRouting,
};
