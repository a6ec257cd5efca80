/** Gives a CNI network the MTU of a tunnel that does not exist yet. A pod with a larger one loses its first large datagram. */

import type { Config } from '../../cli/config/index.ts';
import { realKernel, routeModeOf } from '../index.ts';
import { readShowCommandRows } from '../kernel/access.ts';
import { defaultMtu, type LinkRow, mtuOf } from '../tunnel/device.ts';
import { outerFamily } from '../tunnel/endpoint.ts';

type MtuOptions = Pick<Config, 'routes' | 'tunnelMtu' | 'nodeAddress'>;

interface Plugin {
  mtu?: number;
}

/** Sets the MTU of the network's first plugin. The file stays unchanged if it sets one, or if the default fits. */
export function withTunnelMtu(
  contents: Uint8Array,
  options: MtuOptions,
  links: readonly LinkRow[],
): Uint8Array {
  const { hasTunnel, encrypts } = routeModeOf(options);
  const network: Plugin & { plugins?: Plugin[] } = JSON.parse(Buffer.from(contents).toString());
  const plugin = network.plugins?.[0] ?? network;
  if (!hasTunnel || plugin.mtu) return contents;
  const hosts = options.nodeAddress;
  const underlay = { mtu: options.tunnelMtu, hosts, family: outerFamily(hosts) };
  const mtu = mtuOf(underlay, links, encrypts);
  if (mtu >= defaultMtu) return contents;
  plugin.mtu = mtu;
  return Buffer.from(`${JSON.stringify(network, undefined, 2)}\n`);
}

/** Applies `withTunnelMtu` with this host's interfaces. If it cannot list them, it warns and assumes an uplink of 1500 bytes. */
export async function withHostTunnelMtu(
  contents: Uint8Array,
  options: MtuOptions,
  warn: (line: string) => void,
): Promise<Uint8Array> {
  if (!routeModeOf(options).hasTunnel) return contents;
  const links = await readShowCommandRows<LinkRow>(realKernel, 'ip address show').catch(() => {
    warn(
      `warning: "ip address show" failed, so --fit-mtu assumes an uplink of ${defaultMtu} bytes`,
    );
    return [];
  });
  return withTunnelMtu(contents, options, links);
}
