// `routes: vxlan` with other features, and under the faults that take long. Each test continues where the last one ended.

import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { shortTimerFlags } from '../support/hostCluster.ts';
import { canPing } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import { createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import {
  addressInReserve,
  createRoutedCluster,
  type Member,
  type Pod,
  type RoutedCluster,
  restart,
  startPod,
  statusOf,
  untilReached,
} from './routedCluster.ts';

const blocked = requires({ root: true, netns: true, binaries: ['ptp', 'nft', 'ping', 'iptables'] });

describe.skipIf(blocked)('routes: vxlan under faults', () => {
  const cleanup = createCleanup();
  let cluster: RoutedCluster;
  let a: Member, b: Member, c: Member;
  let pa: Pod, pb: Pod, pc: Pod;
  const ownAddresses = async (member: Member) =>
    (await statusOf(member)).tunnel?.addresses.join(' ');
  beforeAll(async () => {
    cluster = await createRoutedCluster(cleanup, 'vxlan');
    [a, b, c] = cluster.members;
    // With five members, the others keep their quorums while one is down.
    const token = (await a.node.cli('token', 'create', '--uses', '2')).stdout.match(
      /^hedgerow\d\S+/m,
    )?.[0];
    for (const name of ['d', 'e']) {
      const node = await createNode(
        cleanup,
        cluster.home,
        name,
        (await cluster.addHost(name)).enter,
        '',
      );
      await node.join(token ?? '');
      await node.start(...shortTimerFlags, '--routes', 'vxlan').untilReady();
    }
    [pa, pb, pc] = await Promise.all([
      startPod(cluster, a),
      startPod(cluster, b),
      startPod(cluster, c),
    ]);
  });
  afterAll(() => cleanup.run());

  test("the former owner forwards to a block that moved while the sender's agent was down", async () => {
    for (const to of [pb, pc]) await untilReached(pa, to);
    const address = await addressInReserve(b);
    await a.agent.stop();
    const moved = await startPod(cluster, c, { runtimeConfig: { ips: [address] } });
    expect(moved.addresses).toContain(address);
    await untilReached(pa, moved);
    await restart(a, 'vxlan');
  });

  test('the tunnel takes the MTU of --tunnel-mtu', async () => {
    await restart(b, 'vxlan', '--tunnel-mtu', '1400');
    await until('b has the MTU', async () =>
      (await shellIn(b.host, 'ip link')).includes('mtu 1400'),
    );
    await untilReached(pa, pb);
  });

  test('the tunnel device releases its address in a pool that is disabled or serves another zone', async () => {
    for (const [off, on] of [
      ['disabled=true', 'disabled=false'],
      ['zone+=far', 'zone=default'],
    ] as const) {
      await until(off, () => a.node.json('pool', 'set', 'six', off), 20_000);
      await until('b has only IPv4', async () => /^10\S+$/.test(`${await ownAddresses(b)}`));
      expect((await b.node.cli('addr', 'ls')).stdout).not.toContain('tunnel-six');
      await untilReached(pa, pb);
      await a.node.json('pool', 'set', 'six', on);
      await until('b has IPv6 again', async () => (await ownAddresses(b))?.includes('fd00'));
    }
  });

  test('the hold-down probe finds the container of a forgotten member through the tunnel', async () => {
    await untilReached(a.host, pc);
    await c.agent.kill();
    await until('c is forgotten', () => a.node.json('forget', 'c', '--yes'));
    const logs = (): string =>
      ['a', 'b', 'd', 'e']
        .map((name) => readFileSync(`${cluster.home}/${name}.log`, 'utf8'))
        .join();
    for (const pool of ['10.244', 'fd00'])
      await until(`${pool} answers`, () =>
        new RegExp(`continues: ${pool}.* answered the probe via`).test(logs()),
      );
    c.agent = c.node.start(...shortTimerFlags, '--routes', 'vxlan');
    await until(
      'c gives up its addresses',
      async () =>
        (await shellIn(c.host, 'ip -oneline address show type vxlan scope global')) === '',
    );
  });

  test("a revoked member is removed from the tunnel's forwarding entries and filter", async () => {
    await a.node.json('member', 'revoke', 'b', '--yes');
    await until(
      'a drops b',
      async () => !(await shellIn(a.host, 'bridge fdb; nft list ruleset')).includes(b.host.address),
    );
    expect(await canPing(pb, pa.addresses[0] ?? '')).toBe(false);
  });
});

describe.skipIf(blocked)('routes: vxlan between IPv6 hosts', () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());

  test('replaces host-gw, carries both families on another port, and reaches a bridge', async () => {
    const cluster = await createRoutedCluster(cleanup, 'host-gw');
    const [a, b, c] = cluster.members;
    await shellIn(cluster.router, 'nft add rule inet cloud forward udp dport 4800 accept');
    for (const [at, member] of cluster.members.entries()) {
      const subnet = `2001:db8:${at + 1}:`;
      await shellIn(cluster.router, `ip address add ${subnet}:1/64 dev port${at + 1} nodad`);
      await shellIn(
        member.host,
        `ip address add ${subnet}:2/64 dev eth0 nodad; ip route add default via ${subnet}:1`,
      );
      // With two node addresses, the kernel chooses the source.
      const second = member === a ? ['--node-address', `${subnet}:3`] : [];
      await restart(
        member,
        'vxlan',
        '--tunnel-port',
        '4800',
        '--node-address',
        `${subnet}:2`,
        ...second,
      );
    }
    const pod = await startPod(cluster, a);
    await untilReached(pod, await startPod(cluster, b));
    expect(await shellIn(a.host, 'ip link show type vxlan')).toContain('mtu 1430');
    await c.agent.stop();
    const bridged = await startPod(cluster, c, { type: 'bridge', isGateway: true });
    await shellIn(c.host, 'sysctl -qw net.ipv4.conf.cni0.proxy_arp=1');
    await untilReached(pod, { addresses: bridged.addresses.slice(0, 1) });
  });
});
