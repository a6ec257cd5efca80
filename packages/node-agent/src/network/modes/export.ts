/** Implements `routes: export`, which lists this node's blocks in a routing table for a routing daemon to announce. */

import { formatAddress, formatPrefix, mergePrefixes, prefixOf } from '@hedgerow/core/address';
import { clipToPool } from '@hedgerow/core/internal/fence';
import { isPodBridge } from '../../containers/networks/containerBridges.ts';
import { defaultExportTable } from '../../contract/routing.ts';
import type { Route } from '../../support/routeTable.ts';
import { filterRoutable } from '../routes/desired.ts';
import { routableView } from '../routes/takeover.ts';
import type { KernelInputs } from '../state.ts';
import type { RouteMode } from './mode.ts';

/**
 * The route mode in which a routing daemon announces this node's blocks. Reserve is never exported: it can move while
 * its owner's agent is down, and the stale announcement could win.
 */
export const exportMode: RouteMode = {
  name: 'export',
  writesRoutes: true,
  routesToPeers: false,
  hasTunnel: false,
  encrypts: false,
  exportsBlocks: true,
  desired(inputs) {
    const { options, pools, holdings } = inputs;
    const routed = pools.filter(({ routes }) => routes !== 'none').map(({ name }) => name);
    const prefixes = holdings
      ?.filter(({ pool, use }) => use === 'committed' && routed.includes(pool))
      .map(({ prefix }) => prefix);
    const table = options.exportTable ?? defaultExportTable;
    return {
      routes: bridgeBypassRoutes(inputs),
      unroutable: [],
      blackholes: prefixes && { table, prefixes },
    };
  },
};

/**
 * Returns routes that send traffic for other members' space to the default router. Without them, a container bridge's
 * route for the whole pool would hide the default route. A route that the routing daemon learns takes precedence.
 */
function bridgeBypassRoutes(inputs: KernelInputs): readonly Route[] {
  const { self, pools, networks, defaultHops } = inputs;
  const view = routableView(inputs);
  const routes = pools.flatMap((pool): readonly Route[] => {
    const bridge = networks.find((network) => isPodBridge(network, pool));
    const hop = defaultHops.find(({ address }) => address.family === bridge?.prefix.family);
    if (bridge === undefined || hop === undefined || hop.device === bridge.device) return [];
    const remotePieces = [...view.pieces(pool.name)].filter(({ owner }) => owner !== self);
    const prefixes = mergePrefixes(remotePieces.map(({ prefix }) => prefixOf(prefix)));
    return clipToPool(bridge.prefix, prefixes).map((prefix) => ({
      prefix: formatPrefix(prefix),
      via: formatAddress(hop.address),
      fallbackOn: hop.device,
    }));
  });
  return filterRoutable({ routes, unroutable: [] }, pools, networks).routes;
}
