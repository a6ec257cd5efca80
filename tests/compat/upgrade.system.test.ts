// Three nodes of the last release become nodes of this build, one after the other, while containers start and end on all of them.

import { afterEach, describe, expect, it } from 'vitest';
import type { AgentProcess } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { formCluster } from '../support/processCluster.ts';
import { lastRelease, releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { createHome, createNode, type TestNode, thisBuild } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { Workload } from './workload.ts';

/** Small, so that a node must ask the others for space. Four of the 128 addresses are reserved. */
const pool = 'default=10.87.0.0/25,block=29,rest=0s';
const usable = 124;
const flags = ['--heartbeat=1s', '--leak-collection=off', '--low-free=2', '--high-free=8'];

const cleanup = createCleanup();
afterEach(() => cleanup.run());

describe('a cluster of the last release', () => {
  it.skipIf(requires({ release: lastRelease }))(
    'is upgraded node by node while it allocates',
    { timeout: 1_200_000 },
    async () => {
      const old = await releaseBuild(lastRelease);
      const home = createHome(cleanup);
      const create = (name: string) => createNode(cleanup, home, name);
      const nodes = [await create('a'), await create('b'), await create('c')] as const;
      const [a, b, c] = nodes;
      for (const node of nodes) node.install(old);
      const agents = new Map<TestNode, AgentProcess>();
      const start = async (node: TestNode) => {
        await agents.get(node)?.stop();
        const agent = node.start(...flags);
        agents.set(node, agent);
        await agent.untilReady();
      };
      const statuses = () => Promise.all([...agents.values()].map((agent) => agent.status()));
      const untilGuarded = () =>
        until('every node reaches three guardians', async () =>
          (await statuses()).every(({ guardians }) => guardians.reachable === 3),
        );
      const { token } = await formCluster([a, b, c], [pool], start, 'at once');
      await untilGuarded();

      await a.json('pool', 'add', 'shared=10.88.0.0/24,durable=only', '--yes');
      const names = new Map<string, string>();
      const addName = async (node: TestNode, name: string) => {
        const [allocation] = await until(`${name} has an address`, () =>
          node.json<{ address: string }[]>('addr', 'add', name, '--pool=shared'),
        );
        return allocation?.address ?? '';
      };

      /** Every node adds a name to the name log, and finds one of the oldest at its address. */
      async function useNameLog() {
        for (const [at, node] of nodes.entries()) {
          const name = `peer-${names.size}`;
          names.set(name, await addName(node, name));
          const older = `peer-${Math.max(0, at - 1)}`;
          expect(await addName(node, older)).toBe(names.get(older));
        }
        expect(new Set(names.values()).size).toBe(names.size);
      }

      await useNameLog();
      const workload = new Workload();
      const oldest = await Promise.all(nodes.map((node) => workload.start(node, 4)));

      /** Plugin and agent may be replaced in either order, and each works with the other's old version. */
      async function upgrade(node: TestNode, first: 'hedgerow' | 'hedgerowIpam') {
        await workload.during(nodes, async () => {
          node.install({ [first]: thisBuild[first] });
          if (first === 'hedgerow') {
            expect(await node.cli('status'), 'the new command on the old agent').toMatchObject({
              code: 0,
            });
            await start(node);
          }
          await workload.end(await workload.start(node, 1));
          node.install(thisBuild);
          if (first !== 'hedgerow') await start(node);
          await untilGuarded();
        });
        await useNameLog();
      }

      /** A node that holds over half of the pool has space that the last such node had. */
      async function stretch(node: TestNode) {
        await workload.end(await workload.start(node, 68));
      }

      await stretch(c);
      await upgrade(a, 'hedgerowIpam');
      await stretch(a);
      await upgrade(b, 'hedgerow');
      await stretch(c);
      await upgrade(c, 'hedgerow');

      const durable = await a.json('addr', 'add', 'peer', '--pool=default');
      expect(await a.cli('leave', '--release-durable', '2')).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('--release-durable 1'),
      });
      expect(await a.json('addr', 'rm', 'peer')).toEqual(durable);

      for (const node of nodes)
        expect(await workload.listedOn(node)).toEqual(
          [...workload.liveOn(node), ...names.values()].sort(),
        );
      await workload.end(oldest.flatMap((containers) => containers.slice(0, 2)));
      await workload.fill(nodes, usable);
      expect(workload.faults).toEqual([]);
      expect((await statuses()).flatMap(({ alarms }) => alarms)).toEqual([]);
      const late = await create('d');
      await late.join(token);
      expect(await a.json('member', 'ls')).toHaveLength(4);
    },
  );
});
