/**
 * The WireGuard device under an encrypted tunnel. The VXLAN device sends from a link-local address on it. The kernel
 * then binds the tunnel to this device in both directions, and deletes the two together. So no firewall rule is needed
 * to keep the tunnel's packets encrypted.
 */
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import { type KernelAccess, outputOf, readShowCommandRows } from '../kernel/access.ts';
import { planTables } from '../kernel/nftables.ts';
import { batchRepair, type Repair } from '../kernel/repair.ts';
import { linkLocalOf, wireguardArrivalAddress, wireguardDeviceName } from './carrier.ts';
import {
  aliasOf,
  deviceExists,
  type LinkRow,
  macOf,
  mtuOf,
  type TunnelSettings,
  vxlanOverheadBytes,
} from './device.ts';
import { readWireguard } from './wireguardPeers.ts';

/** Plans the repair of the WireGuard device, or its removal unless `settings` have a key. */
export async function planWireguard(
  kernel: KernelAccess,
  network: string,
  settings: TunnelSettings | undefined,
): Promise<readonly Repair[]> {
  const tunnel = tunnelDeviceName(network);
  const device = wireguardDeviceName(tunnel);
  if (settings?.key === undefined) {
    if (!deviceExists(kernel, device)) return [];
    const filterRemoval = settings ? [] : await planTables(kernel, [{ name: tunnel, chains: [] }]);
    return [...filterRemoval, ...batchRepair(kernel, 'ip', [`link delete ${device}`])];
  }
  const links = await readShowCommandRows<LinkRow>(kernel, 'ip address show');
  const found = links.find(({ ifname }) => ifname === device);
  const isUnencrypted =
    deviceExists(kernel, tunnel) && !(await aliasOf(kernel, tunnel))?.includes(device);
  // If the device cannot be read, the repair of its key reports why.
  const deviceConfig = found && (await readWireguard(kernel, device).catch(() => undefined));
  const hasKeyAndPort = deviceConfig?.key === settings.key && deviceConfig.port === settings.port;
  return [
    // An unencrypted tunnel goes first, even if the rest fails. It also occupies the UDP port.
    ...batchRepair(kernel, 'ip', isUnencrypted ? [`link delete ${tunnel}`] : []),
    ...(found ? [] : [createDeviceRepair(kernel, device)]),
    ...(hasKeyAndPort ? [] : [setKeyRepair(kernel, device, settings.port)]),
    ...ipv6Repairs(kernel, device, found !== undefined),
    ...batchRepair(kernel, 'ip', deviceFixCommands(device, settings, links)),
  ];
}

function createDeviceRepair(kernel: KernelAccess, device: string): Repair {
  const args = ['link', 'add', device, 'type', 'wireguard'];
  const command = `ip ${args.join(' ')}`;
  return {
    changes: [command],
    async apply() {
      const output = await kernel.run('ip', args);
      if (output.stderr.includes('Unknown device type'))
        throw new Error('the kernel cannot load the module wireguard: run "modprobe wireguard"');
      outputOf(command, output);
    },
  };
}

/** The private key is in no file and on no command line. */
function setKeyRepair(kernel: KernelAccess, device: string, port: number): Repair {
  const args = ['set', device, 'listen-port', String(port), 'private-key', '/dev/stdin'];
  return {
    changes: [`set the key and the UDP port ${port} of ${device}`],
    async apply() {
      // This names the package if `wg` is missing.
      await readWireguard(kernel, device);
      outputOf(`wg ${args.join(' ')}`, await kernel.run('wg', args, `${kernel.tunnelSecret}\n`));
    },
  };
}

/** Turns IPv6 on for this device alone, on a host whose sysctls turn it off. */
function ipv6Repairs(kernel: KernelAccess, device: string, isPresent: boolean): readonly Repair[] {
  const pathOf = (name: string): string => `/proc/sys/net/ipv6/conf/${name}/disable_ipv6`;
  if (kernel.readFile(pathOf(isPresent ? device : 'default')).trim() !== '1') return [];
  return [
    {
      changes: [`sysctl net.ipv6.conf.${device}.disable_ipv6=0`],
      async apply() {
        kernel.writeFile(pathOf(device), '0');
      },
    },
  ];
}

function deviceFixCommands(
  device: string,
  settings: TunnelSettings,
  links: readonly LinkRow[],
): readonly string[] {
  const found = links.find(({ ifname }) => ifname === device);
  const lacksAddress = (address: string): boolean =>
    !found?.addr_info.some(({ local }) => local === address);
  const ownAddress = linkLocalOf(macOf(settings.self));
  const mtu = mtuOf(settings, links) + vxlanOverheadBytes[6];
  const lines: string[] = [];
  if (found?.mtu !== mtu || !found.flags.includes('UP'))
    lines.push(`link set ${device} mtu ${mtu} up`);
  if (lacksAddress(ownAddress)) lines.push(`address add ${ownAddress}/64 dev ${device} nodad`);
  // A deprecated address is not chosen as a source. Peers would reject this one.
  if (lacksAddress(wireguardArrivalAddress))
    lines.push(`address add ${wireguardArrivalAddress}/64 dev ${device} nodad preferred_lft 0`);
  return lines;
}
