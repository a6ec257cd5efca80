// The migration fence beside agents and plugins of the release 45f18412, which know nothing of it.

import { must } from '@hedgerow/core';
import type { Status } from '@hedgerow/node-agent';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { startAgent } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { foundAndStart, quickOptions, start } from '../support/embedded.ts';
import { type ReleaseBuild, releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { createHome, networkConfig } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const pool = 'default';

describe.skipIf(requires({ release: '45f18412' }))('a migration with nodes of 0.1.1', () => {
  const cleanup = createCleanup();
  let old: ReleaseBuild;
  beforeAll(async () => {
    old = await releaseBuild('45f18412');
  }, 900_000);
  afterEach(() => cleanup.run());

  it('fences the old plugin, grants the old agent no space, and continues after the upgrade', async () => {
    const home = createHome(cleanup);
    const alder = await foundAndStart(
      cleanup,
      quickOptions(home, 'alder'),
      `${pool}=10.226.0.0/16`,
    );
    must(await alder.migrate({ pool, step: 'begin' }));
    must(await alder.migrate({ pool, step: 'imported', own: ['10.226.7.0/24'] }));
    const config = networkConfig(`${home}/alder/run`, { waitMs: 20_000 });
    const added = await callCni({
      plugin: old.hedgerowIpam,
      verb: 'ADD',
      containerId: 'c',
      config,
    });
    expect(addressOf(added)).toMatch(/^10\.226\.7\./);

    const options = quickOptions(home, 'birch');
    const { stateDir, runDir = '' } = options;
    const where = ['--state', stateDir, '--run', runDir];
    await mustRun(old.hedgerow, ['join', must(alder.createToken()), ...where, '--wait', '50s']);
    const place = { name: 'birch', stateDir, runDir, logFile: `${home}/birch.log`, prefix: [] };
    const birch = startAgent(old.hedgerow, place, ['--listen', '/ip4/127.0.0.1/tcp/0']);
    cleanup.add('the old agent', () => birch.kill());
    const statusOfOld = async (): Promise<Status> =>
      JSON.parse((await mustRun(old.hedgerow, ['status', ...where, '--json'])).stdout);
    const refused = await until('the old agent is refused space', async () => {
      const status = await statusOfOld();
      return (
        status.waiting.some(({ message }) => /not confirmed the.* fence/.test(message)) && status
      );
    });
    expect(refused.pools[0]?.holdings).toEqual([]);
    // alder's announcement is in the same log as its statements, and can arrive after the refusal.
    await expect
      .poll(async () => (await statusOfOld()).peers)
      .toMatchObject([{ name: 'alder', connected: true }]);
    const begun = await until('the old agent answers', async () => {
      const taken = await alder.migrate({ pool, step: 'begin' });
      return !taken.ok && taken.error.code !== 'unconfirmed' && taken.error;
    });
    expect(begun).toMatchObject({ code: 'too-old', message: expect.stringContaining('birch') });

    await birch.kill();
    await alder.stop();
    const upgraded = await start(cleanup, options);
    expect(upgraded.migrations()).toMatchObject([{ state: 'open', fenced: ['10.226.0.0/16'] }]);
  });
});
