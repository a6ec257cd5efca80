// A pool that is the network of the hosts themselves, as docs/reference/cni-networks.md advises it for macvlan, beside one that is routed.

import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { firstPlugin, pageNetwork, pagePools } from '../callers/page.ts';
import type { AgentProcess } from '../support/agentProcess.ts';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni, debianPluginDir } from '../support/cni.ts';
import { shortTimerFlags } from '../support/hostCluster.ts';
import {
  canPing,
  createLan,
  type Host,
  ip,
  type Lan,
  type Namespace,
} from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import {
  createHome,
  createNode,
  hedgerow,
  hedgerowIpam,
  type TestNode,
} from '../support/testNode.ts';
import { until } from '../support/until.ts';

const macvlan = `${debianPluginDir}/macvlan`;
const blocked = requires({
  root: true,
  netns: true,
  binaries: ['ip', 'ping', macvlan, hedgerowIpam],
});

interface Member {
  readonly host: Host;
  readonly node: TestNode;
  agent?: AgentProcess;
}

describe.skipIf(blocked)("with host-gw, and pools on the hosts' own LAN", () => {
  let cleanup: Cleanup;
  let lan: Lan;
  let a: Member;
  let b: Member;
  beforeEach(async () => {
    cleanup = createCleanup();
    const home = createHome(cleanup);
    lan = await createLan(cleanup);
    const member = async (name: string, address: string): Promise<Member> => {
      const host = await lan.addHost(name, address);
      const reachedAt = `/ip4/${address}/tcp/4710`;
      return { host, node: await createNode(cleanup, home, name, host.enter, reachedAt) };
    };
    a = await member('a', '192.0.2.1');
    b = await member('b', '192.0.2.2');
  });
  afterEach(() => cleanup.run());

  /** Makes a cluster of both with `--routes host-gw`, and says what `init` warned of. */
  async function cluster(...pools: readonly string[]): Promise<string> {
    const { place, address } = a.node;
    const flags = [...pools.flatMap((pool) => ['--pool', pool]), '--listen', address];
    const where = ['--state', place.stateDir, '--run', place.runDir, '--advertise', address];
    const [command = 'ip', ...enter] = a.host.enter;
    // `init` would take the namespace of the other host for a container.
    const init = [hedgerow, 'init', '--ignore-live-addresses'];
    const made = await mustRun(command, [...enter, ...init, ...flags, ...where]);
    await start(a);
    await b.node.join(made.stdout.trim().split('\n').at(-1) ?? '');
    await start(b);
    return made.stderr;
  }
  async function start(member: Member, routes = 'host-gw'): Promise<void> {
    member.agent = member.node.start(...shortTimerFlags, '--routes', routes);
    await member.agent.untilReady();
  }
  async function routes({ host }: Member): Promise<readonly string[]> {
    const shown = await ip(host, ['route', 'show', 'proto', '104']);
    return shown.split('\n').filter(Boolean);
  }

  it('macvlan containers get LAN addresses and the router as gateway, and other hosts reach them', async () => {
    const warnings = await cluster(...pagePools());
    expect(warnings).toMatch(/^note: pool lan: .* strand up to 15 free addresses.*\n$/);
    const router = await lan.addHost('router', '192.0.2.254');
    const { ipam, ...plugin } = firstPlugin(pageNetwork('/etc/cni/net.d/30-lan.conflist'));
    const connect = async ({ host, node }: Member, name: string): Promise<[Namespace, string]> => {
      const container = await lan.addContainer(name);
      const added = await callCni({
        plugin: macvlan,
        verb: 'ADD',
        config: { ...plugin, ipam: { ...(ipam as object), runDir: node.place.runDir } },
        containerId: name,
        netns: container.path,
        path: `${dirname(hedgerowIpam)}:${debianPluginDir}`,
        prefix: host.enter,
      });
      expect(added.answer?.ips?.[0]?.gateway).toBe('192.0.2.254');
      return [container, addressOf(added)];
    };
    const [one, first] = await connect(a, 'c1');
    const [two, second] = await connect(b, 'c2');
    await until('there are routes', async () => (await routes(a)).length > 0);
    for (const member of [a, b]) {
      expect((await routes(member)).filter((route) => route.startsWith('192.'))).toEqual([]);
    }
    const reached = await Promise.all([
      ...[canPing(b.host, first), canPing(a.host, second), canPing(router, first)],
      ...[canPing(one, second), canPing(two, '192.0.2.1'), canPing(one, '192.0.2.254')],
      ...[canPing(a.host, '192.0.2.254'), canPing(b.host, '192.0.2.1')],
    ]);
    expect(reached).toEqual(reached.map(() => true));
  });

  it('init refuses a pool that takes the LAN unasked, and accepts the advised exclusion', async () => {
    await expect(cluster('lan=192.0.2.128/25')).rejects.toThrow(/of eth0 .*Choose another prefix/);
    await expect(cluster('wide=192.0.2.0/23,exclude=192.0.2.1')).rejects.toThrow(
      'Append ",exclude=192.0.2.0/24"',
    );
    await cluster('wide=192.0.2.0/23,exclude=192.0.2.0/24');
  });

  it('a range of the LAN without routes=none gets a warning and no routes, and leave removes the other routes', async () => {
    const slice = 'lan=192.0.2.0/24,block=28,rest=0s,range=192.0.2.2-192.0.2.253';
    const warnings = await cluster('default=10.221.0.0/20', slice);
    expect(warnings).toMatch(/pool lan .* the network of eth0 .*routes=none/);
    const onlyPods = async (member: Member): Promise<boolean> => {
      const all = await routes(member);
      return all.length > 0 && all.every((route) => route.startsWith('10.221.'));
    };
    await until('a routes pods', () => onlyPods(a));
    await until('b routes pods', () => onlyPods(b));
    expect((await a.node.cli('status')).stdout).toMatch(/\nwarnings\n {2}- pool lan /);
    expect(readFileSync(a.node.place.logFile, 'utf8')).toMatch(/pool lan .* the network of eth0/);
    const { runDir } = a.node.place;
    const call = {
      plugin: hedgerowIpam,
      config: {
        ...{ cniVersion: '1.0.0', name: 'lan' },
        ipam: { type: 'hedgerow-ipam', pools: ['lan'], runDir },
      },
      containerId: 'c1',
    };
    const given = await callCni({ ...call, verb: 'ADD' });
    // The first two addresses belong to hosts, and are skipped without an exclusion.
    expect(addressOf(given)).toBe('192.0.2.3');
    await callCni({ ...call, verb: 'DEL' });

    await a.node.cli('leave');
    await until('the routes of who left are gone', async () => (await routes(a)).length === 0);
    await until('its agent has ended', async () => (await a.node.cli('status')).code !== 0);
    const again = await a.node.start('--routes', 'host-gw').ended;
    expect(again).not.toBe(0);
    expect(await routes(a)).toEqual([]);
  });

  it("a change makes no address of another allocator's container allocatable", async () => {
    await cluster('p=10.77.0.0/24,block=28,exclude=10.77.0.200');
    const authority = ['--authority-key', `${a.node.place.stateDir}/authority.key`];
    const pool = (...args: string[]) => a.node.cli('pool', ...args, ...authority);
    const [own, foreign] = [await lan.addContainer('own'), await lan.addContainer('foreign')];
    const added = await callCni({
      plugin: hedgerowIpam,
      verb: 'ADD',
      config: {
        cniVersion: '1.0.0',
        name: 'p',
        ipam: { pools: ['p'], runDir: b.node.place.runDir },
      },
      containerId: 'own',
      netns: own.path,
    });
    await ip(own, ['address', 'add', addressOf(added), 'dev', 'lo']);
    await ip(foreign, ['address', 'add', '10.77.0.200', 'dev', 'lo']);
    const refusal = /would allocate again: 10\.77\.0\.200 /;
    expect((await pool('set', 'p', 'exclude-=10.77.0.200')).stderr).toMatch(refusal);
    await pool('set', 'p', 'disabled=true', 'exclude-=10.77.0.200');
    expect((await pool('enable', 'p')).stderr).toMatch(refusal);
    await pool('set', 'p', 'exclude+=10.77.0.200');
    expect((await pool('enable', 'p')).stdout).toContain('disabled=false');
  });

  it("a restart with --routes none removes the agent's routes, and keeps other routes", async () => {
    await cluster('default=10.221.0.0/20');
    await until('b routes pods', async () => (await routes(b)).length > 0);
    await ip(b.host, ['route', 'add', '10.9.0.0/24', 'via', '192.0.2.1', 'proto', '104']);
    await b.agent?.stop();
    expect(await routes(b)).not.toHaveLength(1);
    await start(b, 'none');
    await until('they are gone', async () => (await routes(b)).length === 1);
    expect(await routes(b)).toEqual([expect.stringMatching(/^10\.9\.0\.0\/24 /)]);
  });

  it("routes=none removes a pool's routes from all hosts, and routes=default restores them", async () => {
    await cluster('default=10.221.0.0/20');
    const areThere = async (wanted: boolean): Promise<boolean> => {
      const all = await Promise.all([routes(a), routes(b)]);
      return all.every((each) => each.length > 0 === wanted);
    };
    await until('both route pods', () => areThere(true));
    expect(await a.node.cli('pool', 'set', 'default', 'routes=none')).toMatchObject({ code: 0 });
    await until('the routes are gone', () => areThere(false));
    expect(await a.node.cli('pool', 'set', 'default', 'routes=default')).toMatchObject({ code: 0 });
    await until('they are there again', () => areThere(true));
  });
});
