// A node can go back to the last release until a new feature is used. If this test fails, store or announce the new thing
// only when its feature is first used: see "Compatibility" in CONTRIBUTING.md.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { featureLevel } from '@hedgerow/core/internal/membership';
import { afterAll, describe, expect, it } from 'vitest';
import type { DrainReport } from '../../packages/node-agent/src/contract/drains.ts';
import type { AgentProcess } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { lastRelease, releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { createHome, createNode, type TestNode, thisBuild } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { Workload } from './workload.ts';

const flags = [
  '--heartbeat=1s',
  '--leak-collection=off',
  '--low-free=2',
  '--high-free=8',
  '--offline-blocks=1',
];

const cleanup = createCleanup();
afterAll(() => cleanup.run());

describe.skipIf(requires({ release: lastRelease }))('a downgrade', { timeout: 1_200_000 }, () => {
  it("is possible because this build's feature level does not exceed the last release's", async () => {
    const { tree } = await releaseBuild(lastRelease);
    const source = readFileSync(join(tree, 'packages/core/src/membership/levels.ts'), 'utf8');
    expect(featureLevel).toBeLessThanOrEqual(
      Number(/const highestLevel = (\d+)/.exec(source)?.[1]),
    );
  });

  it('works node by node, also during a drain, and keeps every address', async () => {
    const old = await releaseBuild(lastRelease);
    const home = createHome(cleanup);
    const create = (name: string) => createNode(cleanup, home, name);
    const nodes = [await create('a'), await create('b'), await create('c')] as const;
    const [founder, upgraded, neverUpgraded] = nodes;
    const token = await founder.init('default=10.87.0.0/26,block=29,rest=1s');
    const agents = new Map<TestNode, AgentProcess>();

    /** Runs the two programs of an agent's pod. */
    async function run(node: TestNode, programs: typeof thisBuild): Promise<AgentProcess> {
      await agents.get(node)?.stop();
      node.install(programs);
      expect(await node.cli('join', '--if-needed', token)).toMatchObject({ code: 0 });
      const agent = node.start(...flags);
      agents.set(node, agent);
      await agent.untilReady();
      return agent;
    }

    const operator = await run(founder, thisBuild);
    await Promise.all([run(upgraded, old), run(neverUpgraded, old)]);
    const draining = await Promise.all(
      [operator, await run(upgraded, thisBuild)].map(
        async (agent) => (await agent.status()).member,
      ),
    );
    const workload = new Workload();
    await Promise.all(nodes.map((node) => workload.start(node, 1)));
    await workload.end(await workload.start(upgraded, 8));

    await operator.ask('/v1/drains', { draining: [], cordoned: draining, deleted: [] });
    await until('the old agent follows an order with cordons', async () => {
      const report = await agents.get(neverUpgraded)?.ask<DrainReport>('/v1/drains');
      return report?.draining.length === 2;
    });
    await until('the old agent has all blocks that are not in use', async () => {
      const report = await operator.ask<DrainReport>('/v1/drains', { draining, deleted: [] });
      return report.draining.map(({ owned }) => owned).join() === '8,8';
    });
    await run(upgraded, old);
    const oldOperator = await run(founder, old);

    const statuses = () => Promise.all([...agents.values()].map((agent) => agent.status()));
    // The node that kept running tells the others of the order again, so the drain lasts until an operator ends it.
    await until('the operator follows the order again', async () => {
      const report = await oldOperator.ask<DrainReport>('/v1/drains');
      return report.draining.length === 2;
    });
    await oldOperator.ask('/v1/drains', { draining: [], deleted: [] });
    await until('every node reaches three guardians', async () =>
      (await statuses()).every(({ guardians }) => guardians.reachable === 3),
    );
    for (const node of nodes) {
      await workload.start(node, 9);
      expect(await workload.listedOn(node)).toEqual([...workload.liveOn(node)].sort());
    }
    expect(workload.faults).toEqual([]);
    expect((await statuses()).flatMap(({ alarms }) => alarms)).toEqual([]);
  });

  it('keeps the range of each host, as does the upgrade before it', async () => {
    const old = await releaseBuild(lastRelease);
    const home = createHome(cleanup);
    const nodes = [
      await createNode(cleanup, home, 'a'),
      await createNode(cleanup, home, 'b'),
    ] as const;
    nodes[0].install(old);
    const token = await nodes[0].init('default=10.87.0.0/22,block=24,subnet=block');
    const agents = new Map<TestNode, AgentProcess>();
    async function rangesAfterStart(programs: typeof thisBuild): Promise<readonly string[]> {
      const ranges: string[] = [];
      for (const node of nodes) {
        await agents.get(node)?.stop();
        node.install(programs);
        expect(await node.cli('join', '--if-needed', token)).toMatchObject({ code: 0 });
        const agent = node.start('--heartbeat=1s', '--leak-collection=off');
        agents.set(node, agent);
        await agent.untilReady();
        const holdings = (await agent.status()).pools.flatMap((pool) => pool.holdings);
        ranges.push(
          holdings.flatMap(({ use, prefix }) => (use === 'committed' ? [prefix] : [])).join(),
        );
      }
      return ranges;
    }
    const ranges = await rangesAfterStart(old);
    expect(ranges).toEqual([expect.stringMatching(/^[^,]+$/), expect.stringMatching(/^[^,]+$/)]);
    expect(await rangesAfterStart(thisBuild)).toEqual(ranges);
    expect(await rangesAfterStart(old)).toEqual(ranges);
  });
});
