// What a router between the hosts can read of the containers' traffic: nothing with `routes: wireguard`, and the
// payload with `vxlan`. The clusters run side by side.

import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { lastRelease, releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import { thisBuild } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { leftovers, type Member, type Pod, restart, startPod, statusOf } from './routedCluster.ts';
import {
  binaries,
  canDeliver,
  doctor,
  forceDown,
  runOn,
  Site,
  tryUp,
  untilDelivered,
} from './wireguardHosts.ts';

const blocked = requires({ root: true, netns: true, binaries });
const cleanup = createCleanup();
afterAll(() => cleanup.run());

/** Takes a cluster through the faults while its containers send, and lists those during which the router saw the payload. */
async function runFaults(mode: string) {
  const site = await Site.create(cleanup);
  const readable: string[] = [];
  const finish = async (fault: string): Promise<void> => {
    if (await site.sawPayload()) readable.push(fault);
  };
  const a = await site.addMember(await site.addHost('a'), [mode]);
  const pa = await startPod(site.subnets, a);
  const startTalking = async (member: Member): Promise<Pod> => {
    const pod = await startPod(site.subnets, member);
    site.keepSending(pod, pa.addresses);
    site.keepSending(pa, pod.addresses);
    await untilDelivered(pa, pod);
    return pod;
  };

  const b = await site.addMember(await site.addHost('b'), [mode]);
  await startTalking(b);
  const c = await site.addMember(await site.addHost('c'), [mode]);
  const pc = await startTalking(c);
  await finish('join');

  await site.cutPower(b);
  await restart(b, mode);
  const pb = await startTalking(b);
  await finish('power cut');

  await c.agent.stop();
  await untilDelivered(pc, pb);
  await finish('stopped agent');

  for (const { host } of [a, b, c]) await runOn(host, 'nft flush ruleset');
  await untilDelivered(pc, pb);
  await finish('flushed firewall');

  await a.node.json('member', 'revoke', 'c', '--yes');
  await until('c is cut off', async () => !(await canDeliver(pc, pa.addresses)));
  await untilDelivered(pa, pb);
  await finish('revocation');
  return { site, readable, a, b, c, pa, pb, pc };
}

/** Adds a pool for the zone of `b`, grows it, and begins a migration. The router must read nothing meanwhile. */
async function changePools(site: Site, a: Member, b: Member, pa: Pod): Promise<void> {
  const reachNewPod = async (more: object = {}): Promise<Pod> => {
    const { runDir } = b.node.place;
    const ipam = { type: 'hedgerow-ipam', runDir, pools: ['east'], routes: [{ dst: '0.0.0.0/0' }] };
    const pod = await startPod(site.subnets, b, { ipam, ...more });
    await untilDelivered(pa, pod);
    return pod;
  };
  const untilGuarded = async (prefix: string): Promise<void> => {
    for (const { host } of [a, b])
      await until(`${host.name} guards ${prefix}`, async () =>
        (await runOn(host, 'ip route show type blackhole')).includes(prefix),
      );
  };

  await a.node.json('pool', 'add', 'east=10.246.0.0/24,zone=east');
  await untilGuarded('10.246.0.0/24');
  const first = await reachNewPod();
  site.keepSending(pa, [...first.addresses, '10.246.0.250']);
  expect(await site.sawPayload(), 'an added pool of another zone').toBe(false);

  await a.node.json('pool', 'grow', 'east', '10.246.0.0/23', '--yes');
  await untilGuarded('10.246.0.0/23');
  site.keepSending(pa, ['10.246.1.9']);
  const second = await reachNewPod({ runtimeConfig: { ips: ['10.246.1.9'] } });
  expect(second.addresses).toEqual(['10.246.1.9']);
  expect(await site.sawPayload(), 'a grown pool').toBe(false);

  await a.node.json('migration', 'begin', 'east', '--range', '10.246.1.128/25');
  await until(
    'a lets traffic pass to the old network',
    async () => !(await runOn(a.host, 'nft list ruleset | grep drop')).includes('10.246.'),
  );
  await untilDelivered(pa, first);
  const { tunnel } = await statusOf(a);
  await runOn(a.host, `ip link delete ${tunnel?.device}w`);
  await untilDelivered(pa, second);
  expect(await site.sawPayload(), 'a migration without the device').toBe(false);
}

/** Makes the member's nft crash, removes its filter, and waits for the outage. */
async function breakFilter(member: Member): Promise<void> {
  await runOn(member.host, 'touch /run/wireguard/nft-crashes');
  await shellIn(member.host, 'nft flush ruleset');
  const outage = await until('the agent reports the missing filter', async () =>
    (await statusOf(member)).waiting.find(
      ({ cause, message }) => cause === 'no-filter' && message.includes('is dropped'),
    ),
  );
  expect(outage).toMatchObject({ code: 'route-refused' });
  expect(outage.message).toContain('nft: crashed with SIGSEGV');
}

/** Leaves `from` without a filter, while another program's routes lead the traffic for `to` to the router. */
async function loseFilter(site: Site, member: Member, from: Pod, to: Pod): Promise<void> {
  await breakFilter(member);
  const strayRoute = (verb: string) =>
    `ip route ${verb} ${to.addresses[0]} via $(ip route show default | cut -d' ' -f3)`;
  await runOn(member.host, strayRoute('add'));
  await restart(member, 'wireguard');
  for (const sender of [from, member.host])
    expect(await canDeliver(sender, to.addresses)).toBe(false);
  expect(await canDeliver(to, from.addresses)).toBe(false);
  expect(await canDeliver(member.host, from.addresses)).toBe(true);
  expect(await site.sawPayload(), 'no filter').toBe(false);

  await runOn(member.host, `${strayRoute('delete')}; rm /run/wireguard/nft-crashes`);
  await untilDelivered(from, to);
  expect(await runOn(member.host, 'ip rule; ip -6 rule')).not.toContain('4711');
  await until('the outage ends', async () =>
    (await statusOf(member)).waiting.every(({ cause }) => cause !== 'no-filter'),
  );
}

/** Starts a copy of a member beside it. Any handshake of the copy would take the original's traffic. */
async function startCopy(site: Site, original: Member): Promise<void> {
  const host = await site.addHost('copy');
  await runOn(
    host,
    `nft 'add table inet sent; add chain inet sent output { type filter hook output priority 0; }
      add rule inet sent output udp dport 4710 counter'`,
  );
  const copy = await site.addCopy(original, host, 'wireguard');
  await until('the copy is detected', async () =>
    (await statusOf(copy)).alarms.some(({ code }) => code === 'clone'),
  );
  await copy.agent.stop();
  expect(await runOn(host, 'nft list table inet sent')).toContain('counter packets 0 ');
}

describe.skipIf(blocked).concurrent('a router between the hosts', { timeout: 900_000 }, () => {
  test('can read the payload of unencrypted vxlan during every fault, which shows that the capture works, until a missing filter closes the tunnel', async () => {
    const { readable, a, pa, pb } = await runFaults('vxlan');
    expect(readable).toEqual([
      'join',
      'power cut',
      'stopped agent',
      'flushed firewall',
      'revocation',
    ]);
    expect((await a.node.cli('status')).stdout).toContain('UDP port 4710, not encrypted');

    await breakFilter(a);
    expect(await runOn(a.host, 'ss -Hlun sport 4710')).toBe('');
    expect(await canDeliver(pb, pa.addresses)).toBe(false);
    expect(await doctor(a)).toContain("the tunnel's filter cannot be written");
    await runOn(a.host, 'rm /run/wireguard/nft-crashes');
    await untilDelivered(pb, pa);
  });

  test('gets no clear text from a public address unless the user of up chooses it', async () => {
    const site = await Site.create(cleanup);
    const a = await site.addMember(await site.addHost('a'), ['vxlan']);
    const host = await site.addHost('public');
    // The router has no uplink, so this address exists only here.
    await runOn(host, 'ip address add 11.0.0.1/32 dev eth0');
    const newToken = async (): Promise<string> =>
      (await a.node.json<{ token: string }>('token', 'create', '--uses', '1')).token;
    expect(await tryUp(host, '')).toContain('routes: wireguard');

    const token = await newToken();
    expect(await tryUp(host, token)).toContain('The cluster sends container traffic in clear text');
    expect(await tryUp(host, `--routes vxlan ${token}`), 'the token is unspent').toContain(
      'routes: vxlan',
    );

    await restart(a, 'wireguard');
    expect(await tryUp(host, await newToken())).toContain('routes: wireguard');
  });

  test('cannot read the payload of wireguard, even during a hold-down probe, without the tunnel device or its filter, or during down', async () => {
    const { site, readable, a, b, c, pa, pb, pc } = await runFaults('wireguard');
    expect(readable).toEqual([]);
    const device = `${(await statusOf(a)).tunnel?.device}w`;
    await until(
      'a drops the peer',
      async () => !(await runOn(a.host, 'wg')).includes(c.host.address),
    );
    await until('c is forgotten', () => a.node.json('forget', 'c', '--yes'));

    expect((await a.node.cli('status')).stdout).toContain('encrypted with WireGuard');
    expect(await doctor(a)).toContain('on b answers through wireguard on UDP port 4710');
    await runOn(
      pa,
      `ping -c2 -i0.2 -w30 -s3000 ${pb.addresses[0]} || ping -c1 -s3000 ${pb.addresses[0]}`,
    );
    // WireGuard changes some bits at both ends of a key.
    const secret = (await runOn(a.host, `wg show ${device} private-key`)).slice(4, 36);
    for (const path of [`${a.node.place.runDir}/kernel.json`, a.node.place.logFile])
      expect(readFileSync(path, 'utf8')).not.toContain(secret);

    const hasFound = ({ node }: Member): boolean =>
      /continues: .* answered the probe via/.test(readFileSync(node.place.logFile, 'utf8'));
    await until('the probe finds the removed host', () => [a, b].some(hasFound));
    for (const { addresses } of [pa, pb]) expect(await canDeliver(pc, addresses)).toBe(false);

    // c has neither an agent nor firewall rules, while b's agent repairs the device.
    for (const command of [`set ${device} down`, `delete ${device}`]) {
      for (const { host } of [b, c]) await runOn(host, `ip link ${command}`);
      expect(await canDeliver(pc, pa.addresses)).toBe(false);
      await untilDelivered(pb, pa);
    }
    await runOn(b.host, `touch /run/wireguard/no-module; ip link delete ${device}`);
    await until('b reports the failure', async () =>
      JSON.stringify(await statusOf(b)).includes('modprobe'),
    );
    expect(await doctor(b)).toContain(
      'PROBLEM modules the kernel cannot load the module wireguard',
    );
    expect(await site.sawPayload()).toBe(false);

    await runOn(b.host, 'rm /run/wireguard/no-module');
    await untilDelivered(pb, pa);
    await loseFilter(site, b, pb, pa);
    await startCopy(site, b);

    // A client keeps sending to a removed container, while that container's host goes down.
    site.keepSending(pb, pa.addresses, 2);
    await pa.remove();
    await forceDown(a);
    expect(await leftovers(a)).toBe('');
    expect(await site.sawPayload(), 'down').toBe(false);
  });

  test('cannot read the payload once a cluster of the last release has upgraded and switched to wireguard, even as pools change', async () => {
    const old = await releaseBuild(lastRelease);
    const site = await Site.create(cleanup);
    const a = await site.addMember(await site.addHost('a'), ['vxlan'], old);
    const b = await site.addMember(await site.addHost('b'), ['vxlan'], old);
    const [pa, pb] = await Promise.all([startPod(site.subnets, a), startPod(site.subnets, b)]);
    site.keepSending(pa, pb.addresses);
    await untilDelivered(pa, pb);

    a.node.install(thisBuild);
    await restart(a, 'wireguard');
    // Until this switch, the traffic was in clear text.
    expect(await site.sawPayload()).toBe(true);
    await until('b drops its routes to a', async () =>
      (await statusOf(b)).waiting.some(({ cause }) => cause === 'encryption'),
    );
    site.keepSending(pb, pa.addresses);
    expect(await canDeliver(pb, pa.addresses)).toBe(false);
    b.node.install(thisBuild);
    await restart(b, 'wireguard', '--zone', 'east');
    await untilDelivered(pa, pb);
    expect(await site.sawPayload()).toBe(false);
    await changePools(site, a, b, pa);

    await restart(b, 'none');
    await until('nothing is left', async () => (await leftovers(b)) === '');
  });
});
