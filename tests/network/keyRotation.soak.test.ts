// A pause or a partition can be long enough to lose the notice of a key rotation, and too short to end a connection.
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, it } from 'vitest';
import { roundTripsTimeoutMs } from '../../packages/node-agent/src/member/transport/protocols.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createHostCluster, type HostNode } from '../support/hostCluster.ts';
import { requires } from '../support/requires.ts';
import { until } from '../support/until.ts';

const cleanup = createCleanup();
afterAll(() => cleanup.run());

it.skipIf(requires({ root: true, netns: true, binaries: ['ip'] }))(
  'a rotation of the pre-shared key completes although a paused member missed its notice',
  async () => {
    const { members } = await createHostCluster(cleanup, 2);
    const [{ node }, { agent }] = members as [HostNode, HostNode];
    process.kill(agent.pid, 'SIGSTOP');
    await node.json('key', 'rotate');
    // Stay paused until the sender has abandoned the notice.
    await sleep(roundTripsTimeoutMs(2) + 200);
    process.kill(agent.pid, 'SIGCONT');
    const ended = await until('the rotation ends', () => node.json('key', 'rotate', '--end'));
    expect(ended).toMatchObject({ keys: 1, lacking: [] });
  },
);
