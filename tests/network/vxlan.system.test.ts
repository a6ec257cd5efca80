// `routes: vxlan` behind a router that drops pool addresses. The tests share one cluster, and each continues where the last one ended.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { DrainReport } from '../../packages/node-agent/src/contract/drains.ts';
import { createCleanup } from '../support/cleanup.ts';
import { canPing } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import { until } from '../support/until.ts';
import { warningsIn } from '../support/warnings.ts';
import {
  addressInReserve,
  createRoutedCluster,
  doctor,
  leftovers,
  type Member,
  type Pod,
  type RoutedCluster,
  restart,
  startPod,
  statusOf,
  untilConnected,
  untilReached,
} from './routedCluster.ts';

const blocked = requires({
  root: true,
  netns: true,
  binaries: ['ptp', 'nft', 'ping', 'busybox', 'curl'],
});

describe.skipIf(blocked)('routes: vxlan', () => {
  const cleanup = createCleanup();
  let cluster: RoutedCluster;
  let a: Member, b: Member, c: Member;
  let pa: Pod, pb: Pod, pc: Pod;
  let device = '';
  beforeAll(async () => {
    cluster = await createRoutedCluster(cleanup, 'vxlan');
    [a, b, c] = cluster.members;
    [pa, pb, pc] = await Promise.all([
      startPod(cluster, a),
      startPod(cluster, b),
      startPod(cluster, c),
    ]);
    device = (await statusOf(a)).tunnel?.device ?? '';
  });
  afterAll(() => cleanup.run());

  test('containers and hosts reach all containers in both families', async () => {
    for (const from of [pa, pb, pc, a.host, b.host, c.host])
      for (const to of [pa, pb, pc]) await untilReached(from, to);
    expect(warningsIn(await statusOf(a))).toEqual([]);
  });

  test("the totals count each host's tunnel address as in use, and the list names it", async () => {
    const pool = { inUse: '6', withheld: '0', unknown: '0' };
    await expect.poll(() => a.agent.ask('/v1/cluster/totals')).toMatchObject([pool, pool]);
    expect(await a.node.json('addr', 'ls', '--all', '--name', 'hedgerow-tunnel')).toHaveLength(6);
  });

  test('containers with an MTU of 1500 download 5 MB', async () => {
    const file = `${cluster.home}/big`;
    const get = (host: string): string =>
      `${pa.enter.join(' ')} curl -fsS --noproxy '*' --retry 9 --retry-connrefused http://${host}/big | cmp - ${file}`;
    await shellIn(
      pb,
      `head -c 5000000 /dev/urandom >${file}
      busybox httpd -f -h ${cluster.home} >/dev/null 2>&1 & trap "kill $!" EXIT
      ${get(`${pb.addresses[0]}`)}; ${get(`[${pb.addresses[1]}]`)}`,
    );
    expect(await shellIn(a.host, `ip link show ${device}`)).toContain('mtu 1450');
  });

  test("a packet to a free address in the host's own space is dropped, not sent to the default router", async () => {
    const inBlock = pa.addresses.map((address) => address.replace(/\w+$/, '33'));
    for (const free of [...inBlock, await addressInReserve(a)])
      await expect(shellIn(a.host, `ip route get ${free}`)).rejects.toThrow(/Invalid argument/);
  });

  test('the tunnel accepts packets only from the addresses of members', async () => {
    const route = `${b.host.address} via 198.18.1.1 src 198.18.1.9`;
    // The agent would announce the new address.
    await a.agent.stop();
    await untilReached(pa, pb);
    await shellIn(a.host, `ip address add 198.18.1.9/24 dev eth0; ip route add ${route}`);
    expect(await canPing(a.host, b.host.address)).toBe(true);
    expect(await canPing(pa, pb.addresses[0] ?? '')).toBe(false);
    await shellIn(a.host, `ip route delete ${route}; ip address delete 198.18.1.9/24 dev eth0`);
  });

  test('a node starts reachable containers without its agent, and a restart keeps the device and its addresses', async () => {
    await untilReached(pb, await startPod(cluster, a));
    // Each line begins with the index of the device, which a new one would not have.
    const before = await shellIn(a.host, `ip -oneline address show ${device}`);
    await restart(a, 'vxlan');
    expect(await shellIn(a.host, `ip -oneline address show ${device}`)).toBe(before);
  });

  test('doctor names the member and the port if UDP is blocked', async () => {
    await untilConnected(a);
    const chain = 'inet blocked input';
    await shellIn(
      b.host,
      `nft 'add table inet blocked; add chain ${chain} { type filter hook input priority 0; }; add rule ${chain} udp dport 4710 drop'`,
    );
    const report = await doctor(a);
    expect(report).toMatch(/no answer from [\d., ]+ on b through vxlan on UDP port 4710/);
    expect(report).toMatch(/10\.244\S+ on c answers.*fd00\S+ on c answers/);
    await shellIn(b.host, 'nft delete table inet blocked');
  });

  test("doctor blames another network's bridge, and not the port, until that is removed as advised", async () => {
    await shellIn(
      a.host,
      'ip link add cni0 type bridge; ip address add 10.244.255.1/15 dev cni0; ip link set cni0 up',
    );
    const problem = /PROBLEM +pools .* cni0 .* Containers on b, c are unreachable/;
    await expect.poll(() => doctor(a)).toMatch(problem);
    const report = await doctor(a);
    expect(report).not.toContain('allow UDP port');
    await shellIn(a.host, /remove it: ([^.]*)\./.exec(report)?.[1] ?? 'false');
    await untilReached(pa, pb);
    await expect.poll(() => doctor(a)).not.toContain('cni0');
  });

  test('the agents restore a device that went down and up, a deleted one, and the filter', async () => {
    await shellIn(a.host, `ip link set ${device} down; ip link set ${device} up`);
    await shellIn(b.host, `ip link delete ${device}`);
    await shellIn(c.host, 'nft flush ruleset');
    for (const from of [pa, a.host]) await untilReached(from, pb);
    expect(
      await until('the filter is back', () => shellIn(c.host, `nft list table inet ${device}`)),
    ).toContain(a.host.address);
  });

  test('a cordoned host keeps its tunnel addresses without a container, also across a restart', async () => {
    const { member, tunnel } = await statusOf(c);
    const owned = async () => {
      const order = { draining: [], cordoned: [member], deleted: [] };
      return (await a.agent.ask<DrainReport>('/v1/drains', order)).draining[0]?.owned;
    };
    await pc.remove();
    await until('c has only its open blocks', async () => (await owned()) === 128);
    await restart(c, 'vxlan');
    await until('c knows of its cordon', async () =>
      (await c.node.cli('status')).stdout.includes('cordoned'),
    );
    expect((await statusOf(c)).tunnel?.addresses).toEqual(tunnel?.addresses);
    expect(await owned()).toBe(128);
    pc = await startPod(cluster, c);
  });

  test('a drained host releases the blocks of its tunnel addresses when its last container ends, and still reaches others', async () => {
    const { member, tunnel } = await statusOf(c);
    const order = (draining: readonly string[]) =>
      a.agent.ask<DrainReport>('/v1/drains', { draining, deleted: [] });
    await until(
      'c has only its open blocks',
      async () => (await order([member])).draining[0]?.owned === 128,
    );
    expect((await statusOf(c)).tunnel?.addresses).toEqual(tunnel?.addresses);
    await pc.remove();
    await until('c owns nothing', async () => (await order([member])).draining[0]?.owned === 0);
    for (const to of [pa, pb]) await untilReached(c.host, to);
    for (const each of [a, c])
      await expect.poll(() => statusOf(each)).toMatchObject({ alarms: [], waiting: [] });
    // Its machine stays after all, and is merely cordoned.
    await a.agent.ask('/v1/drains', { draining: [], cordoned: [member], deleted: [] });
    await until(
      'the tunnel has pool addresses again',
      async () => (await statusOf(c)).tunnel?.addresses.length === 2,
    );
    await untilReached(c.host, pa);
    await order([]);
    await until(
      'a routes only to pools',
      async () => !/^2[45]\d\./m.test(await shellIn(a.host, 'ip route show proto 104')),
    );
  });

  test('leave removes everything on the host, and its entries on the others', async () => {
    expect(await c.node.cli('leave')).toMatchObject({ code: 0 });
    await c.agent.ended;
    expect(await leftovers(c)).toBe('');
    const entries = `bridge fdb show dev ${device}; nft list ruleset`;
    await until(
      'a drops c',
      async () => !(await shellIn(a.host, entries)).includes(c.host.address),
    );
    await untilReached(pa, pb);
  });

  test('switching to --routes none removes the tunnel, and doctor on another host reports the mismatch', async () => {
    await restart(b, 'none');
    await until('nothing is left', async () => (await leftovers(b)) === '');
    await expect
      .poll(() => doctor(a))
      .toContain('b has routes: none, but this host has vxlan on UDP port 4710');
    await expect.poll(async () => (await b.node.cli('addr', 'ls')).stdout).not.toContain('tunnel');
  });
});
