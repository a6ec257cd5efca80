/** The route modes by name. */
import { routeModes } from '../../contract/routing.ts';
import { exportMode } from './export.ts';
import { hostGwMode } from './hostGw.ts';
import type { RouteMode } from './mode.ts';
import { noneMode } from './none.ts';
import { vxlanMode } from './vxlan.ts';
import { wireguardMode } from './wireguard.ts';

/** A name in `routeModes` that lacks its mode here does not compile. */
const modes: Readonly<Record<RouteMode['name'], RouteMode>> = {
  none: noneMode,
  'host-gw': hostGwMode,
  vxlan: vxlanMode,
  wireguard: wireguardMode,
  export: exportMode,
};

/** The mode that `up` chooses, because it works on any network between the hosts. */
export const defaultUpMode: RouteMode = vxlanMode;

/** Returns the route mode that `routes` names, or `none` if the name is absent or unknown. */
export function routeModeOf({ routes }: { readonly routes?: string | undefined }): RouteMode {
  return modes[routeModes.find((name) => name === routes) ?? 'none'];
}
