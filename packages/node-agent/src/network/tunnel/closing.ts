/**
 * Closes a tunnel that the desired state no longer has. Its filters and blackholes may change only afterwards: an open
 * tunnel without them admits non-members, and the host would pass decrypted packets on to its router.
 */
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import type { KernelAccess } from '../kernel/access.ts';
import { batchRepair, type Repair } from '../kernel/repair.ts';
import { wireguardDeviceName } from './carrier.ts';
import { aliasOf, deviceExists, type TunnelSettings } from './device.ts';

/** Plans to set the devices down whose UDP port the filter for `settings` would not protect. */
export async function planExposedDevicesDown(
  kernel: KernelAccess,
  network: string,
  settings: TunnelSettings | undefined,
): Promise<readonly Repair[]> {
  const tunnel = tunnelDeviceName(network);
  const wireguardDevice = wireguardDeviceName(tunnel);
  const devices: string[] = [];
  if (settings?.key === undefined && deviceExists(kernel, wireguardDevice))
    devices.push(wireguardDevice);
  if (deviceExists(kernel, tunnel) && (await isVxlanPortExposed(kernel, tunnel, settings)))
    devices.push(tunnel);
  return batchRepair(
    kernel,
    'ip',
    devices.map((device) => `link set ${device} down`),
  );
}

/** True if the VXLAN device is unencrypted, and `settings` have no such device on its port. */
async function isVxlanPortExposed(
  kernel: KernelAccess,
  tunnel: string,
  settings: TunnelSettings | undefined,
): Promise<boolean> {
  const deviceAlias = (await aliasOf(kernel, tunnel)) ?? '';
  if (deviceAlias.includes(wireguardDeviceName(tunnel))) return false;
  if (settings === undefined || settings.key !== undefined) return true;
  return !deviceAlias.includes(` dstport ${settings.port} `);
}
