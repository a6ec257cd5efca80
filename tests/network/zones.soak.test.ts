// Two racks with a LAN and a pool each, behind a router. All hosts have one macvlan network. The tests build on each other.
// They run the commands under "Give each rack its own pool" in docs/reference/pools.md.

import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Status } from '@hedgerow/node-agent';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, type CniAnswer, callCni, debianPluginDir } from '../support/cni.ts';
import { canPing, createLan, type Host, ip, type Lan } from '../support/namespaces.ts';
import { formCluster } from '../support/processCluster.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { createHome, createNode, hedgerowIpam, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { warningsIn } from '../support/warnings.ts';

interface Member {
  readonly host: Host;
  readonly node: TestNode;
  agent?: AgentProcess;
}

const subnets = { rack1: '192.0.2', rack2: '198.51.100' };
const page = readFileSync(new URL('../../docs/reference/pools.md', import.meta.url), 'utf8');
const additions = [...page.matchAll(/^hedgerow (pool add rack.*)$/gm)].map(([, line = '']) =>
  line.split(' '),
);
/** Hides the other hosts' namespaces from an agent, which would take them for its containers and hold their addresses. */
const isolated = [
  ...['unshare', '--pid', '--mount-proc', '--kill-child'],
  ...['sh', '-c', 'umount -l /run/netns; exec "$@"', 'host'],
];
const needs = {
  root: true,
  netns: true,
  binaries: ['macvlan', 'ping', 'unshare'],
};

