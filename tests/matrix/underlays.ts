// The networks between two hosts and a server. The router has no route to any pool, and none out of the test's namespaces.

import type { BareHost } from '../packages/bareHost.ts';

/** How the machines are connected. Machine `n` is on the router's `port<n>`: 1 and 2 are the hosts, and 3 is the server. */
export interface Underlay {
  /** Returns the address of a machine, and the router's address on its link. */
  addresses(n: number): { readonly own: string; readonly gateway: string };
  /** The hosts' ports are bridged. */
  readonly isOneLink?: boolean;
  /** The MTU of the hosts' links. The server's is always 1500. */
  readonly mtu?: number;
  /** The chains of an nftables table on the router. */
  readonly routerChains?: string;
  /** The ports that the underlay itself needs in the hosts' firewalls. */
  readonly ports?: readonly string[];
  /** Runs on the booted hosts, before Hedgerow is installed. */
  prepare?(hosts: readonly BareHost[]): Promise<void>;
  /** Returns the options that docs/how-to/host-networking.md asks for on host `n`. */
  upOptions?(n: number): string;
}

const subnetPerMachine: Underlay['addresses'] = (n) => ({
  own: `198.18.${n}.2`,
  gateway: `198.18.${n}.1`,
});

async function startWireGuard(hosts: readonly BareHost[]): Promise<void> {
  const keys = await Promise.all(
    hosts.map((host) => host.sh('umask 077; wg genkey | tee wg.key | wg pubkey')),
  );
  for (const [at, host] of hosts.entries()) {
    const peer = 1 - at;
    await host.sh(`systemd-run --service-type=forking wireguard-go wg0
      wg set wg0 private-key wg.key listen-port 51820
      wg set wg0 peer ${keys[peer]} endpoint ${hosts[peer]?.address}:51820 allowed-ips 100.64.0.${peer + 1}
      ip address add 100.64.0.${at + 1}/24 dev wg0
      ip link set wg0 up`);
  }
}

export type UnderlayName = 'one-link' | 'routed' | 'nat' | 'vpn' | 'ipv6-only' | 'small-mtu';

export const underlays: Record<UnderlayName, Underlay> = {
  'one-link': {
    addresses: (n) =>
      n === 3 ? subnetPerMachine(n) : { own: `198.18.0.1${n}`, gateway: '198.18.0.1' },
    isOneLink: true,
  },
  routed: { addresses: subnetPerMachine },
  // Each host is reachable only at a public address that none of its interfaces has.
  nat: {
    addresses: subnetPerMachine,
    routerChains: `chain inbound {
        type nat hook prerouting priority dstnat
        ip daddr { 198.18.1.2, 198.18.2.2 } drop
        dnat ip to ip daddr map { 203.0.113.1 : 198.18.1.2, 203.0.113.2 : 198.18.2.2 }
      }
      chain outbound {
        type nat hook postrouting priority srcnat
        snat ip to ip saddr map { 198.18.1.2 : 203.0.113.1, 198.18.2.2 : 203.0.113.2 }
      }`,
    upOptions: (n) => `--advertise 203.0.113.${n}`,
  },
  // The router passes only WireGuard between the hosts, so a download that bypasses the VPN fails.
  vpn: {
    addresses: subnetPerMachine,
    routerChains: `chain only_vpn {
        type filter hook forward priority filter
        udp dport 51820 accept
        iifname != port3 oifname != port3 drop
      }`,
    ports: ['51820/udp'],
    prepare: startWireGuard,
    upOptions: (n) => `--advertise 100.64.0.${n}`,
  },
  'ipv6-only': {
    addresses: (n) => ({ own: `2001:db8:${n}::2`, gateway: `2001:db8:${n}::1` }),
    upOptions: (n) => (n === 1 ? '--pool default=10.244.0.0/16 --pool default6=fd00:244::/64' : ''),
  },
  // The router does not tell the server that its packets are too large.
  'small-mtu': {
    addresses: subnetPerMachine,
    mtu: 1400,
    routerChains: `chain no_icmp {
        type filter hook output priority filter
        icmp type destination-unreachable drop
      }`,
  },
};
