// A WireGuard tunnel that is set up by hand, as the peer of the throughput benchmark.
import type { Pod } from '../tests/network/routedCluster.ts';
import { runOn, type Site } from '../tests/network/wireguardHosts.ts';
import type { Cleanup } from '../tests/support/cleanup.ts';
import type { Host } from '../tests/support/namespaces.ts';

/** A network namespace with its addresses. */
export type Container = Omit<Pod, 'remove'>;

/** A client and a server, on two hosts. */
export type ContainerPair = readonly [Container, Container];

/** A host without an agent. Its container is in `subnet`, the first three bytes of a /24. */
interface ManualHost {
  readonly host: Host;
  readonly subnet: string;
  readonly container: Container;
}

type TunnelEnds = readonly [ManualHost, ManualHost];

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

/** Connects two hosts, and returns the name of WireGuard's implementation. */
export async function connectWireguard(ends: TunnelEnds, cleanup: Cleanup): Promise<string> {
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
  return isInKernel ? "the kernel's module" : 'wireguard-go';
}
