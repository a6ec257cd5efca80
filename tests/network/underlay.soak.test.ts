// Agents on a network that works against them: small paths without ICMP, and a real systemd-networkd that deletes their routes.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import type { Namespace } from '../support/namespaces.ts';
import { patienceMs } from '../support/patience.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import {
  createRoutedCluster,
  type Member,
  type RoutedCluster,
  restart,
  startPod,
  untilReached,
} from './routedCluster.ts';

const binaries = ['ptp', 'nft', 'iptables', 'ping', 'busybox', 'curl', 'networkctl'];
const patience = { timeout: patienceMs, interval: 250 };

/**
 * Runs networkd, with a /run of its own, until it has deleted a foreign rule. Without udev, version 252 deletes nothing at its start,
 * so a new link prompts it. The script then cycles the links, which removes their routes and neighbours.
 */
const runNetworkd = String.raw`ip rule add to 192.0.2.0/24 table 99
  ip -4 address flush dev eth0
  unshare --mount sh -ec '
    mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs /etc/systemd; mount -o remount,bind,ro /sys
    mkdir -p /run/systemd/network; cd /run/systemd/network
    printf "[Match]\nName=eth0\n[Network]\nAddress=198.18.1.2/16\nGateway=198.18.1.1\n" >uplink.network
    printf "[Match]\nName=hedgerow* added\n" >others.network
    exec timeout 40 /lib/systemd/systemd-networkd' &
  await() { until eval "$1"; do kill -0 $!; sleep 0.1; done; }
  await "ip route | grep -q default"
  ip link add added type bridge
  await "! ip rule | grep -q 'lookup 99'"
  ip link delete added
  for link in $(ls /sys/class/net | grep ^hedgerow); do ip link set $link down; ip link set $link up; done
  # If the link returns while networkd still removes its address, networkd fails to configure it.
  ip link set eth0 down
  await "! ip -4 address show dev eth0 | grep -q inet"
  ip link set eth0 up
  await "ip route | grep -q default"
  kill $!; wait`;

const ownState = `(for ip in "ip -4" "ip -6"; do $ip route show table all proto 104; $ip rule; $ip neigh show nud permanent; done
  ip -brief address show type vxlan scope global; bridge fdb | grep dst || :) | sort`;

/**
 * Restarts the agent, and waits until it has finished a round that covers its own space. Before that, the kernel has a mixture of
 * both agents' settings. An agent writes kernel.json at the end of a round.
 */
async function restartAndApply(member: Member, mode: string): Promise<void> {
  const published = join(member.node.place.runDir, 'kernel.json');
  await restart(member, mode, '--reclaim-delay', '1h');
  await expect
    .poll(() => JSON.parse(readFileSync(published, 'utf8')).state.blackholes.prefixes, patience)
    .not.toEqual([]);
}

describe.skipIf(requires({ root: true, netns: true, binaries }))('the underlay', () => {
  const cleanup = createCleanup();
  let cluster: RoutedCluster;
  let a: Member, b: Member;
  beforeAll(async () => {
    cluster = await createRoutedCluster(cleanup, 'vxlan');
    [a, b] = cluster.members;
    // The tests compare routes, so the others must not reclaim the reserve of a while its link is down.
    for (const other of cluster.members.slice(1))
      await restart(other, 'vxlan', '--reclaim-delay', '1h');
  });
  afterAll(() => cleanup.run());

  /** Resolves to the number of bytes that arrive. */
  async function download(client: Namespace, server: Namespace, address: string): Promise<number> {
    const host = address.includes(':') ? `[${address}]` : address;
    // A veth would pass unsegmented packets of any size.
    const script = `ip link set eth0 gso_max_segs 1
      head -c 1000000 /dev/zero >${cluster.home}/big
      busybox httpd -f -h ${cluster.home} >/dev/null 2>&1 & trap "kill $!; wait" EXIT
      ${client.enter.join(' ')} curl -fs --noproxy '*' -m 20 --retry 3 --retry-connrefused http://${host}/big | wc -c`;
    return Number(await shellIn(server, script));
  }

  test('carries large downloads on a path with a small MTU that sends no ICMP errors', async () => {
    const [pa, pb] = await Promise.all([startPod(cluster, a), startPod(cluster, b)]);
    await shellIn(cluster.router, 'nft insert rule inet cloud forward udp length gt 1380 drop');
    await restart(
      a,
      'vxlan',
      '--forwarding',
      'on',
      '--tunnel-mtu',
      '1350',
      '--reclaim-delay',
      '1h',
    );
    // Pings pass through the old tunnel, so they do not show that the agent has applied the new settings.
    await expect.poll(() => shellIn(a.host, 'ip link'), patience).toContain('mtu 1350');
    await expect.poll(() => shellIn(a.host, 'nft list ruleset'), patience).toContain('maxseg');
    await untilReached(pa, pb);
    for (const address of pb.addresses) expect(await download(pa, pb, address)).toBe(1_000_000);
    for (const address of pa.addresses) expect(await download(pb, pa, address)).toBe(1_000_000);

    const server = await cluster.addHost('server');
    await shellIn(server, 'iptables -A INPUT -p icmp -j DROP');
    await shellIn(cluster.router, 'ip link set port1 mtu 1400');
    await shellIn(a.host, 'ip link set eth0 mtu 1400');
    expect(await download(pa, server, server.address)).toBe(1_000_000);
  });

  describe('with systemd-networkd', () => {
    // The other hosts must look on-link for host-gw.
    beforeAll(async () => {
      await shellIn(cluster.router, 'sysctl -qw net.ipv4.conf.port1.proxy_arp=1');
      await shellIn(a.host, 'ip address add 198.18.1.2/16 dev eth0');
    });

    test.each([
      ['vxlan', 'PERMANENT'],
      ['host-gw', 'via 198.18.2.2'],
      ['export', 'table 104'],
    ])(
      'the agent restores the routes that networkd deletes, in mode %s',
      async (mode, expected) => {
        await restartAndApply(a, mode);
        await expect.poll(() => shellIn(a.host, ownState), patience).toContain(expected);
        const before = await shellIn(a.host, ownState);
        await shellIn(a.host, runNetworkd);
        await expect.poll(() => shellIn(a.host, ownState), patience).toBe(before);
      },
    );
  });
});
