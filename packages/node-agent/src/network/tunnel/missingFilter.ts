/**
 * Closes a tunnel while its filter cannot be written. Only the filter keeps non-members out of an unencrypted one, and
 * pool traffic off the uplink where another program's route leads there.
 */
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import type { KernelAccess } from '../kernel/access.ts';
import type { RouteProblem } from '../kernel/repair.ts';
import { blackholeTable } from '../routes/blackholes.ts';
import type { KernelState } from '../state.ts';
import { wireguardDeviceName } from './carrier.ts';

/** What became of the tunnel's filter in one round. */
export interface FilterOutcome {
  /** Set if the packet filter has failed in a way that may leave the tunnel's port open. */
  lacksTunnelFilter?: true;
  /** Set if the tunnel was closed, because no earlier filter is in force either. */
  isTunnelClosed?: true;
}

/** True if the kernel still has a filter that an earlier round wrote. False also if nft cannot tell. */
export async function hasFilterInKernel(
  kernel: KernelAccess,
  { network, tunnel }: KernelState,
): Promise<boolean> {
  const device = tunnelDeviceName(network);
  if (tunnel === undefined) return false;
  // The filter of another mode or port does not protect this tunnel.
  const { key, port } = tunnel.device;
  const match = key === undefined ? `udp dport ${port} .*` : `"${wireguardDeviceName(device)}" `;
  const filterRule = new RegExp(`${match}jump tunnel_senders`);
  for (const table of [device, `${device}_dns`]) {
    const { stdout } = await kernel.run('nft', ['list', 'table', 'inet', table]);
    if (filterRule.test(stdout)) return true;
  }
  return false;
}

/**
 * Returns the state in which all traffic for the space of other members is dropped. An encrypted tunnel has no peers in
 * it. An unencrypted one has no device, which would accept packets from any sender.
 */
export function closedTunnelState({ tunnel, ...state }: KernelState): KernelState {
  const { routes, unroutable, blackholes } = state;
  const forced = [...routes, ...unroutable].map(({ prefix }) => prefix);
  return {
    ...state,
    ...(tunnel?.device.key === undefined ? { routes: [] } : { tunnel: { ...tunnel, peers: [] } }),
    blackholes: { table: blackholeTable, prefixes: [], ...blackholes, forced },
  };
}

/** Returns the problem of a round in which the tunnel's filter has failed. */
export function missingFilterProblems(
  outcome: FilterOutcome,
  reason = '',
): readonly RouteProblem[] {
  if (!outcome.lacksTunnelFilter) return [];
  const unfiltered = outcome.isTunnelClosed ? 'closed' : 'outdated';
  return [{ prefix: '', reason, isRefused: true, unfiltered }];
}
