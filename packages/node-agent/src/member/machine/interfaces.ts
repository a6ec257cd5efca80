/** Classifies this host's interfaces: which are uplinks, and which belong to containers. */

import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { endianness, type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import { join } from 'node:path';
import type { Address } from '@hedgerow/core/address';
import { validAddresses } from '../../support/addresses.ts';
import { listDirectory } from '../../support/files.ts';

/** The interfaces of a host, read once. */
export interface Interfaces {
  /** True if the interface has a default route. */
  isUplink(name: string): boolean;
  /** True if a container runtime, CNI plugin or hypervisor made the interface. Other hosts cannot use its addresses. */
  isForContainers(name: string): boolean;
  /** True if the interface is a physical device or is built on one, so that it leads to a real network. */
  hasHardware(name: string): boolean;
  /** True for an IPv6 address that will not last, because it is deprecated, temporary or a duplicate. */
  isTransient(address: string): boolean;
}

/** Interface names that container and VM software uses, and that never name a link between hosts. */
const containerDevicePattern =
  /^(docker|veth|cali|cilium|lxc|flannel|cni|cbr|kube-|nodelocaldns|podman|virbr|vnet|weave|hedgerow[0-9a-f]{6}w?$|hedgerow-dns$|vxlan\.calico|tunl\d|br-[0-9a-f]{12}$)/;
/** The names of bridge ports that lead to containers or VMs. */
const guestPortPattern = /^(veth|vnet|tap|lxc|cali|fwpr|vxlan|dummy)/;

/** The names of VPN devices that have a link layer. */
const vpnDevicePattern = /^(tap|zt)/;
/** The hardware address that Node reports for loopback, WireGuard and TUN devices. */
const noLinkLayer = '00:00:00:00:00:00';

/** Flags of an address in /proc/net/if_inet6: temporary, duplicate, deprecated. */
const transientFlags = 0x01 | 0x08 | 0x20;
/** The route flag RTF_REJECT. A default route with this flag leads nowhere. */
const rejectFlag = 0x0200;
/** The most bytes to read of a table in /proc. Default routes come first, and there may be many other routes. */
const maxReadBytes = 64 * 1024;

/** Reads /proc and /sys below `root`. If they are unreadable, interfaces are classified by name alone. */
export function readInterfaces(root = '/'): Interfaces {
  const proc = join(root, 'proc/net');
  const uplinks = new Set([
    ...uplinksOf(readTable(join(proc, 'route')), { dest: 1, mask: 7, flags: 3, name: 0 }),
    ...uplinksOf(readTable(join(proc, 'ipv6_route')), { dest: 0, mask: 1, flags: 8, name: 9 }),
  ]);
  const transientAddresses = new Set(
    readTable(join(proc, 'if_inet6')).flatMap(([address = '', , , , flags = '']) =>
      (Number.parseInt(flags, 16) & transientFlags) === 0 ? [] : [BigInt(`0x${address}`)],
    ),
  );
  const folderOf = (name: string): string => join(root, 'sys/class/net', name);
  return {
    isUplink: (name) => uplinks.has(name),
    isForContainers: (name) => containerDevicePattern.test(name) || isGuestBridge(folderOf(name)),
    hasHardware: (name) => hasHardware(folderOf(name)),
    isTransient: (address) =>
      validAddresses([address]).some(
        ({ family, value }) => family === 6 && transientAddresses.has(value),
      ),
  };
}

/** Selects the interfaces of these networks that have a default route, or are built on a physical device. */
export function outerInterfaces(
  networks: readonly { readonly device: string }[],
): readonly string[] {
  const { isUplink, hasHardware } = readInterfaces();
  return networks
    .map(({ device }) => device)
    .filter((name) => isUplink(name) || (!containerDevicePattern.test(name) && hasHardware(name)));
}

/**
 * The host's addresses on its LANs, such as `192.0.2.7/24`. A LAN's interface has a default route or is physical. A VPN device
 * does not count, and a bridge counts only if it is both.
 */
export function lanAddresses(
  root = '/',
  byInterface: NodeJS.Dict<readonly NetworkInterfaceInfo[]> = networkInterfaces(),
): readonly { readonly device: string; readonly address: string; readonly length: number }[] {
  const { isUplink, hasHardware } = readInterfaces(root);
  function isLan(name: string): boolean {
    if (containerDevicePattern.test(name) || vpnDevicePattern.test(name)) return false;
    const isBridge = existsSync(join(root, 'sys/class/net', name, 'bridge'));
    return isBridge ? isUplink(name) && hasHardware(name) : isUplink(name) || hasHardware(name);
  }
  return Object.entries(byInterface).flatMap(([device, addresses = []]) =>
    (isLan(device) ? addresses : []).flatMap(({ address, cidr, mac }) =>
      cidr === null || mac === noLinkLayer
        ? []
        : { device, address, length: Number(cidr.split('/')[1]) },
    ),
  );
}

/** The next hops of the routes that leave through this interface. */
export function routersOf(device: string, root = '/'): readonly Address[] {
  const ipv4 = readTable(join(root, 'proc/net/route'))
    .filter(([name]) => name === device)
    .map(([, , hex = '']) => {
      // This table has addresses in the CPU's byte order.
      const bytes = Buffer.from(hex, 'hex');
      return (endianness() === 'LE' ? bytes.reverse() : bytes).join('.');
    });
  const ipv6 = readTable(join(root, 'proc/net/ipv6_route'))
    .filter((row) => row[9] === device)
    .map(([, , , , hex = '']) => hex.match(/.{4}/g)?.join(':') ?? '');
  return validAddresses([...ipv4, ...ipv6]).filter(({ value }) => value !== 0n);
}

/** The interfaces that have a default route in a routing table of /proc. `columns` gives the table's column numbers. */
function uplinksOf(
  rows: readonly (readonly string[])[],
  columns: Readonly<Record<'dest' | 'mask' | 'flags' | 'name', number>>,
): readonly string[] {
  return rows.flatMap((row) => {
    const isDefault = /^0+$/.test(row[columns.dest] ?? '') && /^0+$/.test(row[columns.mask] ?? '');
    const isUsable = (Number.parseInt(row[columns.flags] ?? '', 16) & rejectFlag) === 0;
    const name = row[columns.name];
    return isDefault && isUsable && name !== undefined && name !== 'lo' ? [name] : [];
  });
}

/** True for a bridge that has no port to a network outside this host. */
function isGuestBridge(folder: string): boolean {
  if (!existsSync(join(folder, 'bridge'))) return false;
  return listDirectory(join(folder, 'brif')).every((port) => guestPortPattern.test(port));
}

/** True for a physical interface, and for a VLAN, bond or bridge on top of one. */
function hasHardware(folder: string, depth = 0): boolean {
  if (existsSync(join(folder, 'device'))) return true;
  if (depth > 4) return false;
  const lowerDevices = listDirectory(folder).filter((name) => name.startsWith('lower_'));
  return lowerDevices.some((name) => hasHardware(join(folder, name), depth + 1));
}

function readTable(path: string): readonly (readonly string[])[] {
  return readFileHead(path)
    .split('\n')
    .map((line) => line.trim().split(/\s+/));
}

function readFileHead(path: string): string {
  const buffer = Buffer.alloc(maxReadBytes);
  let length = 0;
  try {
    const file = openSync(path, 'r');
    try {
      for (let read = 1; read > 0 && length < maxReadBytes; length += read) {
        read = readSync(file, buffer, length, maxReadBytes - length, null);
      }
    } finally {
      closeSync(file);
    }
  } catch {
    // The file is missing if the kernel lacks that address family.
  }
  return buffer.toString('latin1', 0, length);
}
