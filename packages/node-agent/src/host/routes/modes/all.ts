/** The route modes by name. */
import { exportMode } from './export.ts';
import { hostGw } from './hostGw.ts';
import type { RouteMode } from './mode.ts';
import { none } from './none.ts';
import { vxlan } from './vxlan.ts';

/** The mode that `up` chooses, because it works on any network between the hosts. */
export const modeOfUp: RouteMode = vxlan;

/** Returns the route mode that `routes` names, or `none` if the name is absent or unknown. */
export function routeModeOf({ routes }: { readonly routes?: string | undefined }): RouteMode {
  return [hostGw, vxlan, exportMode].find(({ name }) => name === routes) ?? none;
}
