/** Finds the CNI networks whose containers send larger packets than the tunnel carries. */
import { basename } from 'node:path';
import type { AgentFacts, Facts } from '../../cli/doctor/facts.ts';
import type { Finding } from '../../cli/doctor/findings.ts';
import { realKernel } from '../../network/index.ts';
import { readShowCommandRows } from '../../network/kernel/access.ts';
import { defaultMtu, type LinkRow } from '../../network/tunnel/device.ts';
import { ownConflistName } from '../setup/cniFiles.ts';
import { runtimeFault } from './messages.ts';

/** Reads the MTU of the agent's tunnel device. Undefined if there is no such device. */
export async function gatherTunnelMtu({ status }: AgentFacts): Promise<number | undefined> {
  if (status?.tunnel === undefined) return undefined;
  const command = `ip link show dev ${status.tunnel.device}`;
  const [link] = await readShowCommandRows<LinkRow>(realKernel, command).catch(() => []);
  return link?.mtu;
}

/** Warns of each `bridge` or `ptp` network in a routed pool whose MTU is above the tunnel's. */
export function checkNetworkMtus({ cni, pools, tunnelMtu }: Facts): readonly Finding[] {
  if (tunnelMtu === undefined) return [];
  const routed = pools.filter(({ routes }) => routes !== 'none').map(({ name }) => name);
  return cni.networks.flatMap(({ file: path, plugin, pools: used }) => {
    if (plugin?.type !== 'bridge' && plugin?.type !== 'ptp') return [];
    const mtu = Number(plugin['mtu']) || defaultMtu;
    if (mtu <= tunnelMtu || !used.some((name) => routed.includes(name))) return [];
    const isFromUp = basename(path) === ownConflistName;
    return runtimeFault('network', 'large-mtu', { path, mtu, tunnelMtu, isFromUp });
  });
}
