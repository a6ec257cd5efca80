// Machines that no pool excludes, on a dual-stack LAN whose addresses a node allocates.
import { readFileSync } from 'node:fs';
import type { Status } from '@hedgerow/node-agent';
import { afterEach, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { canPing, createLan, type Host, ip } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { createHome, createNode, hedgerowIpam } from '../support/testNode.ts';
import { unitCapabilities } from '../support/unitCapabilities.ts';
import { until } from '../support/until.ts';

const blocked = requires({
  root: true,
  netns: true,
  binaries: ['ip', 'ping', 'nsenter', hedgerowIpam],
});

describe.skipIf(blocked)('foreign machines on the LAN', () => {
  const cleanup = createCleanup();
  afterEach(() => cleanup.run());

  it('are found in the neighbour table or by a probe, reported, remembered, and not confused with stale entries', async () => {
    const lan = await createLan(cleanup);
    const give = (to: Host, address: string) =>
      ip(to, [
        'address',
        'add',
        address,
        'dev',
        'eth0',
        ...(address.includes(':') ? ['nodad'] : []),
      ]);
    const host = await lan.addHost('host', '203.0.113.200');
    const printer = await lan.addHost('printer', '203.0.113.2');
    const quiet = await lan.addHost('quiet', '203.0.113.3');
    await give(host, '2001:db8:35::200/64');
    await give(printer, '2001:db8:35::2/64');
    await give(quiet, '2001:db8:35::3/64');
    for (const address of ['203.0.113.2', '2001:db8:35::2'])
      await until('the printer answers', () => canPing(host, address));
    const node = await createNode(
      cleanup,
      createHome(cleanup),
      'a',
      [...host.enter, ...unitCapabilities()],
      '/ip4/203.0.113.200/tcp/4710',
    );
    await node.init(
      'lan=203.0.113.0/24,block=28,routes=none',
      'six=2001:db8:35::/120,block=124,routes=none',
    );
    const agent = node.start();
    await agent.untilReady();

    const add = (
      containerId: string,
      pool: string,
      ips: readonly string[] = [],
      netns = host.path,
    ) => {
      const ipam = {
        type: 'hedgerow-ipam',
        pools: [pool],
        runDir: node.place.runDir,
        waitMs: 60_000,
      };
      const config = { cniVersion: '1.0.0', name: pool, ipam, runtimeConfig: { ips } };
      return callCni({ plugin: hedgerowIpam, verb: 'ADD', config, containerId, netns });
    };
    const foreign = async () => (await node.ask<Status>('/v1/status')).foreign ?? [];
    const untilForeign = (...addresses: readonly string[]) =>
      until(`${addresses} are foreign`, async () => {
        const found = (await foreign()).map(({ address }) => address);
        return addresses.every((address) => found.includes(address));
      });

    // The table is read before the first block opens, and nothing is probed by default.
    await untilForeign('203.0.113.2', '2001:db8:35::2');
    expect(await foreign()).toHaveLength(2);
    expect((await add('c0', 'lan', ['203.0.113.2'])).answer).toMatchObject({
      code: 103,
      details: expect.stringMatching(/uses it without an allocation.*addr show/),
    });
    expect((await node.cli('addr', 'show', '203.0.113.2')).stdout).toMatch(
      /it is held|another machine/,
    );
    expect((await node.cli('addr', 'show', host.address)).stdout).toContain(
      'a host of the cluster',
    );
    expect((await node.cli('doctor')).stdout).toMatch(
      /other machines use: 203\.0\.113\.2 .*addr release ADDRESS --force/s,
    );
    expect(readFileSync(node.place.logFile, 'utf8')).toMatch(/other machines use: 2001:db8:35::2 /);

    // The entry of a container that ended on another node does not block its address.
    const old = ['203.0.113.100', 'lladdr', '0a:58:00:00:00:64', 'dev', 'eth0', 'nud', 'reachable'];
    await ip(host, ['neighbour', 'add', ...old]);
    const container = await lan.addContainer('c1');
    expect(addressOf(await add('c1', 'lan', ['203.0.113.100'], container.path))).toBe(
      '203.0.113.100',
    );

    // A machine appears on that address.
    await give(quiet, '203.0.113.100/24');
    await until('the host reaches it', () => canPing(host, '203.0.113.100'));
    await untilForeign('203.0.113.100');
    await until('the alarm is raised', async () =>
      /ALARMS\n {2}! duplicate: 203\.0\.113\.100 is in use twice: by the container c1/.test(
        (await node.cli('status')).stdout,
      ),
    );

    // The printer sleeps, its entries go, and the agent restarts with probing.
    await agent.stop();
    await ip(printer, ['link', 'set', 'eth0', 'down']);
    await ip(host, ['neighbour', 'flush', 'all']);
    await node.start('--probe-addresses', 'on').untilReady();
    await untilForeign('203.0.113.2', '203.0.113.3', '2001:db8:35::2', '2001:db8:35::3');
    expect(addressOf(await add('c2', 'six'))).toBe('2001:db8:35::4');

    expect((await node.cli('addr', 'release', '203.0.113.2')).stderr).toMatch(/--force/);
    expect(await node.cli('addr', 'release', '203.0.113.2', '--force')).toMatchObject({ code: 0 });
    expect(addressOf(await add('c3', 'lan', ['203.0.113.2']))).toBe('203.0.113.2');
  });
});
