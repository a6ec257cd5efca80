// The first of two nodes dies, and a node of the same name replaces it. Each refusal names the command that works.

import { join } from 'node:path';
import type { ForgetReport, Status } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

it('a new node replaces the dead founder of a cluster of two', { timeout: 300_000 }, async () => {
  const home = createHome(cleanup);
  const alder = await createNode(cleanup, home, 'alder');
  const birch = await createNode(cleanup, home, 'birch');
  const successor = await createNode(cleanup, createHome(cleanup), 'alder');
  await alder.init('default=10.84.0.0/24,block=28');
  const first = alder.start('--offline-blocks=1', '--pin-blocks=on');
  await first.untilReady();
  await birch.join((await alder.cli('token', 'create', '--role', 'operator')).stdout.trim());
  const survivor = birch.start();
  await survivor.untilReady();
  await until(
    'birch knows the pins of alder',
    async () =>
      (await survivor.ask<ForgetReport>('/v1/forget?member=alder')).pinnedBlocks !== undefined,
  );
  await first.stop();

  expect((await birch.cli('leave', '--timeout', '1s')).stderr).toMatch(
    /cannot leave.*alder.*Nothing was changed/,
  );
  expect((await survivor.status()).state).not.toBe('leaving');
  expect((await birch.cli('forget', 'alder', '--yes')).stderr).toMatch(
    /^hedgerow: alder was not forgotten. This host has no authority key.*hedgerow forget alder --unsafe --authority-key FILE/s,
  );

  await successor.join((await birch.cli('token', 'create')).stdout.trim());
  const second = successor.start();
  await until('the successor is connected', async () =>
    (await survivor.status()).peers.some(({ name, connected }) => name === 'alder' && connected),
  );
  const key = join(alder.place.stateDir, 'authority.key');
  await birch.json('forget', 'alder', '--unsafe', '--yes', '--authority-key', key);
  await second.untilReady();
  expect((await birch.cli('member', 'ls')).stdout).toMatch(
    /alder +member +connected.*alder +operator +left or forgotten/s,
  );

  // The successor is no operator, so its command for the pinned addresses needs the key.
  const pins = async () => (await second.ask<Status>('/v1/status')).pins;
  const { command } = await until('the successor lists the pins', async () => (await pins())?.[0]);
  await successor.json(...command.replace(/FILE$/, key).split(' ').slice(1), '--yes');
  await until('the pins have ended', async () => (await pins()) === undefined);
});
