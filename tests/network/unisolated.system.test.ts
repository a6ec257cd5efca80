// A host that cannot separate an isolated pool from the others allocates nothing in it.

import type { Status } from '@hedgerow/node-agent';
import { afterAll, describe, expect, test } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { callCni } from '../support/cni.ts';
import { requires } from '../support/requires.ts';
import { hedgerowIpam, networkConfig } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { createShippedHosts, type ShippedHost } from './shippedHosts.ts';
import { sandboxPrograms } from './shippedSandbox.ts';

const binaries = ['ip', 'nft', 'iptables', 'nsenter', ...sandboxPrograms, hedgerowIpam];

describe.skipIf(requires({ root: true, netns: true, binaries }))('an isolated pool', () => {
  const cleanup = createCleanup();
  afterAll(() => cleanup.run());

  test('serves a host only while its agent writes the rules', async () => {
    const pools = ['front=10.93.0.0/24', 'back=10.94.0.0/24,isolated=true'];
    const [a] = (await createShippedHosts(cleanup, ['unit'], ...pools)) as [ShippedHost];
    let containers = 0;
    async function add(pool: string): Promise<string> {
      const { ok, answer } = await callCni({
        plugin: hedgerowIpam,
        verb: 'ADD',
        containerId: `c${++containers}`,
        config: networkConfig(a.node.place.runDir, { pool, waitMs: 20_000 }),
        prefix: a.host.enter,
      });
      return ok ? 'ok' : JSON.stringify(answer);
    }
    async function obstacle(): Promise<string> {
      const { notices = [] } = await a.agent.ask<Status>('/v1/status');
      return notices.find(({ code }) => code === 'unisolated')?.cause ?? 'none';
    }
    async function restart(expected: string, ...flags: string[]): Promise<void> {
      await a.agent.stop();
      await a.start(...flags);
      await until(`the obstacle is ${expected}`, async () => (await obstacle()) === expected);
    }
    const refusal = /cannot isolate pool back.*--forwarding on.*nft.*pool set back isolated=false/;

    expect([await obstacle(), await add('front')]).toEqual(['unmanaged', 'ok']);
    expect(await add('back')).toMatch(refusal);
    await restart('none', '--forwarding', 'on');
    expect(await add('back')).toBe('ok');

    await a.sh('nft flush ruleset; mount --bind /bin/false "$(command -v nft)"');
    for (const flags of ['--routes host-gw', '--forwarding on']) {
      await restart('no-rules', ...flags.split(' '));
      expect(await add('back')).toMatch(refusal);
    }
    await a.node.json('pool', 'add', 'later=10.95.0.0/24,isolated=true', '--yes');
    expect(await add('later')).toContain('cannot isolate pool later');
    await a.node.json('pool', 'set', 'back', 'isolated=false');
    expect(await add('back')).toBe('ok');
  });
});
