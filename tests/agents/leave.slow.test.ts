// A node that was told to leave goes on with that after a restart, and does not start again once it has left.

import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { createAgent } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { foundAndStart, joinAndStart, quickOptions, start } from '../support/embedded.ts';
import { createNodes, formCluster, startReady } from '../support/processCluster.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

it('a node completes its leave after its agent restarts midway, and then refuses to start', async () => {
  const home = createHome(cleanup);
  const first = await foundAndStart(
    cleanup,
    quickOptions(home, 'a'),
    'default=10.84.0.0/24,block=28',
  );
  const options = quickOptions(home, 'b');
  const before = await joinAndStart(cleanup, options, must(first.createToken()));
  const attachment = 'pod';
  must(await before.allocate({ pool: 'default', attachment, waitMs: 20_000 }));
  await until('it knows the other', () => before.leave().ok);
  await until('it waits for its container', () => {
    const { waiting } = before.leaving();
    return waiting.some(({ cause }) => cause === 'containers');
  });
  await before.stop();

  const after = await start(cleanup, options);
  await until('it goes on leaving', () => after.status().state === 'leaving');
  expect((await after.allocate({ pool: 'default', attachment: 'new', waitMs: 0 })).ok).toBe(false);
  expect(after.leaving().state).toBe('leaving');
  must(after.release({ attachment }));
  await until('it has left', () => after.leaving().state === 'left');
  await until('the other has all of it', () => {
    const pieces = first.map().pools.flatMap((pool) => pool.pieces);
    return pieces.every(({ owner }) => owner === first.member);
  });
  await after.stop();
  expect(await createAgent(options)).toMatchObject({ ok: false, error: { code: 'left' } });
});

// An operator who deletes the obsolete state directory would otherwise lose the only authority key.
it("leave warns of an authority key in the node's state directory", async () => {
  const [first, other] = await createNodes(cleanup, ['alder', 'birch']);
  await formCluster([first, other], ['default=10.84.0.0/24,block=28'], startReady);
  const { code, stdout, stderr } = await first.cli('leave');
  expect(code).toBe(0);
  const key = join(first.place.stateDir, 'authority.key');
  expect(stderr).toContain(`${key} is an authority key`);
  expect(stdout).toContain(`copy the authority key ${key}`);
});
