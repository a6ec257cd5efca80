// Real packets of both families do not pass between an isolated pool and the others, on one host or across hosts.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import { hedgerow } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { pingsArrive } from './arrivals.ts';
import {
  createRoutedCluster,
  leftovers,
  type Member,
  type Pod,
  type RoutedCluster,
  restart,
  startPod,
  untilReached,
} from './routedCluster.ts';

const binaries = ['ptp', 'nft', 'ping', 'iptables', 'setpriv'];
const pools = [
  'default=10.244.0.0/16,rest=1s',
  'six=fd00:244::/112,block=122,rest=1s',
  'back=10.72.0.0/16',
  'back6=fd00:72::/112,block=122',
];
const neither = [false, false];

function command({ host, node: { place } }: Member, words: string): Promise<string> {
  return shellIn(host, `${hedgerow} ${words} --state ${place.stateDir} --run ${place.runDir}`);
}

describe.skipIf(requires({ root: true, netns: true, binaries }))('an isolated pool', () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());
  let cluster: RoutedCluster;
  let [a, b, c] = [] as unknown as RoutedCluster['members'];
  let [frontA, frontB, backA, backB] = [] as unknown as [Pod, Pod, Pod, Pod];

  /** Starts a container whose plugin masquerades what leaves its own pools, as the runtimes do by default. */
  function startIn(member: Member, names: readonly string[], more: object = {}): Promise<Pod> {
    const routes = [{ dst: '0.0.0.0/0' }, { dst: '::/0' }];
    const ipam = { type: 'hedgerow-ipam', runDir: member.node.place.runDir, pools: names, routes };
    return startPod(cluster, member, { name: names[0], ipMasq: true, ipam, ...more });
  }

  function untilRules({ host }: Member, text: string): Promise<unknown> {
    return until(`the rules have ${text}`, () =>
      shellIn(host, `nft list ruleset | grep -q 'saddr ${text} .* counter .* drop'`).then(
        () => true,
      ),
    );
  }

  async function expectSeparate(one: Pod, other: Pod): Promise<void> {
    const sent = [pingsArrive(one, other, other.addresses), pingsArrive(other, one, one.addresses)];
    expect(await Promise.all(sent)).toEqual([neither, neither]);
  }

  beforeAll(async () => {
    cluster = await createRoutedCluster(cleanup, 'vxlan', pools);
    [a, b, c] = cluster.members;
    for (const member of [a, b]) await restart(member, 'vxlan', '--forwarding', 'on');
    [frontA, frontB] = [await startPod(cluster, a), await startPod(cluster, b)];
    [backA, backB] = [await startIn(a, ['back', 'back6']), await startIn(b, ['back', 'back6'])];
  });

  test('is reachable until isolated=true is set, which warns about the pool of the other family', async () => {
    for (const back of [backA, backB]) await untilReached(frontA, back);
    expect(await command(a, 'pool set back isolated=true')).toMatch(
      /isolated=true, was false.*together with six or back6/s,
    );
    await command(a, 'pool set back6 isolated=true');
    for (const member of [a, b, c]) await untilRules(member, 'fd00:72::/112');
    for (const front of [frontA, frontB]) await expectSeparate(front, backA);
  });

  test('rejects TCP from another pool at once, so that the client can try another address', async () => {
    await shellIn(
      backB,
      "nft 'table inet silent { chain in { type filter hook input priority 0; tcp dport 80 drop; }; }'",
    );
    for (const address of backB.addresses)
      expect(
        await shellIn(frontA, `timeout 20 bash -c ': </dev/tcp/${address}/80' 2>&1 || :`),
      ).toContain('refused');
  });

  test('still carries internal traffic, traffic from all hosts, and outbound traffic', async () => {
    await untilReached(backA, backB);
    await untilReached(frontA, frontB);
    for (const { host } of [a, b, c]) await untilReached(host, backB);
    await untilReached(backA, { addresses: [c.host.address] });
  });

  test('serves a published port to another pool', async () => {
    const [address] = backA.addresses;
    await shellIn(
      a.host,
      `iptables -t nat -A PREROUTING -d ${a.host.address} -p icmp -j DNAT --to ${address}`,
    );
    for (const front of [frontA, frontB])
      expect(await pingsArrive(front, backA, [a.host.address])).toEqual([true, false]);
    await shellIn(
      a.host,
      `iptables -t nat -D PREROUTING -d ${a.host.address} -p icmp -j DNAT --to ${address}`,
    );
  });

  test("drops a source address that a container on Docker's bridge forges", async () => {
    const bridged = await startIn(a, ['default'], {
      type: 'bridge',
      bridge: 'hedgerow0',
      isGateway: true,
      ipMasq: false,
    });
    await untilReached(bridged, { addresses: frontB.addresses.slice(0, 1) });
    await shellIn(a.host, 'for f in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 >$f; done');
    await shellIn(bridged, `ip address add ${backB.addresses[0]} dev lo`);
    const forged = `-I ${backB.addresses[0]} ${backA.addresses[0]}`;
    expect(await pingsArrive(bridged, backA, [forged])).toEqual(neither);
    await shellIn(a.host, 'ip link delete hedgerow0');
  });

  test('has rules that load from a saved ruleset, and return after a flush', async () => {
    const table = await shellIn(a.host, "nft list tables | grep -o 'hedgerow.*_networks'");
    const saved = await shellIn(a.host, `nft -s list table inet ${table}`);
    const list = `nft -s list table inet ${table.trim()}`;
    const load = `${list} | unshare --net sh -c 'nft -f /dev/stdin && ${list}'`;
    expect(await shellIn(a.host, load)).toBe(saved);
    await shellIn(a.host, 'nft flush ruleset');
    await untilRules(a, 'fd00:72::/112');
    await expectSeparate(frontA, backA);
  });

  test('stays closed to a host that lacks the rules, whatever TTL its containers choose', async () => {
    await b.agent.stop();
    await shellIn(b.host, 'nft flush ruleset');
    await untilReached(frontB, backB);
    const highest = backA.addresses.map((address) => `-t 255 ${address}`);
    expect(await pingsArrive(frontB, backA, highest)).toEqual(neither);
    expect(await pingsArrive(backB, frontA, frontA.addresses)).toEqual(neither);
    await restart(b, 'vxlan', '--forwarding', 'on');
  });

  test('covers the addresses that it gains by growth', async () => {
    await command(a, 'pool grow back 10.72.0.0/15');
    for (const member of [a, b]) await untilRules(member, '10.72.0.0/15');
    const grown = await startIn(b, ['back', 'back6'], { runtimeConfig: { ips: ['10.73.0.9'] } });
    expect(grown.addresses).toContain('10.73.0.9');
    await untilReached(backA, grown);
    await expectSeparate(frontA, grown);
  });

  test('leaves no rules on a host that leaves, or once it is open again', async () => {
    await command(c, 'leave --yes');
    await expect.poll(() => leftovers(c)).not.toContain('_networks');
    for (const pool of ['back', 'back6']) await command(a, `pool set ${pool} isolated=false`);
    await untilReached(frontA, backB);
    await expect.poll(() => leftovers(a)).not.toContain('_networks');
  });
});
