// Hosts on separate subnets behind one router that, like a cloud network, forwards only packets between the hosts' own addresses.
// All are network namespaces, with no route to anywhere else.

import { randomBytes } from 'node:crypto';
import type { Cleanup } from './cleanup.ts';
import { addNamespace, type Host, ip, type Namespace } from './namespaces.ts';
import { mustRun } from './run.ts';
import { until } from './until.ts';

/** A router and its hosts. */
export interface Subnets {
  readonly router: Namespace;
  /** Adds the n-th host, as 198.18.n.2 behind 198.18.n.1. It has a strict `rp_filter`, and does not forward. */
  addHost(label: string): Promise<Host>;
  /** Adds an unconnected namespace, for a CNI plugin to connect. */
  addContainer(label: string): Promise<Namespace>;
}

/** Runs a shell script in a namespace, and resolves to its output. Rejects if a command fails. */
export async function shellIn({ name }: Namespace, script: string): Promise<string> {
  return (await mustRun('ip', ['netns', 'exec', name, 'sh', '-ec', script])).stdout;
}

/** A script that enables forwarding in both families. */
export const enableForwarding = 'sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1';

/** Makes the router, whose filter is the chain `inet cloud forward`. Needs root, `ip` and `nft`. */
export async function createSubnets(cleanup: Cleanup): Promise<Subnets> {
  const tag = `hg${randomBytes(3).toString('hex')}`;
  const add = (label: string): Promise<Namespace> => addNamespace(`${tag}-${label}`, cleanup);
  const router = await add('router');
  await shellIn(
    router,
    `${enableForwarding}
    nft 'add table inet cloud
      add chain inet cloud forward { type filter hook forward priority 0; policy drop; }
      add rule inet cloud forward ip saddr 198.18.0.0/16 ip daddr 198.18.0.0/16 accept'`,
  );
  let hosts = 0;
  return {
    router,
    addContainer: add,
    async addHost(label) {
      const [port, subnet] = [`port${++hosts}`, `198.18.${hosts}`];
      const host = await add(label);
      await ip(
        router,
        `link add ${port} up type veth peer name eth0 netns ${host.name}`.split(' '),
      );
      await ip(router, ['address', 'add', `${subnet}.1/24`, 'dev', port]);
      await shellIn(
        host,
        `sysctl -qw net.ipv4.conf.all.rp_filter=1 net.ipv4.ip_forward=0
        ip address add ${subnet}.2/24 dev eth0
        ip link set eth0 up
        ip route add default via ${subnet}.1`,
      );
      // The kernel reports the carrier up to a second late, and until then Node does not list the address.
      await until('the link is up', async () => (await ip(host, ['link'])).includes('state UP'));
      return { ...host, address: `${subnet}.2` };
    },
  };
}
