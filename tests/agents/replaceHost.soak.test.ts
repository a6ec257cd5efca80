// One of three hosts dies, and the operator forgets and replaces it.

import { must } from '@hedgerow/core';
import type { Agent, AgentOptions } from '@hedgerow/node-agent';
import { afterEach, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import {
  embedCluster,
  fastTuning,
  joinAndStart,
  quickOptions,
  start,
} from '../support/embedded.ts';
import { createHome, createNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

const tuning = { ...fastTuning, heartbeatMs: 300, forgetRestMs: 3_000 };

it('hosts that lack a pinned range are told how to free it, and the one that names it then gets it', async () => {
  const home = createHome(cleanup);
  const optionsOf = (name: string): AgentOptions => ({
    ...quickOptions(home, name),
    offlineBlocks: 1,
    pinBlocks: 'on',
    tuning,
  });
  const pools = ['default=10.83.0.0/27,block=29,subnet=block,exclude=10.83.0.24/29'];
  const [hub, , edge] = await embedCluster(cleanup, ['hub', 'peer', 'edge'], pools, optionsOf);
  const pinnedRange = (agent: Agent) => agent.status().offline?.pinned?.[0]?.prefix;
  await until('the range is pinned, and all have guardians', () =>
    [hub, edge].every(
      (agent) => pinnedRange(agent) && agent.status().guardians?.members.length === 3,
    ),
  );
  const range = pinnedRange(edge) ?? '';
  await edge.stop();
  await until('the host is forgotten', () => {
    const { state } = must(hub.aboutForget('edge'));
    if (state === 'none' || state === 'refused') must(hub.forget('edge'));
    return state === 'done';
  });
  const untilAdvised = (agent: Agent, cause: string) =>
    until(`the status has the cause ${cause}`, () =>
      agent.status().waiting.find((each) => each.cause === cause),
    );
  const advice = { message: expect.stringContaining('hedgerow forget edge --now --authority-key') };

  const any = await joinAndStart(cleanup, optionsOf('new'), must(hub.createToken()));
  expect(await untilAdvised(any, 'pinned')).toMatchObject(advice);
  await any.stop();
  const named = await start(cleanup, { ...optionsOf('new'), ranges: [range] });
  expect(await untilAdvised(named, 'range-pinned')).toMatchObject(advice);

  must(hub.forget('edge', { now: true }));
  await until('the new host has the range', () =>
    named
      .status()
      .pools[0]?.holdings.some(({ prefix, use }) => prefix === range && use === 'committed'),
  );
});

it("forget --wait outlasts another guardian's contact, of which this host knows nothing", async () => {
  const home = createHome(cleanup);
  const heartbeat = '--heartbeat=8s';
  const alder = await createNode(cleanup, home, 'alder');
  const token = await alder.init('default=10.83.0.0/24,block=28');
  const first = alder.start(heartbeat);
  await first.untilReady();
  const join = async (name: string) => {
    const node = await createNode(cleanup, home, name);
    await node.join(token);
    return node.start(heartbeat);
  };
  const [birch, cedar] = [await join('birch'), await join('cedar')];
  for (const agent of [first, birch, cedar])
    await until(
      'it has three guardians',
      async () => (await agent.status()).guardians?.reachable === 3,
    );
  await first.stop();
  process.kill(cedar.pid, 'SIGSTOP');
  cleanup.add('the hung agent', () => void process.kill(cedar.pid, 'SIGKILL'));
  await alder.start(heartbeat).untilReady();
  const { code, stderr } = await alder.cli('forget', 'cedar', '--wait', '--yes');
  expect(code, stderr).toBe(0);
});
