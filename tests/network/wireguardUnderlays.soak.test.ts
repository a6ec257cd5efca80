// `routes: wireguard` on difficult networks and hosts.

import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { until } from '../support/until.ts';
import { type Member, restart, startPod, statusOf } from './routedCluster.ts';
import { binaries, canDeliver, doctor, runOn, Site, untilDelivered } from './wireguardHosts.ts';

describe.skipIf(requires({ root: true, netns: true, binaries }))('routes: wireguard', () => {
  const cleanup = createCleanup();
  afterEach(() => cleanup.run());

  test('reaches a host behind NAT after a power cut and a new address, and probes it after it is forgotten', async () => {
    const site = await Site.create(cleanup);
    const a = await site.addMember(await site.addHost('a'), ['wireguard']);
    const b = await site.addMember(await site.addHost('b'), ['wireguard']);
    await runOn(
      site.subnets.router,
      `nft 'insert rule inet cloud forward oifname port3 ct state new drop
        add chain inet cloud nat { type nat hook postrouting priority 100; }
        add rule inet cloud nat iifname port3 masquerade random'`,
    );
    const c = await site.addMember(await site.addHost('c'), ['wireguard']);
    const pc = await startPod(site.subnets, c);
    await untilDelivered(await startPod(site.subnets, b), pc);
    await site.cutPower(b);
    await restart(b, 'wireguard');
    const pb = await startPod(site.subnets, b);
    await untilDelivered(pb, pc);
    // The router drops b's packets from its new address until c has sent to it.
    await runOn(
      b.host,
      'ip address flush dev eth0; ip address add 198.18.2.9/24 dev eth0; ip route add default via 198.18.2.1',
    );
    await until(
      'c learns the address',
      async () => JSON.stringify((await statusOf(c)).tunnel?.endpoints).includes('198.18.2.9'),
      90_000,
    );
    await untilDelivered(pc, pb);

    await c.agent.kill();
    await until('c is forgotten', () => a.node.json('forget', 'c', '--yes'));
    const logs = (): string =>
      [a, b].map(({ node }) => readFileSync(node.place.logFile, 'utf8')).join();
    await until(
      'the probe finds c',
      () => /continues: 10\.244.* answered the probe via/.test(logs()),
      90_000,
    );
    await site.cutPower(c);
    const isHeld = async ({ agent }: Member): Promise<boolean> =>
      (await agent.status()).pools.some(({ holdings }) =>
        holdings.some(({ use }) => use === 'resting'),
      );
    await until(
      'the hold-down ends',
      async () => !(await isHeld(a)) && !(await isHeld(b)),
      120_000,
    );
    expect(await site.sawPayload()).toBe(false);
  });

  test('carries large packets between four hosts over IPv6 with an MTU of 1280 and a custom --tunnel-port', async () => {
    const site = await Site.create(cleanup);
    const { router } = site.subnets;
    await runOn(router, 'nft add rule inet cloud forward ip6 daddr 2001:db8::/32 accept');
    const pods = [];
    for (const n of [1, 2, 3, 4]) {
      const host = await site.addHost(`h${n}`);
      const subnet = `2001:db8:${n}:`;
      await runOn(
        router,
        `ip link set port${n} mtu 1280; ip address add ${subnet}:1/64 dev port${n} nodad`,
      );
      await runOn(
        host,
        `ip link set eth0 mtu 1280; ip address add ${subnet}:2/64 dev eth0 nodad; ip route add default via ${subnet}:1`,
      );
      const mode = ['wireguard', '--tunnel-port', '4711', '--node-address', `${subnet}:2`];
      pods.push(await startPod(site.subnets, await site.addMember(host, mode)));
    }
    for (const from of pods)
      for (const address of pods.flatMap(({ addresses }) => addresses))
        await until(`large packets reach ${address}`, () =>
          runOn(from, `ping -c1 -W1 -s3000 ${address}`),
        );
  });

  test('turns IPv6 on for its device, and doctor names a member without a handshake', async () => {
    const site = await Site.create(cleanup);
    const { router } = site.subnets;
    await runOn(
      router,
      `nft 'add table inet blocked; add chain inet blocked forward { type filter hook forward priority 0; }
        add rule inet blocked forward udp dport 4710 drop'`,
    );
    const a = await site.addMember(await site.addHost('a'), ['wireguard']);
    await a.node.json('pool', 'set', 'six', 'routes=none');
    const host = await site.addHost('b');
    await runOn(host, 'sysctl -qw net.ipv6.conf.all.disable_ipv6=1');
    const b = await site.addMember(host, ['wireguard']);
    expect(await doctor(b)).not.toContain('PROBLEM port');
    await until('doctor names b', async () => (await doctor(a)).includes('no handshake with b at'));
    await runOn(router, 'nft delete table inet blocked');
    const { addresses } = await startPod(site.subnets, a);
    await until('b reaches a container', () => canDeliver(host, addresses.slice(0, 1)));
  });
});
