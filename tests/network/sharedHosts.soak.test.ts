// Routes on hosts that have more than one cluster and one network: whose each route is, and over which network it leads.

import { rmSync } from 'node:fs';
import type { Status } from '@hedgerow/node-agent';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { noticesOf } from '../../packages/node-agent/src/member/wording/notices.ts';
import type { AgentProcess } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { shortTimerFlags } from '../support/hostCluster.ts';
import { createLan, type Host, ip } from '../support/namespaces.ts';
import { formCluster } from '../support/processCluster.ts';
import { requires } from '../support/requires.ts';
import { createHome, createNode, hedgerow, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { warningsIn } from '../support/warnings.ts';
import { wipe } from '../support/wipe.ts';

const blocked = requires({ root: true, netns: true, binaries: ['ip', hedgerow] });

/** An agent of one cluster on a host. */
interface Member {
  readonly node: TestNode;
  readonly options: readonly string[];
  agent: AgentProcess;
}

describe.skipIf(blocked)('hosts that run two clusters', () => {
  const cleanup = createCleanup();
  const home = createHome(cleanup);
  let [a, b]: Host[] = [];
  let one: readonly Member[];
  let other: readonly Member[];

  async function start(member: Member): Promise<void> {
    member.agent = member.node.start(...shortTimerFlags, '--routes', 'host-gw', ...member.options);
    await member.agent.untilReady();
  }
  async function cluster(name: string, pool: string, port: number): Promise<readonly Member[]> {
    const members: Member[] = [];
    for (const host of [a, b] as Host[]) {
      const reachedAt = `/ip4/${host.address}/tcp/${port}`;
      const label = `${name}-${host.address}`;
      const node = await createNode(cleanup, home, label, host.enter, reachedAt);
      // The network of its default route comes first, and only routers lead there.
      const tells = [host.address.replace('192.0.2', '203.0.113'), host.address];
      const options = tells.flatMap((address) => ['--node-address', address]);
      members.push({ node, options, agent: undefined as never });
    }
    await formCluster(members, [pool], start);
    return members;
  }
  async function routes(host: Host | undefined, start: string): Promise<readonly string[]> {
    const shown = await ip(host as Host, ['route', 'show', 'proto', '104']);
    return shown.split('\n').filter((line) => line.startsWith(start));
  }
  /** The warnings about the host, without those about membership. */
  async function warnings(member = other[1]): Promise<string> {
    const status = await member?.node.json<Status>('status');
    return status ? warningsIn({ notices: noticesOf(status).host }).join('\n') : '';
  }

  beforeAll(async () => {
    const lan = await createLan(cleanup);
    a = await lan.addHost('a', '192.0.2.1');
    b = await lan.addHost('b', '192.0.2.2');
    one = await cluster('one', 'default=10.222.0.0/20', 4710);
    await until('one has routes', async () => (await routes(b, '10.222.')).length > 0);
    other = await cluster('other', 'default=10.99.0.0/20', 4810);
  });
  afterAll(() => cleanup.run());

  test("each cluster keeps its routes, and does not warn of the other's", async () => {
    for (const host of [a, b]) {
      await until('the other has routes', async () => (await routes(host, '10.99.')).length > 0);
      expect(await routes(host, '10.222.')).not.toEqual([]);
    }
    expect(await warnings()).toBe('');
  });

  test('a route leads over the network that both hosts are on, also to a host whose agent is down', async () => {
    const [first, second] = one as [Member, Member];
    await second.agent.stop();
    await first.agent.stop();
    await ip(a as Host, ['route', 'flush', 'root', '10.222.0.0/20', 'proto', '104']);
    first.agent = first.node.start(...shortTimerFlags, '--routes', 'host-gw', ...first.options);
    const found = await until('a has routes again', async () => {
      const all = await routes(a, '10.222.');
      return all.length > 0 && all;
    });
    for (const route of found) expect(route).toContain(' via 192.0.2.2 ');
    await start(second);
  });

  test("a host network that overlaps a pool removes that pool's routes, with a warning that names it", async () => {
    await ip(a as Host, ['link', 'add', 'docker0', 'up', 'type', 'bridge']);
    await ip(a as Host, ['address', 'add', '10.99.0.1/20', 'dev', 'docker0']);
    await until('the routes are gone', async () => (await routes(a, '10.99.')).length === 0);
    const told = () => warnings(other[0]);
    await until('it is told', async () => (await told()).includes('the network of docker0'), 5000);
    expect(await told()).toContain('no routes between hosts');
    await ip(a as Host, ['link', 'del', 'docker0']);
  });

  test('routes of a node that lost its state stay, and another agent says how to remove them', async () => {
    const [, lost] = one as [Member, Member];
    await lost.agent.kill();
    rmSync(lost.node.place.stateDir, { recursive: true });
    wipe(lost.node.place.runDir);
    const command = await until('the command is told', async () =>
      /run: ip (route flush root 10\.222\..*)/.exec(await warnings())?.[1]?.split(' '),
    );
    expect(await routes(b, '10.222.')).not.toEqual([]);
    await ip(b as Host, command);
    expect(await routes(b, '10.222.')).toEqual([]);
    expect(await routes(b, '10.99.')).not.toEqual([]);
  });
});
