// With `--forwarding on`, real packets of both families stay inside the pools, on hosts whose firewall accepts everything.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import type { Namespace } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import { pingsArrive } from './arrivals.ts';
import {
  createRoutedCluster,
  type Member,
  type Pod,
  type RoutedCluster,
  restart,
  startPod,
  statusOf,
  untilReached,
} from './routedCluster.ts';

const binaries = ['ptp', 'nft', 'ping', 'iptables', 'setpriv'];
/** Both lists have an address of each family. */
const forged = ['10.244.200.9', 'fd00:244::c009'];
const published = ['172.20.2.1', 'fd20:2::1'];
const [both, neither] = [
  [true, true],
  [false, false],
];

describe.skipIf(requires({ root: true, netns: true, binaries }))('isolation', () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());
  let cluster: RoutedCluster;
  let a: Member;
  let local: Pod;
  let remote: Pod;
  let bridged: Pod;
  let foreign: Namespace;
  let neighbour: Namespace;
  let device: string;

  /** Connects a namespace to the first host, as 172.20.n.2 and fd20:n::2. */
  async function attach(n: number, bridge?: string): Promise<Namespace> {
    const other = await cluster.addContainer(`other${n}`);
    const port = bridge ? `veth${n}` : `lan${n}`;
    const link = bridge ?? port;
    await shellIn(other, 'sysctl -qw net.ipv6.conf.default.accept_dad=0');
    await shellIn(
      a.host,
      `ip link add ${port} up type veth peer name eth0 netns ${other.name}
      ${bridge ? `ip link add ${bridge} up type bridge; ip link set ${port} master ${bridge}` : ''}
      ip address add 172.20.${n}.1/24 dev ${link}; ip address add fd20:${n}::1/64 dev ${link}`,
    );
    await shellIn(
      other,
      `ip link set eth0 up
      ip address add 172.20.${n}.2/24 dev eth0; ip address add fd20:${n}::2/64 dev eth0
      ip route add default via 172.20.${n}.1; ip route add default via fd20:${n}::1`,
    );
    await untilReached(other, { addresses: [`172.20.${n}.1`, `fd20:${n}::1`] });
    return other;
  }

  const forgedPings = (pod: Pod) => pod.addresses.map((to, at) => `-I ${forged[at]} ${to}`);
  const intrusions: Record<string, () => Promise<boolean[]>> = {
    'another bridge to a remote container': () => pingsArrive(foreign, remote, remote.addresses),
    'another bridge to a local container': () => pingsArrive(foreign, local, local.addresses),
    'a neighbour through the tunnel': () =>
      pingsArrive(neighbour, remote, [
        `-I 172.20.2.2 ${remote.addresses[0]}`,
        `-I fd20:2::2 ${remote.addresses[1]}`,
      ]),
    'a neighbour with a forged source': () => pingsArrive(neighbour, local, forgedPings(local)),
  };

  beforeAll(async () => {
    cluster = await createRoutedCluster(cleanup, 'vxlan');
    const [first, b] = cluster.members;
    a = first;
    [local, remote] = [await startPod(cluster, a), await startPod(cluster, b)];
    [foreign, neighbour] = [await attach(1, 'compose'), await attach(2)];
    const ipam = { type: 'hedgerow-ipam', runDir: a.node.place.runDir, pools: ['default'] };
    bridged = await startPod(cluster, a, {
      type: 'bridge',
      bridge: 'hedgerow0',
      isDefaultGateway: true,
      ipam,
    });
    device = (await statusOf(a)).tunnel?.device ?? '';
    for (const { host } of [a, b])
      await shellIn(host, 'for f in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 >$f; done');
    // Docker accepts whatever leaves its bridges.
    await shellIn(
      a.host,
      `for p in iptables ip6tables; do $p -A FORWARD -i compose -j ACCEPT; done
      ip route add default via fd20:2::2`,
    );
    for (const address of forged) await shellIn(neighbour, `ip address add ${address} dev lo`);
    await untilReached(local, remote);
  });

  test('without --forwarding on, other networks can reach the containers', async () => {
    for (const [message, intrude] of Object.entries(intrusions))
      await expect.poll(intrude, { message }).toEqual(both);
  });

  test('with --forwarding on, containers reach each other and the outside despite a final REJECT rule', async () => {
    await shellIn(a.host, 'for p in iptables ip6tables; do $p -A FORWARD -j REJECT; done');
    await restart(a, 'vxlan', '--forwarding', 'on');
    await untilReached(local, { addresses: [...remote.addresses, '172.20.2.2', 'fd20:2::2'] });
    await untilReached(remote, local);
    await untilReached(a.host, remote);
    await a.agent.stop();
    await shellIn(a.host, 'for p in iptables ip6tables; do $p -D FORWARD -j REJECT; done');
  });

  test.each(Object.entries(intrusions))(
    'the host blocks traffic from %s while the agent is down',
    async (_name, intrude) => {
      expect(await intrude()).toEqual(neither);
    },
  );

  test('destination NAT passes, as for a published port or a Service', async () => {
    for (const { addresses } of [local, remote]) {
      await shellIn(
        a.host,
        `nft 'add table inet service
        add chain inet service in { type nat hook prerouting priority -100; }
        add rule inet service in ip daddr ${published[0]} dnat ip to ${addresses[0]}
        add rule inet service in ip6 daddr ${published[1]} dnat ip6 to ${addresses[1]}
        add chain inet service out { type nat hook postrouting priority 99; }
        add rule inet service out oifname ${device} ct status dnat masquerade'`,
      );
      for (const client of [foreign, neighbour])
        await untilReached(client, { addresses: published });
      await shellIn(a.host, 'nft delete table inet service');
    }
  });

  test("if Docker's nftables rules accept all traffic to the bridge, still only the pools' containers reach it", async () => {
    // The last rule of Docker's chain for a bridge drops by default, and accepts with `nat-unprotected`.
    const docker = (verdict: string) =>
      shellIn(
        a.host,
        `sysctl -qw net.ipv4.conf.hedgerow0.proxy_arp=1
      nft 'add table ip docker-bridges; flush table ip docker-bridges
      add chain ip docker-bridges in { type filter hook forward priority 0; }
      add rule ip docker-bridges in ct state established,related accept
      add rule ip docker-bridges in oifname hedgerow0 iifname != hedgerow0 ${verdict}'`,
      );
    await docker('drop');
    expect(await pingsArrive(remote, bridged, bridged.addresses)).toEqual(neither);
    await docker('accept');
    for (const peer of [remote, local]) await untilReached(peer, bridged);
    for (const other of [foreign, neighbour])
      expect(await pingsArrive(other, bridged, bridged.addresses)).toEqual(neither);
    await shellIn(a.host, 'ip link delete hedgerow0');
  });

  test('without the tunnel device, container traffic does not leak through a wider or the default route', async () => {
    const leaks = () => pingsArrive(local, neighbour, remote.addresses);
    const wideRoutes = (verb: string) =>
      `ip route ${verb} 10.0.0.0/8 via 172.20.2.2; ip route ${verb} fd00::/16 via fd20:2::2`;
    await shellIn(
      a.host,
      `ip link delete ${device}; ip route replace default via 172.20.2.2; ${wideRoutes('add')}`,
    );
    expect(await leaks()).toEqual(neither);
    expect(await pingsArrive(neighbour, local, forgedPings(local))).toEqual(neither);
    await shellIn(a.host, `${wideRoutes('delete')}; nft flush ruleset`);
    expect(await leaks()).toEqual(neither);
    await shellIn(a.host, 'ip route flush type blackhole; ip -6 route flush type blackhole');
    await expect.poll(leaks).toEqual(both);
  });
});
