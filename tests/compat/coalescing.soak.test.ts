// Coalescing beside agents of the release 45f18412, which can read the record but cannot vote for the write.

import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '@hedgerow/core';
import { covers, mergePrefixes, prefixOf } from '@hedgerow/core/address';
import type { AgentOptions, MapReport } from '@hedgerow/node-agent';
import { afterEach, describe, expect, it } from 'vitest';
import { startAgent } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import {
  fastTuning,
  foundAndStart,
  joinAndStart,
  quickOptions,
  serializedView,
  start,
} from '../support/embedded.ts';
import { releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const heartbeatMs = 1_000;
const where = ({ stateDir, runDir = '' }: AgentOptions) => ['--state', stateDir, '--run', runDir];

const cleanup = createCleanup();
afterEach(() => cleanup.run());

describe.skipIf(requires({ release: '45f18412' }))('an heir', () => {
  it('coalesces its pieces only once its guardians are upgraded, and an old agent can read the result', {
    timeout: 900_000,
  }, async () => {
    const old = await releaseBuild('45f18412');
    const home = createHome(cleanup);
    const optionsOf = (name: string): AgentOptions => ({
      ...quickOptions(home, name),
      tuning: { ...fastTuning, heartbeatMs },
    });
    const alder = await foundAndStart(cleanup, optionsOf('alder'), 'default=10.9.0.0/20,block=28');
    const token = must(alder.createToken());
    const enterOld = async (name: string) => {
      const { stateDir, runDir = '' } = optionsOf(name);
      await mustRun(old.hedgerow, ['join', token, ...where(optionsOf(name)), '--wait', '50s']);
      const place = { name, stateDir, runDir, logFile: `${home}/${name}.log`, prefix: [] };
      const agent = startAgent(old.hedgerow, place, [
        '--listen',
        '/ip4/127.0.0.1/tcp/0',
        '--heartbeat=1s',
      ]);
      cleanup.add(`the old agent ${name}`, () => agent.kill());
      await agent.untilReady();
      return agent;
    };
    const isFragmented = (): boolean => {
      const pieces =
        alder.map().pools[0]?.pieces.filter(({ owner }) => owner === alder.member) ?? [];
      const owned = pieces.map(({ prefix }) => prefixOf(prefix));
      return mergePrefixes(owned).some(
        (whole) => owned.filter((each) => covers(whole, each)).length > 2,
      );
    };
    const owns = (member: string): boolean => serializedView(alder).includes(member);

    const birch = await joinAndStart(cleanup, optionsOf('birch'), token);
    await until('birch has space', async () => owns(birch.member));
    const cedar = await joinAndStart(cleanup, optionsOf('cedar'), token);
    await until('cedar has space', async () => owns(cedar.member));
    const elm = await enterOld('elm');
    await until('all have four guardians', async () =>
      [alder, birch, cedar].every((agent) => agent.status().guardians.reachable === 4),
    );
    await birch.stop();
    await until(
      'birch is forgotten',
      async () => alder.forget(birch.member, true).ok && !owns(birch.member),
    );
    await sleep(3 * heartbeatMs);
    expect(isFragmented()).toBe(true);
    expect(alder.members().find(({ name }) => name === 'elm')?.connected).toBe(true);

    await elm.stop();
    await start(cleanup, optionsOf('elm'));
    await until('alder has coalesced', async () => !isFragmented());

    const fir = await enterOld('fir');
    await until('the old agent has the same view', async () => {
      const { stdout } = await mustRun(old.hedgerow, ['map', ...where(optionsOf('fir')), '--json']);
      const { pools } = JSON.parse(stdout) as MapReport;
      return JSON.stringify(pools.map(({ pieces }) => pieces)) === serializedView(alder);
    });
    expect([(await fir.status()).alarms, alder.status().alarms]).toEqual([[], []]);
  });
});
