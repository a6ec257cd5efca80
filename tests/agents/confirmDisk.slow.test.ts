// `hedgerow confirm-disk` on a running agent whose state directory counts as a clone.
import { must } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { callAgent } from '../../packages/node-agent/src/api/client.ts';
import { openState } from '../../packages/node-agent/src/member/store/index.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { createNodes, formCluster, startReady } from '../support/processCluster.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

it('one confirm-disk clears the clone alarm, a second ends the wait of a copied disk, and containers keep addresses', async () => {
  const [a, b] = await createNodes(cleanup, ['a', 'b']);
  const [first, peer] = (await formCluster([a, b], ['default=10.84.0.0/20'], startReady)).started;
  const web = addressOf(await a.cni('ADD', 'web'));
  expect(await a.json('confirm-disk')).toEqual({ confirmed: false });
  await Promise.all([first.kill(), peer.kill()]);

  // An override that the previous start had must not disable the command.
  const { store } = must(openState(a.place.stateDir));
  must(store.putNotes({ clones: '{"disowned":[],"isClone":true}', overrides: 'adopt' }));
  store.close();
  const agent = a.start('--adopt');
  const { recovery } = await until('the agent answers', () => agent.status());
  expect(recovery).toMatchObject([{ action: 'adopt', commands: ['hedgerow confirm-disk'] }]);
  expect(await a.cli('confirm-disk')).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/no other machine.*--yes/s),
  });
  expect(
    await callAgent(a.place.runDir, 'POST /v1/disk/confirm', { override: 'alone' }),
  ).toMatchObject({ error: { code: 'not-confirmed' } });

  expect(await a.json('confirm-disk', '--yes')).toEqual({ confirmed: true });
  const { alarms, waiting } = await agent.status();
  expect(alarms).toEqual([]);
  expect(waiting.find(({ cause }) => cause === 'copied')?.message).toContain('confirm-disk');

  expect(await a.cli('confirm-disk', '--yes')).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('latest and only copy'),
  });
  expect(await a.cli('status', '--wait', 'ready')).toMatchObject({ code: 0 });
  expect(addressOf(await a.cni('ADD', 'db'))).not.toBe(web);
  expect((await a.cli('addr', 'ls')).stdout).toContain(web);
});
