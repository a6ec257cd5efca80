/**
 * The VXLAN device of a cluster, with a forwarding entry and permanent neighbour entries for each member that a route leads to.
 * MAC addresses and next hops follow from member ids, so the device learns and floods nothing, and works while agents are down.
 */

import { createHash } from 'node:crypto';
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import type { Route } from '../../support/routeTable.ts';
import { type KernelAccess, readShowCommandRows } from '../kernel/access.ts';
import { batchRepair, type Repair } from '../kernel/repair.ts';
import { innerVxlanPort, linkLocalOf, wireguardDeviceName } from './carrier.ts';

/** The settings of a cluster's VXLAN device. */
export interface TunnelSettings {
  readonly self: string;
  readonly port: number;
  readonly mtu?: number | undefined;
  /** The family of the outer packets. */
  readonly family: 4 | 6;
  /** This host's addresses, the uplink's first. */
  readonly hosts: readonly string[];
  /** The source of the outer packets, if this host has that address. Otherwise the kernel chooses. */
  readonly source?: string | undefined;
  /**
   * If true, the tunnel keeps `source` even while the host lacks that address, which belongs to a VPN that may be down.
   */
  readonly keepsSource?: boolean;
  /** The pool addresses of the VXLAN device. */
  readonly addresses: readonly string[];
  /** The device's addresses that replace pool addresses during a drain. */
  readonly standIns?: readonly string[];
  /** This member's WireGuard public key. With it, the tunnel runs inside WireGuard, which sends the outer packets. */
  readonly key?: string;
}

/** A row of `ip address show`. */
export interface LinkRow {
  readonly ifname: string;
  readonly address?: string;
  readonly mtu: number;
  readonly flags: readonly string[];
  readonly addr_info: readonly { local: string; prefixlen: number; scope: string }[];
}

/** The outer IP, UDP and VXLAN headers and the inner Ethernet header, in bytes. */
export const vxlanOverheadBytes = { 4: 50, 6: 70 } as const;

/** The outer IP, UDP and WireGuard headers, in bytes. */
const wireguardOverheadBytes = { 4: 60, 6: 80 } as const;

/** Derives the VXLAN id from the cluster id. Distinct ids let the tunnels of several clusters share a UDP port. */
export function tunnelId(network: string): number {
  return Number.parseInt(tunnelDeviceName(network).slice(-6), 16);
}

function digestOf(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}

/**
 * Derives the MAC address of a member's tunnel device. All members must agree on it, so this is part of the protocol.
 */
export function macOf(member: string): string {
  return `02${digestOf(member).toString('hex', 0, 5).replace(/../g, ':$&')}`;
}

/**
 * Returns a function that builds routes through the tunnel. A route's next hop only selects a neighbour entry, and
 * appears in no packet. The next hop is derived from the member id, because a replacement machine may reuse the host's
 * address. It differs from the next hops that `others` use for other members.
 */
export function tunnelRouteBuilder(
  network: string,
  others: readonly Route[] = [],
): (prefix: string, member: string, host: string) => Route {
  const device = tunnelDeviceName(network);
  const macByHop = new Map(others.map(({ via, tunnel }) => [via, tunnel?.mac]));
  return (prefix, member, host) => {
    const mac = macOf(member);
    for (let seed = member; ; seed += '+') {
      const digest = digestOf(seed);
      const groups = [0, 2].map((at) => (digest.readUInt16BE(at) | 0x8000).toString(16));
      const via = prefix.includes(':')
        ? `fe80::${groups.join(':')}`
        : `240.${digest.subarray(0, 3).join('.')}`;
      if ((macByHop.get(via) ?? mac) !== mac) continue;
      macByHop.set(via, mac);
      return { prefix, via, tunnel: { device, host, mac } };
    }
  };
}

/** Plans the repair of the VXLAN device and its addresses. Without `settings`, it plans the device's removal. */
export async function planDevice(
  kernel: KernelAccess,
  network: string,
  settings: TunnelSettings | undefined,
): Promise<readonly Repair[]> {
  if (settings === undefined) return planDeviceRemoval(kernel, tunnelDeviceName(network));
  const addresses = [...settings.addresses, ...(settings.standIns ?? [])];
  const [device, mac] = [tunnelDeviceName(network), macOf(settings.self)];
  const links = await readShowCommandRows<LinkRow>(kernel, 'ip address show');
  const linkTypeArgs = `vxlan id ${tunnelId(network)} ${underlayArgs(device, settings, links)} nolearning`;
  const found = links.find(({ ifname }) => ifname === device);
  // Keep the device only if its alias records the same settings. The kernel cannot change most of them, and does not
  // report all.
  const reusableLink =
    found?.address === mac && (await aliasOf(kernel, device)) === linkTypeArgs ? found : undefined;
  const deleteCommands = found && !reusableLink ? [`link delete ${device}`] : [];
  // Set the MAC address in the call that creates the device, because udev would otherwise replace it.
  const createCommands = reusableLink
    ? []
    : [
        `link add ${device} address ${mac} type ${linkTypeArgs}`,
        `link set ${device} alias "${linkTypeArgs}"`,
      ];
  const mtu = mtuOf(settings, links);
  const present = reusableLink?.addr_info.filter(({ scope }) => scope === 'global') ?? [];
  const fixCommands = [
    ...(reusableLink?.mtu === mtu && reusableLink.flags.includes('UP')
      ? []
      : [`link set ${device} mtu ${mtu} up`]),
    ...addresses
      .filter((address) => !present.some((each) => each.local === address))
      .map((each) => `address add ${each} dev ${device}${each.includes(':') ? ' nodad' : ''}`),
    ...present
      .filter((each) => !addresses.includes(each.local))
      .map((each) => `address delete ${each.local}/${each.prefixlen} dev ${device}`),
  ];
  // Run each stage in its own `ip` process, because a single one would remember the index of the deleted device.
  return [deleteCommands, createCommands, fixCommands].flatMap((lines) =>
    batchRepair(kernel, 'ip', lines),
  );
}

