// The packet probe of `hedgerow doctor` on real hosts: each test breaks one hop, and expects the finding that names it.

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { FindingWithCheckName } from '../../packages/node-agent/src/cli/doctor/findings.ts';
import { createCleanup } from '../support/cleanup.ts';
import { debianPluginDir } from '../support/cni.ts';
import type { Namespace } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import { hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import {
  createRoutedCluster,
  type Member,
  type Pod,
  type RoutedCluster,
  restart,
  startPod,
  statusOf,
  untilConnected,
  untilReached,
} from './routedCluster.ts';

const needs = { root: true, netns: true, binaries: ['ip', 'nft', 'iptables', 'ptp', 'ping'] };

describe.skipIf(requires(needs))("doctor's packet probe", () => {
  const cleanup = createCleanup();
  let cluster: RoutedCluster;
  let [a, b, c] = [] as unknown as [Member, Member, Member];
  let pod: Pod;
  let doctor = '';
  /** With this prefix, no ping is answered, so the probe falls back to UDP. */
  let withoutPing = '';
  const filtered: Namespace[] = [];

  function writeNetwork(routes = [{ dst: '0.0.0.0/0' }, { dst: '::/0' }]): void {
    const ipam = {
      type: 'hedgerow-ipam',
      runDir: a.node.place.runDir,
      pools: ['default', 'six'],
      routes,
    };
    const network = { cniVersion: '1.0.0', name: 'pods', plugins: [{ type: 'ptp', ipam }] };
    writeFileSync(join(cluster.home, 'pods.conflist'), JSON.stringify(network));
  }

  async function filter(where: Namespace, hook: string, rule: string): Promise<void> {
    const chain = `chain test { type filter hook ${hook} priority 0; ${rule}; };`;
    await shellIn(where, `nft 'table inet broken { ${chain} }'`);
    filtered.push(where);
  }

  async function findings(prefix = ''): Promise<readonly FindingWithCheckName[]> {
    const all: FindingWithCheckName[] = JSON.parse(
      await shellIn(a.host, `${prefix} ${doctor} || :`),
    ).findings;
    return all.filter(({ check }) => check === 'packets' || check === 'routes');
  }
  const faults = async (prefix = '') => (await findings(prefix)).filter(({ code }) => code);
  const allocations = async () => (await a.node.cli('addr', 'ls')).stdout;

  beforeAll(async () => {
    cluster = await createRoutedCluster(cleanup, 'vxlan');
    [a, b, c] = cluster.members;
    await restart(a, 'vxlan', '--forwarding', 'on');
    pod = await startPod(cluster, b);
    await untilReached(a.host, pod);
    await untilConnected(a);
    const tunnelOfC = await until('c has a tunnel address of each family', async () => {
      const { tunnel } = await statusOf(c);
      return tunnel?.addresses.length === 2 && tunnel;
    });
    await untilReached(a.host, tunnelOfC);
    const { stateDir, runDir } = a.node.place;
    doctor = `${hedgerow} doctor --json --state ${stateDir} --run ${runDir} --conf-dir ${cluster.home} --bin-dir ${debianPluginDir} --bin-dir ${dirname(hedgerow)}`;
    const programs = join(cluster.home, 'programs');
    mkdirSync(programs);
    writeFileSync(join(programs, 'ping'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
    withoutPing = `PATH=${programs}:$PATH`;
    writeNetwork();
  });
  afterEach(async () => {
    writeNetwork();
    for (const where of filtered.splice(0)) await shellIn(where, 'nft delete table inet broken');
  });
  afterAll(() => cleanup.run());

  test('reaches a container, a member and the gateway, and leaves no interface or address behind', async () => {
    for (const prefix of ['', withoutPing]) {
      const text = (await findings(prefix)).map(({ message }) => message).join('\n');
      for (const address of pod.addresses) expect(text).toContain(`reach ${address} on b`);
      expect(text).toMatch(/packets of 1450 bytes .* on c/);
      expect(text).toContain('reach the gateway');
    }
    expect(await shellIn(a.host, 'ip -brief link')).not.toContain('veth');
    expect(await allocations()).not.toContain('hedgerow-probe');
  });

  test('names this host if it rejects forwarded packets, with commands that work', async () => {
    await filter(a.host, 'forward', 'reject');
    const found = await faults();
    expect(new Set(found.map(({ cause }) => cause))).toEqual(
      new Set(['not-forwarded', 'no-way-out']),
    );
    for (const { todo = '' } of found) await shellIn(a.host, todo.replace(/^.*boot: /, ''));
    expect(await faults()).toEqual([]);
  });

  test('names the member that does not forward to its containers', async () => {
    await filter(b.host, 'forward', 'meta nfproto ipv4 reject');
    expect(await faults()).toMatchObject([{ cause: 'containers-silent', args: { name: 'b' } }]);
  });

  test('reports no fault for a gateway and a member that do not answer probes', async () => {
    await filter(cluster.router, 'input', 'meta nfproto ipv4 drop');
    await filter(c.host, 'input', 'iifname "hedgerow*" meta nfproto ipv4 drop');
    expect(await faults()).toEqual([]);
  });

  test('names a missing default route', async () => {
    writeNetwork([{ dst: '::/0' }]);
    expect(await faults()).toMatchObject([{ cause: 'no-default-route' }]);
  });

  test('advises a --tunnel-mtu value if large tunnel packets are dropped', async () => {
    await filter(b.host, 'input', 'udp dport 4710 meta length > 1400 drop');
    const expected = {
      cause: 'mtu',
      args: { name: 'b' },
      todo: expect.stringContaining('--tunnel-mtu 1350'),
    };
    expect(await faults()).toMatchObject([expected, expected]);
    await restart(a, 'vxlan', '--forwarding', 'on', '--tunnel-mtu', '1350');
    await untilConnected(a);
    expect(await faults()).toEqual([]);
    expect(await shellIn(a.host, 'sysctl -n net.ipv4.tcp_mtu_probing')).toMatch(/^1/);
  });

  test('names a connected member whose firewall drops new connections, until the port is open', async () => {
    const peerFaults = async () => {
      const all: FindingWithCheckName[] = JSON.parse(
        await shellIn(a.host, `${doctor} || :`),
      ).findings;
      return all.filter(({ code }) => code === 'peer');
    };
    await filter(b.host, 'input', 'iifname "eth0" tcp flags == syn drop');
    expect(await peerFaults()).toMatchObject([{ cause: 'port-closed', args: { name: 'b' } }]);
    await shellIn(b.host, 'nft insert rule inet broken test tcp dport 4710 accept');
    expect(await peerFaults()).toEqual([]);
  });

  test('leaves no interface or address behind when doctor is killed', async () => {
    await filter(a.host, 'forward', 'drop');
    await shellIn(
      a.host,
      `${doctor} & until ip route | grep -q veth; do sleep 0.1; done; kill -9 $!`,
    );
    await until(
      'the interface is gone',
      async () => !(await shellIn(a.host, 'ip -brief link')).includes('veth'),
    );
    await until(
      'the addresses are released',
      async () => !(await allocations()).includes('hedgerow-probe'),
    );
  });

  test('reports no fault for a host without a default route, or for a member that is off', async () => {
    await shellIn(c.host, 'ip link set eth0 down');
    await shellIn(
      a.host,
      `ip route add ${b.host.address} $(ip route show default | cut -d ' ' -f 2-5); ip route delete default`,
    );
    const found = await findings();
    expect(found.filter(({ code }) => code)).toEqual([]);
    expect(found.map(({ message }) => message).join()).toMatch(
      /IPv4 way out .* no default gateway/,
    );
  });
});