describe.skipIf(requires(needs))('pools by zone', () => {
  const cleanup = createCleanup();
  let lan: Lan;
  /** The founder and `late` are in rack 2, `one` and `two` in rack 1. */
  let founder: Member, late: Member, one: Member, two: Member;

  async function restart(member: Member, zone: string): Promise<void> {
    await member.agent?.kill();
    member.agent = member.node.start('--zone', zone, '--heartbeat', '1s');
    await member.agent.untilReady();
  }

  function call(
    { host, node }: Member,
    verb: 'ADD' | 'DEL',
    containerId: string,
    more: { plugin?: string; netns?: string } = {},
  ): Promise<CniAnswer> {
    const { runDir } = node.place;
    const ipam = {
      type: 'hedgerow-ipam',
      runDir,
      pools: ['rack1', 'rack2'],
      waitMs: 20_000,
      routes: [{ dst: '0.0.0.0/0' }],
    };
    const config = { cniVersion: '1.0.0', name: 'lan', type: 'macvlan', master: 'eth0', ipam };
    const place = { path: dirname(hedgerowIpam), prefix: host.enter };
    return callCni({ plugin: hedgerowIpam, verb, containerId, config, ...place, ...more });
  }

  async function untilOwned(
    pool: string,
    prefixes: readonly string[],
    ...members: readonly Member[]
  ): Promise<void> {
    await until(`only [${prefixes}] of ${pool} is left outside its zone`, async () => {
      const all = await Promise.all(members.map(({ agent }) => agent?.status()));
      const holdings = all.flatMap(
        (status) => status?.pools.find(({ name }) => name === pool)?.holdings,
      );
      expect(holdings.map((each) => each?.prefix)).toStrictEqual(prefixes);
      return true;
    });
  }

  beforeAll(async () => {
    const home = createHome(cleanup);
    lan = await createLan(cleanup);
    const router = await lan.addContainer('router');
    await mustRun('ip', ['netns', 'exec', router.name, 'sysctl', '-w', 'net.ipv4.ip_forward=1']);
    const members: Member[] = [];
    for (const [rack, subnet] of Object.entries(subnets)) {
      const link = await createLan(cleanup);
      const port = await link.addHost('port', `${subnet}.1`);
      await ip(port, ['link', 'set', 'eth0', 'netns', router.name, 'name', rack]);
      await ip(router, ['address', 'add', `${subnet}.1/24`, 'dev', rack]);
      await ip(router, ['link', 'set', rack, 'up']);
      for (const at of [11, 12]) {
        const host = await link.addHost(`h${at}`, `${subnet}.${at}`);
        await ip(host, ['route', 'add', 'default', 'via', `${subnet}.1`]);
        const address = `/ip4/${host.address}/tcp/4710`;
        members.push({
          host,
          node: await createNode(
            cleanup,
            home,
            `${rack}-${at}`,
            [...host.enter, ...isolated],
            address,
          ),
        });
      }
    }
    [one, two, founder, late] = members as [Member, Member, Member, Member];
    const start = (each: Member) => restart(each, [one, two].includes(each) ? 'rack1' : 'rack2');
    await formCluster([founder, one, two, late], ['default=10.220.0.0/20'], start, 'at once');
  }, 900_000);
  afterAll(() => cleanup.run());

  it('move to their racks, where each container gets one address and reaches both routers', async () => {
    for (const words of additions)
      await until('the pool is added', () => founder.node.json(...words));
    await untilOwned('rack1', [], founder, late);
    await untilOwned('rack2', [], one, two);
    for (const [member, subnet] of [
      [two, subnets.rack1],
      [late, subnets.rack2],
    ] as const) {
      const pod = await lan.addContainer(member.node.place.name);
      const { answer } = await call(member, 'ADD', 'pod', {
        plugin: `${debianPluginDir}/macvlan`,
        netns: pod.path,
      });
      expect(answer?.ips).toMatchObject([{ gateway: `${subnet}.1` }]);
      for (const each of Object.values(subnets))
        await until('the router answers', () => canPing(pod, `${each}.1`));
      await lan.remove(pod);
    }
  });

  it('move off a node that changes its zone as its addresses are released, and the node stays ready', async () => {
    await founder.node.json('pool', 'set', 'rack1', 'cooldown=0s');
    const address = addressOf(await call(one, 'ADD', 'kept'));
    const peer = await one.node.json('addr', 'add', 'peer', '--pool', 'rack1');
    await restart(one, 'rack3');
    expect(await one.node.json('addr', 'add', 'peer', '--pool', 'rack1')).toEqual(peer);
    expect((await one.node.cli('addr', 'add', 'new', '--pool', 'rack1')).stderr).toContain('zone');
    await expect
      .poll(async () => (await founder.node.cli('pool', 'ls')).stdout)
      .toMatch(/rack1 +256 +3 +0 +0 +0 +0 +29 +224/);
    await one.node.json('addr', 'rm', 'peer');
    await untilOwned('rack1', [`${address}/32`], one);
    expect((await call(one, 'ADD', 'new')).answer).toMatchObject({ code: 7 });
    expect((await one.node.cli('status')).stdout).toContain(
      'this host is in zone rack3, but pool rack1 serves only zone rack1',
    );
    expect((await one.node.cli('pool', 'ls')).stdout).toContain(`${address}  `);
    await call(one, 'DEL', 'kept');
    await untilOwned('rack1', [], one);
    const { stdout } = await founder.node.cli('pool', 'set', 'default', 'zone=rack1', 'zone=rack2');
    expect(stdout).toContain('no longer serves rack1-11.');
    await untilOwned('default', [], one);
    const status = await one.node.json<Status>('status');
    expect(status.state).toBe('ready');
    expect(warningsIn(status).join()).toContain('no container gets an address here');
  });

  it('stay unused at an heir in another rack until one of their zones has a member again', async () => {
    await two.agent?.kill();
    await until('the member is forgotten', () =>
      founder.node.json('forget', 'rack1-12', '--now', '--yes'),
    );
    expect((await founder.node.cli('pool', 'ls')).stdout).toContain('zone rack1 has no host');
    expect(await founder.agent?.ask('/v1/cluster/totals')).toContainEqual(
      expect.objectContaining({ pool: 'rack1', free: '0', withheld: '32' }),
    );
    await founder.node.json('pool', 'set', 'rack1', 'zone+=rack3');
    await untilOwned('rack1', [], founder, late);
    const addresses = new Set<string>();
    for (let at = 0; at < 32; at += 1) addresses.add(addressOf(await call(one, 'ADD', `c${at}`)));
    expect(addresses.size).toBe(32);
  });
});
