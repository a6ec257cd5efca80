// Hosts without configured addresses: which addresses they announce, and what happens when those change.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { decodeToken } from '../../packages/node-agent/src/member/identity/token/index.ts';
import type { AgentProcess } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { cutOff, type HostNode, shortTimerFlags } from '../support/hostCluster.ts';
import { createLan, type Host, ip, type Lan } from '../support/namespaces.ts';
import { formCluster } from '../support/processCluster.ts';
import { requires } from '../support/requires.ts';
import { createHome, createNode, hedgerow } from '../support/testNode.ts';
import { unitCapabilities } from '../support/unitCapabilities.ts';
import { until } from '../support/until.ts';

const blocked = requires({ root: true, netns: true, binaries: ['ip', 'nft', 'setpriv', hedgerow] });

describe.skipIf(blocked)('hosts that detect their own addresses', () => {
  const cleanup = createCleanup();
  const home = createHome(cleanup);
  const nodes: HostNode[] = [];
  let lan: Lan;
  let token: string;

  async function addNode(name: string, address: string): Promise<HostNode> {
    const host = await lan.addHost(name, address);
    const enter = [...host.enter, ...unitCapabilities()];
    const node = await createNode(cleanup, home, name, enter, '');
    const made: HostNode = {
      ...{ name, node, host, id: '', agent: undefined as never },
      async start(...args) {
        made.agent = node.start(...shortTimerFlags, '--routes', 'host-gw', ...args);
      },
    };
    nodes.push(made);
    return made;
  }

  beforeAll(async () => {
    lan = await createLan(cleanup);
    const a = await addNode('a', '192.0.2.1');
    const b = await addNode('b', '192.0.2.2');
    for (const { host } of [a, b]) await addBridges(host, 12);
    ({ token } = await formCluster([a, b], ['default=10.223.0.0/20'], async (each) => {
      await each.start();
      await each.agent.untilReady();
    }));
  });
  afterAll(() => cleanup.run());

  const at = (index: number): HostNode => nodes[index] as HostNode;
  const saidBy = async ({ agent }: HostNode): Promise<string> =>
    (await agent.status()).waiting.map(({ code, message }) => `${code}: ${message}`).join('\n');

  test('tokens list only reachable addresses, not those of loopback or container bridges', async () => {
    const { token: later } = await at(0).agent.ask<{ token: string }>('/v1/tokens', {});
    expect(dialOf(token)).toEqual(['/ip4/192.0.2.1/tcp/4710']);
    expect(dialOf(later)).toEqual([
      expect.stringMatching(/^\/ip4\/192\.0\.2\.1\/tcp\/4710\/p2p\//),
    ]);
  });

  test('the routes of other hosts follow a host to its new address', async () => {
    const { host } = at(1);
    await ip(host, ['address', 'flush', 'dev', 'eth0']);
    await ip(host, ['address', 'add', '192.0.2.22/24', 'dev', 'eth0']);
    const routes = (): Promise<string> => ip(at(0).host, ['route', 'show', 'proto', '104']);
    await until('a routes to the new address', async () =>
      / via 192\.0\.2\.22 /.test(await routes()),
    );
    expect(await routes()).not.toMatch(/ via 192\.0\.2\.2 /);
  });

  test('status reports a stopped peer as not listening, never as another node at its address', async () => {
    await at(1).agent.stop();
    const said = await until('a says why', async () => {
      const words = await saidBy(at(0));
      return words.includes('connection to b') && words;
    });
    expect(said).toMatch(/nothing listens at \/ip4\/192\.0\.2\.22\//);
    expect(said).not.toMatch(/127\.0\.0\.1|another host/);
    await at(1).start();
    await at(1).agent.untilReady();
  });

  test('members that cannot reach each other name each other as missing guardians', async () => {
    const c = await addNode('c', '192.0.2.3');
    const moved = { ...at(1), host: { ...at(1).host, address: '192.0.2.22' } };
    await cutOff(c, moved);
    await c.node.join(token);
    await c.start();
    const { member } = await until('c answers', () => c.agent.status());
    await untilMisses(at(1).agent, member);
    await untilMisses(c.agent, (await at(1).agent.status()).member);
  });
});

async function addBridges(host: Host, count: number): Promise<void> {
  for (let at = 0; at < count; at += 1) {
    await ip(host, ['link', 'add', `br-${at}`, 'up', 'type', 'bridge']);
    await ip(host, ['address', 'add', `172.${at + 16}.0.1/16`, 'dev', `br-${at}`]);
  }
}

function dialOf(token: string): readonly string[] {
  const read = decodeToken(token);
  return read.ok ? read.value.dial : [];
}

function untilMisses(agent: AgentProcess, member: string): Promise<boolean> {
  return until(`it misses ${member} as a guardian`, async () => {
    const { waiting } = await agent.status();
    return waiting.some(
      ({ code, args }) => code === 'guardians' && `${args['members']}` === member,
    );
  });
}
