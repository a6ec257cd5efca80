// The agent's rules open nothing that was closed. Real packets of both families meet them in a real kernel.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  checkTransit,
  gatherTransitDrops,
} from '../../packages/node-agent/src/network/doctor/firewall/transit.ts';
import {
  applyState,
  desiredState,
  type KernelInputs,
  tunnelRouteBuilder,
} from '../../packages/node-agent/src/network/index.ts';
import { testInputs, testPools } from '../../packages/node-agent/src/network/testKernel.ts';
import { createCleanup } from '../support/cleanup.ts';
import { readEchoCount } from '../support/echoes.ts';
import type { Namespace } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import { createHome } from '../support/testNode.ts';
import { type AttachedNamespace, createEdgeHost, type EdgeHost, edgePools } from './edgeHost.ts';

const needs = { root: true, netns: true, binaries: ['nft', 'iptables', 'ping'] };
const device = 'hedgerowabcdef';
const remote = ['10.0.128.2', 'fd00:a::8002'] as const;

/** Counts the addresses at which a ping arrives, whether or not it is answered. */
async function reached(from: Namespace, to: AttachedNamespace): Promise<number> {
  const before = await readEchoCount(to);
  await shellIn(from, `${to.addresses.map((each) => `ping -c 1 -W 0.2 ${each} &`).join(' ')} wait`);
  return (await readEchoCount(to)) - before;
}
const expectOpen = (from: Namespace, to: AttachedNamespace) =>
  expect.poll(() => reached(from, to)).toBe(2);
const expectClosed = async (from: Namespace, to: AttachedNamespace) =>
  expect(await reached(from, to)).toBe(0);