function findLinkByAddress(
  links: readonly LinkRow[],
  address: string | undefined,
): LinkRow | undefined {
  return links.find(({ addr_info: infos }) => infos.some(({ local }) => local === address));
}

/** Returns the arguments of `ip link add` that say where the VXLAN packets travel. */
function underlayArgs(device: string, settings: TunnelSettings, links: readonly LinkRow[]): string {
  const { self, key, port, family, source, keepsSource } = settings;
  if (key !== undefined)
    return `local ${linkLocalOf(macOf(self))} dev ${wireguardDeviceName(device)} dstport ${innerVxlanPort(port)}`;
  const local =
    keepsSource || findLinkByAddress(links, source) ? source : { 4: '0.0.0.0', 6: '::' }[family];
  return `local ${local} dstport ${port}`;
}

/** The MTU that runtimes choose. Containers get no larger one, because their outbound traffic may not fit. */
export const defaultMtu = 1500;

/** Returns the MTU of the VXLAN device: the configured one, or else the uplink's less all headers. */
export function mtuOf(
  { mtu, hosts, family, key }: Pick<TunnelSettings, 'mtu' | 'hosts' | 'family' | 'key'>,
  links: readonly LinkRow[],
  isEncrypted: boolean = key !== undefined,
): number {
  const uplink = hosts
    .map((host) => findLinkByAddress(links, host))
    .find((link) => link !== undefined && link.ifname !== 'lo');
  const overheadBytes = isEncrypted
    ? wireguardOverheadBytes[family] + vxlanOverheadBytes[6]
    : vxlanOverheadBytes[family];
  return mtu ?? Math.max(1280, (uplink?.mtu ?? defaultMtu) - overheadBytes);
}

/** Plans the removal of the tunnel, which is closed and has no filter by now. */
function planDeviceRemoval(kernel: KernelAccess, device: string): readonly Repair[] {
  return deviceExists(kernel, device) ? batchRepair(kernel, 'ip', [`link delete ${device}`]) : [];
}

/** True if the host has this device. It starts no program. */
export function deviceExists(kernel: KernelAccess, device: string): boolean {
  return kernel.readFile('/proc/self/net/dev').includes(`${device}:`);
}

/** Reads the device's alias. `ip address` shows it only with `-details`, which fails for VXLAN with Ubuntu's `ip`. */
export async function aliasOf(kernel: KernelAccess, device: string): Promise<string | undefined> {
  const [link] = await readShowCommandRows<{ ifalias?: string }>(
    kernel,
    `ip link show dev ${device}`,
  );
  return link?.ifalias;
}

/** The host addresses to which the VXLAN device now sends these members' packets. Empty if it cannot be read. */
export async function endpointsInKernel(
  kernel: KernelAccess,
  network: string,
  members: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const command = `bridge fdb show dev ${tunnelDeviceName(network)}`;
  const entries = await readShowCommandRows<{ mac: string; dst: string }>(kernel, command).catch(
    () => [],
  );
  const owners = new Map(members.map((member) => [macOf(member), member]));
  const found = new Map<string, string>();
  for (const { mac, dst } of entries) {
    const member = owners.get(mac);
    if (member !== undefined && dst !== linkLocalOf(mac)) found.set(member, dst);
  }
  return found;
}

/** Plans the forwarding and neighbour entries that the routes need on the VXLAN device. Rejects if it is missing. */
export async function planPeerEntries(
  kernel: KernelAccess,
  network: string,
  routes: readonly Route[],
  isEncrypted: boolean,
): Promise<readonly Repair[]> {
  const viaWireguardArg = isEncrypted
    ? ` via ${wireguardDeviceName(tunnelDeviceName(network))}`
    : '';
  const dev = `dev ${tunnelDeviceName(network)}`;
  const peers = routes.flatMap(({ via, tunnel }) => (tunnel ? [{ via, ...tunnel }] : []));
  const entries = await readShowCommandRows<{ mac: string; dst: string }>(
    kernel,
    `bridge fdb show ${dev}`,
  );
  const fdbCommands = entryChanges(
    'fdb',
    new Map(entries.map(({ mac, dst }) => [mac, dst])),
    new Map(peers.map(({ mac, host }) => [mac, isEncrypted ? linkLocalOf(mac) : host])),
    (host) => `${dev} dst ${host}${viaWireguardArg} self permanent`,
  );
  const neighbourRows = await readShowCommandRows<{ dst: string; lladdr: string }>(
    kernel,
    `ip neigh show ${dev} nud permanent`,
  );
  const neighbourCommands = entryChanges(
    'neigh',
    new Map(neighbourRows.map(({ dst, lladdr }) => [dst, lladdr])),
    new Map(peers.map(({ via, mac }) => [via, mac])),
    (mac) => `${dev} lladdr ${mac} nud permanent`,
  );
  return [
    ...batchRepair(kernel, 'bridge', fdbCommands),
    ...batchRepair(kernel, 'ip', neighbourCommands),
  ];
}

function entryChanges(
  object: string,
  present: ReadonlyMap<string, string>,
  wanted: ReadonlyMap<string, string>,
  formatArgs: (value: string) => string,
): readonly string[] {
  const lines: string[] = [];
  for (const [key, value] of wanted)
    if (present.get(key) !== value) lines.push(`${object} replace ${key} ${formatArgs(value)}`);
  for (const [key, value] of present)
    if (!wanted.has(key)) lines.push(`${object} delete ${key} ${formatArgs(value)}`);
  return lines;
}
