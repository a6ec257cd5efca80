// Tunnels that are set up by hand, as the peers of the throughput benchmark.
import type { Pod } from '../tests/network/routedCluster.ts';
import { runOn, type Site } from '../tests/network/wireguardHosts.ts';
import type { Cleanup } from '../tests/support/cleanup.ts';
import type { Host } from '../tests/support/namespaces.ts';

/** A network namespace with its addresses. */
export type Container = Omit<Pod, 'remove'>;

/** A host without an agent. Its container is in `subnet`, the first three bytes of a /24. */
interface ManualHost {
  readonly host: Host;
  readonly subnet: string;
  readonly container: Container;
}

type TunnelEnds = readonly [ManualHost, ManualHost];

/** The comparison for one route mode. */
interface Tunnel {
  readonly title: string;
  readonly goal: number;
  /** The agents' further options. */
  readonly options: readonly string[];
  /** The script that writes the firewall rules of a host without an agent. */
  readonly firewall: string;
  /** Connects two hosts, and describes their set-up for the report. */
  connect(ends: TunnelEnds, cleanup: Cleanup): Promise<string>;
}

const tunnels: Readonly<Record<string, Tunnel>> = {
  wireguard: {
    title: 'Throughput of the encrypted tunnel',
    goal: 0.85,
    options: ['--forwarding', 'on'],
    firewall: '',
    connect: connectWireguard,
  },
  vxlan: {
    title: 'Throughput of the VXLAN tunnel',
    goal: 0.95,
    options: ['--forwarding', 'on', '--dns', 'on'],
    firewall: 'iptables -t nat -A POSTROUTING -s 10.0.0.0/8 -o eth0 -j MASQUERADE',
    connect: connectVxlan,
  },
};

/** Returns the comparison for a route mode, or throws. */
export function tunnelOf(mode: string): Tunnel {
  const tunnel = tunnels[mode];
  if (tunnel === undefined) throw new Error(`--routes must be wireguard or vxlan, not "${mode}"`);
  return tunnel;
}

/** Adds a host with one container, and no tunnel yet. */
export async function manualHost(site: Site, name: string, subnet: string): Promise<ManualHost> {
  const host = await site.addHost(name);
  const container = await site.subnets.addContainer(`${name}-pod`);
  await runOn(
    host,
    `ip link add pod up type veth peer name eth0 netns ${container.name}
    ip address add ${subnet}.1/24 dev pod`,
  );
  await runOn(
    container,
    `ip link set eth0 up
    ip address add ${subnet}.2/24 dev eth0
    ip route add default via ${subnet}.1`,
  );
  return { host, subnet, container: { ...container, addresses: [`${subnet}.2`] } };
}

function bothWays(ends: TunnelEnds): readonly TunnelEnds[] {
  return [ends, [ends[1], ends[0]]];
}

async function connectWireguard(ends: TunnelEnds, cleanup: Cleanup): Promise<string> {
  for (const { host } of ends) {
    await runOn(host, 'ip link add wg0 type wireguard');
    cleanup.add(`wg0 of ${host.name}`, async () => void (await runOn(host, 'ip link delete wg0')));
    await runOn(
      host,
      `wg genkey | wg set wg0 listen-port 51820 private-key /dev/stdin
      ip link set wg0 mtu 1420 up`,
    );
  }
  for (const [{ host }, peer] of bothWays(ends)) {
    const key = (await runOn(peer.host, 'wg show wg0 public-key')).trim();
    await runOn(
      host,
      `wg set wg0 peer ${key} endpoint ${peer.host.address}:51820 allowed-ips ${peer.subnet}.0/24
      ip route add ${peer.subnet}.0/24 dev wg0`,
    );
  }
  const isInKernel = (await runOn(ends[0].host, 'ip link show type wireguard')).includes('wg0');
  return `Two others route their containers straight into a WireGuard device
with an MTU of 1,420, and have no firewall rules. Both use ${isInKernel ? "the kernel's module" : 'wireguard-go'}.`;
}

async function connectVxlan(ends: TunnelEnds): Promise<string> {
  for (const [{ host, subnet }, peer] of bothWays(ends))
    await runOn(
      host,
      `ip link add vx0 mtu 1450 up type vxlan id 1 remote ${peer.host.address} dstport 4789
      ip address add ${subnet}.1/32 dev vx0
      ip route add ${peer.subnet}.0/24 via ${peer.subnet}.1 dev vx0 onlink`,
    );
  return `Two others route their containers into a VXLAN device.
Their only firewall rule masquerades outbound traffic, so they track connections as any Docker host does.`;
}