describe.skipIf(requires(needs))("the agent's firewall rules", () => {
  const cleanup = createCleanup();
  let host: EdgeHost;
  let neighbour: AttachedNamespace, storage: AttachedNamespace, guest: AttachedNamespace;
  let web: AttachedNamespace, sibling: AttachedNamespace, db: AttachedNamespace;
  const sh = (script: string) => shellIn(host, script);
  const inBoth = (rule: string) => sh(`iptables ${rule}; ip6tables ${rule}`);

  async function apply(changes?: Partial<KernelInputs>): Promise<void> {
    const { failures } = await applyState(desiredState(await host.inputs(changes)), host.kernel);
    expect(failures).toEqual({});
  }

  beforeAll(async () => {
    host = await createEdgeHost(cleanup);
    neighbour = await host.attach('eth0', '192.0.2', '2001:db8');
    storage = await host.attach('eth1', '172.20.0', 'fd20');
    guest = await host.attach('br-guests', '172.21.0', 'fd21');
    web = await host.attach('br-a', '10.0.0', 'fd00:a');
    sibling = await host.attach('br-a', '10.0.0', 'fd00:a', 3);
    db = await host.attach('br-b', '10.8.0', 'fd00:b');
  });
  afterAll(() => cleanup.run());

  describe('where the agent has turned on forwarding', () => {
    const own = { ownForwarding: [4, 6] } as const;

    test('the host forwards only the traffic of containers', async () => {
      await apply();
      for (const to of [storage, guest, db]) await expectOpen(neighbour, to);
      await apply(own);
      for (const to of [storage, guest, db]) await expectClosed(neighbour, to);
      await expectClosed(storage, neighbour);
      for (const from of [web, guest])
        await shellIn(from, neighbour.addresses.map((to) => `ping -c 1 -w 60 ${to}`).join(';'));
    });

    test('the host routes for its own VPN clients and VMs, and doctor names what it drops', async () => {
      const client = await host.attach('wg0', '172.22.0', 'fd22');
      const vm = await host.attach('office', '172.23.0', 'fd23');
      const changes = { ...own, hostAddresses: ['192.0.2.1', '172.20.0.1', '172.23.0.1'] };
      const advice = async (): Promise<readonly unknown[]> =>
        checkTransit(await gatherTransitDrops(host.kernel, { ...testInputs(), ...own })).map(
          ({ args }) => args?.['command'],
        );
      await apply(changes);
      for (const from of [client, vm]) await expectOpen(from, neighbour);
      expect(await advice()).toEqual([]);

      await expectClosed(storage, client);
      const rule = '-A FORWARD -i eth1 -j ACCEPT';
      expect(await advice()).toEqual([`iptables ${rule}`, `ip6tables ${rule}`]);
      await inBoth(rule);
      await apply(changes);
      await expectOpen(storage, client);
      expect(await advice()).toEqual([]);

      // Without the bridges' own rules, the containers are as exposed as those of ptp.
      const networks = (await host.inputs()).networks.filter(({ device }) => device !== 'br-b');
      await apply({ ...changes, networks });
      for (const from of [client, vm]) await expectClosed(from, db);
      for (const outer of [
        { outerInterfaces: ['office'] },
        { options: { ...testInputs().options, nodeAddresses: ['172.23.0.1'] } },
      ]) {
        await apply({ ...changes, ...outer });
        await expectClosed(vm, neighbour);
      }
      await inBoth('-F FORWARD');
    });

    test('a rule that the user appends applies, also after the ruleset was saved and loaded', async () => {
      const file = `${createHome(cleanup)}/saved`;
      await inBoth('-A FORWARD -i eth1 -j ACCEPT');
      await sh(`nft list ruleset >${file}; nft flush ruleset; nft -f ${file}`);
      await apply(own);
      await expectOpen(storage, neighbour);
      await expectClosed(neighbour, storage);
      await inBoth('-F FORWARD');
    });

    test('other machines reach the pools without a tunnel, but with host-gw only members reach an isolated pool', async () => {
      await apply({ ...own, options: { routes: 'export', forwarding: 'on' } });
      await expectOpen(neighbour, db);
      await expectClosed(neighbour, storage);
      const pools = testPools(...edgePools.map((pool) => pool.replace(/^b.*/, '$&,isolated=true')));
      const members = new Map([['birch', { nodeAddresses: storage.addresses, dial: [] }]]);
      await apply({ ...own, pools, members, options: { routes: 'host-gw', forwarding: 'on' } });
      await expectOpen(neighbour, web);
      await expectOpen(storage, db);
      await expectClosed(neighbour, db);
      await expectProbeAnswers(neighbour, db);
    });
  });

  describe('with a tunnel to the peer birch', () => {
    const route = tunnelRouteBuilder(testInputs().network);
    const probeRoutes = ['10.0.128.0/24', 'fd00:a::8000/120'].map((prefix) =>
      route(prefix, 'birch', '192.0.2.2'),
    );
    let birch: AttachedNamespace;

    beforeAll(async () => {
      await apply();
      birch = { ...neighbour, addresses: remote };
      const mac = (await sh(`cat /sys/class/net/${device}/address`)).trim();
      await shellIn(
        birch,
        `ip link add tunnel address ${probeRoutes[0]?.tunnel?.mac} up type vxlan id ${0xabcdef} remote 192.0.2.1 dstport 4710
        ip address add ${remote[0]}/16 dev tunnel; ip address add ${remote[1]}/64 dev tunnel
        for to in ${web.addresses.join(' ')} 10.0.1.1 fd00:a::101; do ip neigh add $to lladdr ${mac} dev tunnel; done`,
      );
    });
    afterAll(() => shellIn(birch, 'ip link delete tunnel'));

    test('a tunnel in a VPN accepts nothing from another interface', async () => {
      const vpn = { address: '192.0.2.1', prefix: '192.0.2.0/24' };
      await apply({ vpn: [{ ...vpn, device: 'eth0' }] });
      await expectOpen(birch, web);
      await apply({ vpn: [{ ...vpn, device: 'wg0' }] });
      await expectClosed(birch, web);
    });

    test("a container cannot send into birch's tunnel, even with a member's address", async () => {
      const members = new Map([['birch', { nodeAddresses: ['192.0.2.2', '192.0.2.3'], dial: [] }]]);
      for (const source of [db.addresses[0], '192.0.2.3']) {
        await shellIn(
          db,
          `ip link add own up type vxlan id ${0xabcdef} local ${source} remote 192.0.2.2 dstport 4710
          ip address add ${source} dev own
          for to in ${remote.join(' ')}; do ip route add $to dev own; ip neigh add $to lladdr ${probeRoutes[0]?.tunnel?.mac} dev own; done`,
        );
        await sh('nft flush ruleset');
        await expectOpen(db, birch);
        await apply({ members });
        await expectClosed(db, birch);
        await shellIn(db, 'ip link delete own');
      }
    });

    test("Docker's internal and no-ICC networks keep their restrictions, also across hosts", async () => {
      const close = (restriction: 'internal' | 'no-icc') =>
        apply({
          probeRoutes,
          closedBridges: ['10.0.0.0/16', 'fd00:a::/64'].map((subnet) => ({
            device: 'br-a',
            subnet,
            restriction,
          })),
        });
      await close('internal');
      await expectClosed(db, web);
      await expectClosed(web, db);
      for (const from of [sibling, birch]) await expectOpen(from, web);
      await close('no-icc');
      for (const from of [db, birch]) await expectClosed(from, web);
      // A host marks its probes with the highest TTL.
      await shellIn(birch, 'sysctl net.ipv4.ip_default_ttl=255 net.ipv6.conf.tunnel.hop_limit=255');
      await expectProbeAnswers(birch, web);
      await expectOpen(web, storage);
    });

    test('once birch is removed, only its answers to the hold-down probe pass', async () => {
      const self: AttachedNamespace = { ...host, addresses: ['10.0.1.1', 'fd00:a::101'] };
      const paths = [
        [birch, web],
        [birch, self],
        [web, birch],
      ] as const;
      await apply({ probeRoutes });
      for (const [from, to] of paths) await expectOpen(from, to);
      await apply({ probeRoutes, isAdmitted: () => false });
      for (const [from, to] of paths) await expectClosed(from, to);
      await expectProbeAnswers(host, birch);
    });
  });
});

/** Sends what the hold-down probe sends, and expects "port unreachable". */
async function expectProbeAnswers(from: Namespace, to: AttachedNamespace): Promise<void> {
  for (const address of to.addresses) {
    const probe = `exec 3<>/dev/udp/${address}/9; echo >&3; read -t 60 -u 3`;
    expect(await shellIn(from, `bash -c '${probe}' 2>&1 || :`)).toContain('Connection refused');
  }
}
