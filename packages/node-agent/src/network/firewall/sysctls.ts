/** Turns on IP forwarding, and the kernel settings that must come with it. */

import { parseJsonRows } from '../../support/runIp.ts';
import { forwardingSysctls } from '../forwarding.ts';
import { type KernelAccess, outputOf } from '../kernel/access.ts';
import type { Repair } from '../kernel/repair.ts';
import type { KernelState } from '../state.ts';

/**
 * The error while forwarding must wait for Docker. It is the only failure to turn on forwarding that clears by itself.
 */
export const awaitingDockerMessage =
  'waiting for Docker to start, so that it sets its firewall policy';

/** A path below /proc/sys, and its value. */
type SysctlSetting = readonly [path: string, value: string];

/** The sysctls with which a bridge answers ARP for containers of other hosts. A recreated bridge loses them. */
function bridgeSettings(bridge: string): readonly SysctlSetting[] {
  return [
    [`net/ipv4/conf/${bridge}/proxy_arp`, '1'],
    [`net/ipv4/neigh/${bridge}/proxy_delay`, '0'],
  ];
}

/** Returns the setting that loosens an interface's `rp_filter`, if that is strict. The kernel takes the higher of two values. */
function looseFilterSettings(kernel: KernelAccess, device: string): readonly SysctlSetting[] {
  const pathOf = (name: string): string => `net/ipv4/conf/${name}/rp_filter`;
  const values = ['all', device].map((each) => Number(readSysctlValue(kernel, pathOf(each))));
  return Math.max(...values) === 1 ? [[pathOf(device), '2']] : [];
}

/**
 * Plans the sysctl changes that forwarding needs for the forwarded address families. Skips sysctls that the host lacks. It turns
 * on forwarding only in the families of `ownForwarding`, whose transit rules come first. `AgentEnabledForwarding` withholds them while Docker starts.
 */
export async function planSysctls(
  kernel: KernelAccess,
  {
    forwarded,
    bridges = [],
    looseInterfaces = [],
    ownForwarding = [],
  }: Pick<KernelState, 'forwarded' | 'bridges' | 'looseInterfaces' | 'ownForwarding'>,
): Promise<readonly Repair[]> {
  const repairs: Repair[] = [];
  for (const family of forwarded) {
    const forwarding = forwardingSysctls[family].replaceAll('.', '/');
    const prerequisites =
      family === 4
        ? [
            ...bridges.flatMap(bridgeSettings),
            ...looseInterfaces.flatMap((device) => looseFilterSettings(kernel, device)),
          ]
        : await uplinkSettings(kernel);
    const differingSettings = [...prerequisites, [forwarding, '1'] as const].filter(
      ([path, value]) => !['', value].includes(readSysctlValue(kernel, path)),
    );
    if (differingSettings.length === 0) continue;
    repairs.push({
      changes: differingSettings.map(([path, value]) => `sysctl ${path}=${value}`),
      async apply() {
        for (const [path, value] of differingSettings) {
          if (path === forwarding && !ownForwarding.includes(family))
            throw new Error(awaitingDockerMessage);
          kernel.writeFile(`/proc/sys/${path}`, value);
        }
      },
    });
  }
  return repairs;
}

/** Turns on TCP's search for a path's MTU after losses. It covers IPv6, and connections that have already stalled. */
export function planMtuProbing(kernel: KernelAccess, state: KernelState): readonly Repair[] {
  const path = 'net/ipv4/tcp_mtu_probing';
  if (!state.probesTcpMtu || readSysctlValue(kernel, path) !== '0') return [];
  const repair: Repair = {
    changes: [`sysctl ${path}=1`],
    async apply() {
      kernel.writeFile(`/proc/sys/${path}`, '1');
    },
  };
  return [repair];
}

function readSysctlValue(kernel: KernelAccess, path: string): string {
  return kernel.readFile(`/proc/sys/${path}`).trim();
}

/**
 * Returns `accept_ra=2` for each uplink whose default route a router advertised. With 1, forwarding would remove it.
 */
async function uplinkSettings(kernel: KernelAccess): Promise<readonly SysctlSetting[]> {
  const listed = await kernel.readIp(['-6', '-json', 'route', 'show'], '');
  return parseJsonRows<{ dst?: string; dev?: string; protocol?: string }>(
    outputOf('ip -6 route', listed),
  )
    .filter(({ dst, protocol }) => dst === 'default' && protocol === 'ra')
    .map(({ dev }): SysctlSetting => [`net/ipv6/conf/${dev}/accept_ra`, '2'])
    .filter(([path]) => readSysctlValue(kernel, path) === '1');
}
