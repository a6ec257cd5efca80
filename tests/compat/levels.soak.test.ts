// New pool settings beside agents of the release 45f18412, which would reject them.

import { join } from 'node:path';
import { must, type Result } from '@hedgerow/core';
import { encodeEntry, signAddition, signProperties } from '@hedgerow/core/entries';
import { type Agent, type AgentOptions, joinCluster, type Status } from '@hedgerow/node-agent';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { loadAuthorityKey, signerOf } from '../../packages/node-agent/src/identity/keys/index.ts';
import { startAgent } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { foundAndStart, joinAndStart, quickOptions, start } from '../support/embedded.ts';
import { freePort } from '../support/freePort.ts';
import { type ReleaseBuild, releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { mustRun, run } from '../support/run.ts';
import { createHome, networkConfig } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const range = 'range=10.9.0.10-10.9.0.20';
const where = ({ stateDir, runDir = '' }: AgentOptions) => ['--state', stateDir, '--run', runDir];

describe.skipIf(requires({ release: '45f18412' }))('pool settings that 0.1.1 lacks', () => {
  const cleanup = createCleanup();
  let old: ReleaseBuild;
  beforeAll(async () => {
    old = await releaseBuild('45f18412');
  }, 900_000);
  afterEach(() => cleanup.run());

  /** The old release cannot join, says why, and leaves the token for a new one. */
  async function expectOldRefused(sponsor: Agent, options: AgentOptions): Promise<void> {
    const token = must(sponsor.createToken({ uses: 1 }));
    const joined = await run(old.hedgerow, ['join', token, ...where(options), '--wait', '50s']);
    expect(joined).toMatchObject({ code: 1, stderr: expect.stringMatching(/too old.*Upgrade/) });
    must(await joinCluster({ stateDir: options.stateDir, token }));
  }

  it('are refused until every member is known to be upgraded', async () => {
    const home = createHome(cleanup);
    const first = quickOptions(home, 'alder');
    const alder = await foundAndStart(cleanup, first, 'default=10.9.0.0/24,block=28');
    const authority = signerOf(must(loadAuthorityKey(join(first.stateDir, 'authority.key'))));
    const [{ member }, { network }] = [authority, alder];
    const disable = {
      network,
      pool: 'default',
      sequence: 9,
      properties: { disabled: true },
    } as const;
    const attempts = (): readonly Result<unknown>[] => [
      alder.planPool('default', [range], member),
      alder.planAddition('lan=10.8.0.0/24,static=10.8.0.9', member),
      alder.planGrowth('default', '10.9.0.0/23', member),
      alder.publishMembership([encodeEntry(signProperties(authority, disable))]),
    ];
    const expectRefused = (code: string, text: string): void => {
      for (const attempt of attempts())
        expect(attempt).toMatchObject({ error: { code, message: expect.stringContaining(text) } });
    };
    const untilBirch = (connected: boolean) =>
      until(`birch is ${connected ? '' : 'not '}connected`, async () =>
        alder.members().some((each) => each.name === 'birch' && each.connected === connected),
      );

    const options = quickOptions(home, 'birch');
    const { stateDir, runDir = '' } = options;
    await mustRun(old.hedgerow, [
      'join',
      must(alder.createToken()),
      ...where(options),
      '--wait',
      '50s',
    ]);
    const place = { name: 'birch', stateDir, runDir, logFile: `${home}/birch.log`, prefix: [] };
    const birch = startAgent(old.hedgerow, place, ['--listen', '/ip4/127.0.0.1/tcp/0']);
    cleanup.add('the old agent', () => birch.kill());
    await untilBirch(true);
    expectRefused('too-old', 'Too old: birch.');

    // Blocks of one address are nothing new to it.
    const { addition } = must(alder.planAddition('small=10.7.0.0/27,block=32', member));
    must(alder.publishMembership([encodeEntry(signAddition(authority, addition))]));
    await until('the old agent has the pool', async () => {
      const { stdout } = await mustRun(old.hedgerow, ['status', ...where(options), '--json']);
      return (JSON.parse(stdout) as Status).pools.some(({ name }) => name === 'small');
    });
    const config = networkConfig(runDir, { pool: 'small', waitMs: 20_000 });
    const added = await callCni({
      plugin: old.hedgerowIpam,
      verb: 'ADD',
      containerId: 'c',
      config,
    });
    expect(addressOf(added)).toMatch(/^10\.7\.0\./);

    await birch.kill();
    await untilBirch(false);
    expectRefused('version-unknown', 'not known to be upgraded: birch.');

    const upgraded = await start(cleanup, options);
    await until(
      'alder knows of the upgrade',
      async () => alder.planPool('default', [range], member).ok,
    );
    await upgraded.stop();
    await untilBirch(false);
    const growth = must(alder.planGrowth('default', '10.9.0.0/23', member));
    must(alder.publishMembership([encodeEntry(signAddition(authority, growth.addition))]));
    await until('the pool has grown', async () => alder.pools()[0]?.prefix === '10.9.0.0/23');

    const returned = await start(cleanup, options);
    await until('birch knows', async () => returned.pools()[0]?.prefix === '10.9.0.0/23');
    const wish = { pool: 'default', attachment: 'd', requested: ['10.9.1.9'], waitMs: 20_000 };
    expect(must(await returned.allocate(wish))).toMatchObject({
      cidr: '10.9.1.9/23',
      gateway: '10.9.0.1',
    });
    await expectOldRefused(alder, quickOptions(home, 'cedar'));
  });

  it('keep 0.1.1 from joining a cluster that was created with one of them', async () => {
    const home = createHome(cleanup);
    const alder = await foundAndStart(
      cleanup,
      quickOptions(home, 'alder'),
      `default=10.9.0.0/24,${range}`,
    );
    await expectOldRefused(alder, quickOptions(home, 'birch'));
  });

  it('do not keep this version from joining through a sponsor of that release', async () => {
    const home = createHome(cleanup);
    const options = quickOptions(home, 'alder');
    const { stateDir, runDir = '' } = options;
    const address = `/ip4/127.0.0.1/tcp/${await freePort()}`;
    const reached = ['--listen', address, '--advertise', address];
    const made = await mustRun(old.hedgerow, [
      'init',
      '--pool',
      'default=10.9.0.0/20',
      ...where(options),
      ...reached,
    ]);
    const place = { name: 'alder', stateDir, runDir, logFile: `${home}/alder.log`, prefix: [] };
    const alder = startAgent(old.hedgerow, place, reached);
    cleanup.add('the old agent', () => alder.kill());
    await alder.untilReady();
    const token = made.stdout.trim().split('\n').at(-1) ?? '';
    const birch = await joinAndStart(cleanup, quickOptions(home, 'birch'), token);
    must(await birch.untilReady());
  });
});
