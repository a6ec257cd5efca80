// Routes by host-gw in a real kernel, inside namespaces of their own.

import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import {
  type KernelAccess,
  realKernel,
} from '../../packages/node-agent/src/network/kernel/access.ts';
import type { RouteProblem } from '../../packages/node-agent/src/network/kernel/repair.ts';
import type { DesiredRoutes } from '../../packages/node-agent/src/network/routes/desired.ts';
import { planRoutes } from '../../packages/node-agent/src/network/routes/routes.ts';
import { routeProtocol } from '../../packages/node-agent/src/support/routeTable.ts';
import { runIp } from '../../packages/node-agent/src/support/runIp.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createLan, type Host, ip } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';

const blocked = requires({ root: true, binaries: ['ip'], netns: true });

describe.skipIf(blocked)('host-gw routes', () => {
  const cleanup = createCleanup();
  let host: Host;
  let wanted: DesiredRoutes;
  let problems: readonly RouteProblem[];

  beforeAll(async () => {
    host = await (await createLan(cleanup)).addHost('h1', '192.0.2.1');
    await ip(host, ['address', 'add', '2001:db8::1/64', 'dev', 'eth0', 'nodad']);
  });
  afterAll(() => cleanup.run());
  beforeEach(async () => {
    for (const family of ['-4', '-6'])
      await ip(host, [family, 'route', 'flush', 'proto', `${routeProtocol}`]);
    wanted = { routes: [], unroutable: [] };
    problems = [];
  });

  async function reconcile(): Promise<void> {
    const readIp = (args: readonly string[], input = '') =>
      runIp(['-n', host.name, ...args], input);
    const kernel: KernelAccess = { ...realKernel, readIp, run: (_ip, ...rest) => readIp(...rest) };
    const [repair] = await planRoutes(kernel, ['10.0.0.0/8', 'fd00::/8'], wanted);
    problems = (await repair?.apply()) ?? [];
  }
  async function whole(): Promise<readonly string[]> {
    const listed = await Promise.all(['-4', '-6'].map((f) => ip(host, [f, 'route', 'show'])));
    return listed.join('').split('\n').filter(Boolean);
  }
  async function ours(): Promise<readonly string[]> {
    const lines = (await whole()).filter((line) => line.includes(`proto ${routeProtocol}`));
    return lines.map((line) => line.split(' ').slice(0, 3).join(' ')).sort();
  }
  const wants = (...pairs: readonly (readonly [string, string])[]): void => {
    wanted = { routes: pairs.map(([prefix, via]) => ({ prefix, via })), unroutable: [] };
  };

  test('are added, restored, changed and removed without touching other routes', async () => {
    await ip(host, ['route', 'add', '198.51.100.0/24', 'via', '192.0.2.9', 'proto', 'static']);
    const before = await whole();
    wants(['10.0.0.0/24', '192.0.2.2'], ['fd00::/64', '2001:db8::2'], ['10.0.9.1/32', '192.0.2.3']);
    await reconcile();
    const three = [
      '10.0.0.0/24 via 192.0.2.2',
      '10.0.9.1 via 192.0.2.3',
      'fd00::/64 via 2001:db8::2',
    ];
    expect(await ours()).toEqual(three);

    await ip(host, ['route', 'del', '10.0.0.0/24']);
    await reconcile();
    expect(await ours()).toEqual(three);

    wants(
      ['10.0.0.0/25', '192.0.2.2'],
      ['10.0.0.128/25', '192.0.2.3'],
      ['fd00::/64', '2001:db8::3'],
    );
    await reconcile();
    expect(await ours()).toEqual([
      '10.0.0.0/25 via 192.0.2.2',
      '10.0.0.128/25 via 192.0.2.3',
      'fd00::/64 via 2001:db8::3',
    ]);

    wants();
    await reconcile();
    expect(problems).toEqual([]);
    expect(await whole()).toEqual(before);
  });

  test.each([
    ['10.0.9.1/32', '192.0.2.3'],
    ['fd00::9/128', '2001:db8::3'],
  ])("to %s yield to a local container's route", async (prefix, via) => {
    const address = prefix.replace(/\/.*/, '');
    wants([prefix, via]);
    await reconcile();
    expect(await ours()).toEqual([`${address} via ${via}`]);

    await ip(host, ['route', 'add', prefix, 'dev', 'eth0']);
    expect(await ip(host, ['route', 'get', address])).not.toContain('via');
    wants();
    await reconcile();
    expect(problems).toEqual([]);
    expect(await ours()).toEqual([]);
    expect(await whole()).toContainEqual(expect.stringContaining(`${address} dev eth0`));
    await ip(host, ['route', 'del', prefix]);
  });

  test('that cannot be installed are reported with the reason, and do not block the others', async () => {
    await ip(host, ['route', 'add', '10.1.0.0/24', 'via', '192.0.2.9', 'proto', 'static']);
    wants(
      ['10.0.0.0/24', '203.0.113.1'],
      ['10.1.0.0/24', '192.0.2.2'],
      ['10.2.0.0/24', '192.0.2.2'],
    );
    await reconcile();
    expect(await ours()).toEqual(['10.2.0.0/24 via 192.0.2.2']);
    expect(problems).toMatchObject([
      {
        prefix: '10.0.0.0/24',
        reason: expect.stringContaining('host-gw needs all hosts on one link'),
      },
      { prefix: '10.1.0.0/24', reason: expect.stringContaining('another program has a route') },
    ]);
    expect(await whole()).toContainEqual(
      expect.stringMatching(/^10\.1\.0\.0\/24 via 192\.0\.2\.9.*static/),
    );
    await ip(host, ['route', 'del', '10.1.0.0/24', 'proto', 'static']);
    await reconcile();
    expect(problems).toHaveLength(1);
  });
});
