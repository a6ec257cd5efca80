/**
 * What a tunnel does while its filter cannot be written. An encrypted one is closed with routes alone, because only the
 * filter keeps pool traffic off the uplink where another program's route leads there.
 */
import type { KernelAccess } from '../kernel/access.ts';
import type { RouteProblem } from '../kernel/repair.ts';
import { blackholeTable } from '../routes/blackholes.ts';
import type { KernelState } from '../state.ts';
import { wireguardDeviceName } from './carrier.ts';
import { tunnelDeviceName } from './device.ts';

/** What became of the tunnel's filter in one round. */
export interface FilterOutcome {
  /** Set if the packet filter has failed in a way that may leave the tunnel's port open. */
  lacksTunnelFilter?: true;
  /** Set with `lacksTunnelFilter` if an earlier filter is still in force. */
  hasEarlierFilter?: true;
  /** Set if the encrypted tunnel was closed, because it has no filter. */
  isTunnelClosed?: true;
}

/** True if the kernel still has a filter that an earlier round wrote. False also if nft cannot tell. */
export async function hasFilterInKernel(
  kernel: KernelAccess,
  { network, tunnel }: KernelState,
): Promise<boolean> {
  const device = tunnelDeviceName(network);
  // The filter of an unencrypted tunnel does not protect an encrypted one.
  const match = tunnel?.device.key === undefined ? '' : `"${wireguardDeviceName(device)}" `;
  for (const table of [device, `${device}_dns`]) {
    const { stdout } = await kernel.run('nft', ['list', 'table', 'inet', table]);
    if (stdout.includes(`${match}jump tunnel_senders`)) return true;
  }
  return false;
}

/** Returns the state in which the encrypted tunnel has no peers, and all traffic for the space of other members is dropped. */
export function closedTunnelState(state: KernelState): KernelState {
  const { tunnel, routes, unroutable, blackholes } = state;
  const forced = [...routes, ...unroutable].map(({ prefix }) => prefix);
  return {
    ...state,
    ...(tunnel && { tunnel: { ...tunnel, peers: [] } }),
    blackholes: { table: blackholeTable, prefixes: [], ...blackholes, forced },
  };
}

/** Returns the problem of a round in which the tunnel's filter has failed. */
export function missingFilterProblems(
  outcome: FilterOutcome,
  reason = '',
): readonly RouteProblem[] {
  const { lacksTunnelFilter, hasEarlierFilter, isTunnelClosed } = outcome;
  if (!lacksTunnelFilter) return [];
  const problem = { prefix: '', reason, isRefused: true } as const;
  if (hasEarlierFilter) return [{ ...problem, unfiltered: 'outdated' }];
  return [{ ...problem, unfiltered: isTunnelClosed ? 'closed' : 'open' }];
}
