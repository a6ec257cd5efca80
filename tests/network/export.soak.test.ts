// `routes: export` with FRR on one host, and BIRD on two others and their router. The hosts use the configuration of reference/host-networking.md.

import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { openPage } from '../callers/docPage.ts';
import { createCleanup } from '../support/cleanup.ts';
import { ownersOf } from '../support/hostCluster.ts';
import type { Namespace } from '../support/namespaces.ts';
import { patienceMs } from '../support/patience.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import { until } from '../support/until.ts';
import { startFrr } from './frr.ts';
import {
  addressInReserve,
  createRoutedCluster,
  doctor,
  holdings,
  type Member,
  type Pod,
  type RoutedCluster,
  restart,
  startPod,
  untilReached,
} from './routedCluster.ts';

const blocked = requires({
  root: true,
  netns: true,
  binaries: ['ptp', 'nft', 'ping', 'bird', 'apt-get'],
});

describe.skipIf(blocked)('routes: export', () => {
  const cleanup = createCleanup();
  let cluster: RoutedCluster;
  let a: Member, b: Member, c: Member;
  let pa: Pod, pc: Pod;
  const ipv4 = ({ addresses }: Pod) => ({ addresses: addresses.slice(0, 1) });
  const exported = async ({ host }: Member, table = 104): Promise<string[]> => {
    const routes = await shellIn(host, 'ip route show table all type blackhole');
    return (routes.match(new RegExp(`\\S+/\\d+(?=.* table ${table} )`, 'g')) ?? []).sort();
  };
  /** Reads both sides in each attempt, because the member may still open blocks. */
  const expectOpenBlocksExported = (member: Member, table?: number): Promise<void> =>
    vi.waitFor(
      async () =>
        expect(await exported(member, table)).toEqual(await holdings(member, 'committed')),
      { timeout: patienceMs, interval: 250 },
    );
  function startBird({ name }: Namespace, config: string): void {
    const path = `${cluster.home}/${name}`;
    writeFileSync(`${path}.conf`, config);
    const args = ['netns', 'exec', name, 'bird', '-f', '-c', `${path}.conf`, '-s', `${path}.sock`];
    const bird = spawn('ip', args, { stdio: 'inherit' });
    cleanup.add(`BIRD in ${name}`, () => void bird.kill('SIGKILL'));
  }

  beforeAll(async () => {
    cluster = await createRoutedCluster(cleanup, 'export');
    [a, b, c] = cluster.members;
    const page = openPage('reference/host-networking.md');
    const config = (path: string, subnet: number) =>
      page.file(path).replace('192.0.2.1', `198.18.${subnet}.1`);
    startBird(a.host, config('/etc/bird/bird.conf', 1));
    await startFrr(cleanup, b.host, config('/etc/frr/frr.conf', 2));
    startBird(c.host, config('/etc/bird/bird.conf', 3));
    const sessions = cluster.members.map(({ host }) => {
      return `protocol bgp { local as 65000; neighbor ${host.address} as 65001; connect delay time 1; ipv4 { import all; export none; }; }`;
    });
    startBird(
      cluster.router,
      `protocol device {} protocol kernel { ipv4 { export all; }; } ${sessions.join(' ')}`,
    );
    await until(
      'c has its guardians',
      async () => (await c.agent.status()).guardians.reachable === 3,
    );
    [pa, pc] = await Promise.all([startPod(cluster, a), startPod(cluster, c)]);
  });
  afterAll(() => cleanup.run());

  test('the export table lists the open blocks of both families, and no reserve', async () => {
    for (const member of [a, c]) await expectOpenBlocksExported(member);
  });

  test('doctor reports the routes as working only when the router forwards the packets', async () => {
    expect(await doctor(a)).toContain(`no answer from ${pc.addresses[0]} on c`);
    await shellIn(cluster.router, 'nft delete table inet cloud');
    await untilReached(pa, ipv4(pc));
    expect(await doctor(a)).toContain(`${pc.addresses[0]} on c answers through export`);
  });

  test('a container on a bridge reaches another host', async () => {
    const bridged = await startPod(cluster, a, { name: 'br', type: 'bridge', isGateway: true });
    await shellIn(a.host, 'sysctl -qw net.ipv4.conf.cni0.proxy_arp=1');
    await untilReached(bridged, ipv4(pc));
    await bridged.remove();
    await shellIn(a.host, 'ip link delete cni0');
    const routes = () => shellIn(a.host, 'ip route show proto 104; ip -6 route show proto 104');
    await until('the routes go with the bridge', async () => (await routes()).trim() === '');
  });

  test('no prefix has two paths after the reserve of a stopped agent is reclaimed', async () => {
    const [address, { member }] = [await addressInReserve(c), await c.agent.status()];
    await c.agent.kill();
    await until(
      'the reserve is reclaimed',
      async () => !ownersOf(await a.agent.map(), `${address}/32`).includes(member),
    );
    await untilReached(pc, ipv4(await startPod(cluster, b, { runtimeConfig: { ips: [address] } })));
    const paths = await shellIn(
      cluster.router,
      `birdc -s ${cluster.home}/${cluster.router.name}.sock show route`,
    );
    expect(paths.match(/^10\.244\S+\/26 /gm)).toHaveLength(paths.match(/via /g)?.length ?? -1);
  });

  test('a restart with --export-table moves the routes, and doctor does not report BGP routes as overlaps', async () => {
    const [block] = await exported(a);
    await shellIn(c.host, `ip route add ${block} via 198.18.3.1 proto bird`);
    await restart(c, 'export', '--export-table', '105');
    await until('the old table is empty', async () => (await exported(c)).length === 0);
    await expectOpenBlocksExported(c, 105);
    expect(await doctor(c)).toContain('no pool overlaps');
  });
});
