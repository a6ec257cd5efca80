// Ranges, the static area and disabling bind the plugin of the release 45f18412, which knows none of them.

import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { startAgent } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { type ReleaseBuild, releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { createHome, createNode, hedgerowIpam, networkConfig } from '../support/testNode.ts';
import { until } from '../support/until.ts';

describe.skipIf(requires({ release: '45f18412' }))('ranges with programs of 0.1.1', () => {
  const cleanup = createCleanup();
  let old: ReleaseBuild;
  let count = 0;
  beforeAll(async () => {
    old = await releaseBuild('45f18412');
  }, 900_000);
  afterEach(() => cleanup.run());

  const add = (plugin: string, config: Record<string, unknown>): ReturnType<typeof callCni> =>
    callCni({ plugin, verb: 'ADD', containerId: `c${count++}`, config });

  it('the old plugin allocates only what a new agent allows', async () => {
    const node = await createNode(cleanup, createHome(cleanup), 'alder');
    // One block has all addresses, so nothing but pool.json keeps the plugin from the others.
    await node.init(
      'default=10.75.0.0/26,block=26,rest=0s,range=10.75.0.10-14,static=10.75.0.12,static=10.75.0.3',
    );
    await node.start().untilReady();
    const config = networkConfig(node.place.runDir, { waitMs: 0 });
    const fill = async (): Promise<readonly string[]> => {
      const added = await add(old.hedgerowIpam, config);
      return added.ok ? [addressOf(added), ...(await fill())] : [];
    };
    expect(await fill()).toEqual([10, 11, 13, 14].map((last) => `10.75.0.${last}`));

    await node.json('pool', 'set', 'default', 'range+=10.75.0.15-16', 'disabled=true');
    await until(
      'the pool is disabled',
      async () => (await add(hedgerowIpam, config)).answer?.msg === 'pool default is disabled',
    );
    expect(await fill()).toEqual([]);
    expect(
      (await add(old.hedgerowIpam, { ...config, args: { cni: { ips: ['10.75.0.15'] } } })).ok,
    ).toBe(false);

    await node.json('pool', 'enable', 'default');
    const first = await until('the pool is enabled', async () =>
      addressOf(await add(old.hedgerowIpam, config)),
    );
    expect([first, ...(await fill())]).toEqual(['10.75.0.15', '10.75.0.16']);
  });

  it("a new plugin obeys a network's exclusions and fallback pools with the old agent", async () => {
    const home = createHome(cleanup);
    const place = {
      name: 'birch',
      stateDir: `${home}/state`,
      runDir: `${home}/run`,
      logFile: `${home}/log`,
      prefix: [],
    };
    const listen = ['--listen', '/ip4/127.0.0.1/tcp/0'];
    const pools = ['--pool', 'default=10.75.0.0/29', '--pool', 'next=10.74.0.0/24'];
    await mustRun(old.hedgerow, [
      'init',
      ...pools,
      '--state',
      place.stateDir,
      '--run',
      place.runDir,
    ]);
    const agent = startAgent(old.hedgerow, place, listen);
    cleanup.add('the old agent', () => agent.kill());
    await agent.untilReady();
    const keys = { exclude: ['10.75.0.2-10.75.0.5'], fallbackPools: { default: ['next'] } };
    const config = {
      ...networkConfig(place.runDir),
      ipam: { type: 'hedgerow-ipam', runDir: place.runDir, ...keys },
    };
    expect(addressOf(await add(hedgerowIpam, config))).toBe('10.75.0.6');
    expect(addressOf(await add(hedgerowIpam, config))).toMatch(/^10\.74\./);
  });
});
