// A node that is itself a container restarts: /run is new, the boot id is the same, and all its containers have ended. The operator
// confirms this while the agent runs or is stopped, and the node resumes.
import { afterEach, expect, it } from 'vitest';
import { type Cleanup, createCleanup } from '../support/cleanup.ts';
import { addressOf } from '../support/cni.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { wipe } from '../support/wipe.ts';

/** Blocks of this pool have 64 addresses. */
const blockOf = (address = ''): number => Math.floor(Number(address.split('.')[3]) / 64);

const cleanup: Cleanup = createCleanup();
afterEach(() => cleanup.run());

it.each(['runs', 'is stopped'])(
  '`run-dir accept-loss` clears the alarm of a wiped run directory if the agent %s',
  async (agentIs) => {
    const node = await createNode(cleanup, createHome(cleanup), 'a');
    await node.init('default=10.84.0.0/24,block=26');
    let agent = node.start();
    await agent.untilReady();
    const blocked = await node.cni('ADD', 'before');
    expect(blocked).toMatchObject({ ok: true });
    await agent.kill();
    wipe(node.place.runDir);
    if (agentIs === 'runs') {
      agent = node.start();
      const alarm = await until('the agent says so', async () => {
        const { alarms } = await agent.status();
        return alarms.find(({ code }) => code === 'wiped')?.message;
      });
      expect(alarm).toContain('hedgerow run-dir accept-loss');
      // The address comes from another block, because the earlier one is lost.
      const [early, before] = [await node.cni('ADD', 'early'), blocked].map(addressOf);
      expect(blockOf(early)).not.toBe(blockOf(before));
    }
    expect(await node.cli('run-dir', 'accept-loss')).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/you confirm .*--yes/s),
    });
    expect(await node.cli('run-dir', 'accept-loss', '--yes')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('may be used again'),
    });
    if (agentIs === 'is stopped') agent = node.start();
    await agent.untilReady();
    expect((await agent.status()).alarms).toEqual([]);
    expect(await node.cni('ADD', 'after')).toMatchObject({ ok: true });
    expect(await node.cli('run-dir', 'accept-loss', '--yes')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('nothing was changed'),
    });
  },
);
