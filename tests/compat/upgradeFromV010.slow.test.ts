// The page on upgrading from 623671a, followed with the built programs on what that release stored.

import { afterEach, expect, it } from 'vitest';
import { type AgentProcess, startAgent } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createHome, createNode, hedgerow, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { runProcedure } from './procedureV010.ts';
import { addressesOf, currentBootId, recordingOf, restoreNode } from './recording.ts';
import { Workload } from './workload.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

it('an upgrade from 0.1.0 keeps members and live addresses', { timeout: 900_000 }, async () => {
  const recording = recordingOf('0.1.0');
  const home = createHome(cleanup);
  const workload = new Workload();
  const nodes: TestNode[] = [];
  for (const recorded of recording.nodes) {
    restoreNode(recording, recorded, home, currentBootId());
    const node = await createNode(cleanup, home, recorded.name);
    for (const each of recorded.containers)
      for (const address of addressesOf(each)) workload.adopt({ node, id: each.id, address });
    nodes.push(node);
  }
  const [alder, birch] = nodes as [TestNode, TestNode];
  const refused = await alder.cli('agent', '--listen', alder.address);
  expect([refused.code, refused.stderr]).toEqual([
    1,
    expect.stringContaining('hedgerow import 623671a'),
  ]);

  const agents: AgentProcess[] = [];
  const listed = await runProcedure(home, nodes, {
    stop: async () => {},
    start({ place, address }) {
      // Without a name: the old one must come from the import.
      const flags = ['--listen', address, '--leak-collection=off', '--low-free=2', '--high-free=8'];
      const agent = startAgent(hedgerow, { ...place, name: '' }, flags);
      cleanup.add(place.name, () => agent.kill());
      agents.push(agent);
    },
    async after(step, node) {
      if (step === 1) await workload.start(node, 1);
      if (step === 2) await until('the first agent answers', () => agents[0]?.status());
    },
  });

  for (const [at, recorded] of recording.nodes.entries()) {
    const [node, agent] = [nodes[at] as TestNode, agents[at] as AgentProcess];
    const { member, name, pools } = recorded.answers['/v1/status'] as Record<
      string,
      Record<string, unknown>[]
    >;
    const same = pools?.map(({ name, prefix, blockLength }) => ({
      name,
      prefix,
      blockLength,
    }));
    expect(await agent.status()).toMatchObject({
      member,
      name,
      cluster: 'recorded',
      pools: same,
      alarms: [],
    });
    expect(await workload.listedOn(node)).toEqual(workload.liveOn(node));
    for (const { id } of recorded.containers) expect(listed[at]).toContain(id);
  }

  const [kept] = recording.nodes[1].containers.slice(-1);
  expect((await birch.cni('ADD', kept?.id ?? '')).ok, 'a repeated ADD').toBe(false);
  expect(await birch.cni('CHECK', kept?.id ?? '', { prevResult: kept?.result })).toMatchObject({
    ok: true,
  });
  // More than a third of the pool: the node needs space of the others.
  await workload.start(birch, 140);
  expect(workload.faults).toEqual([]);
  expect((await alder.cli('pool', 'add', 'more=10.47.0.0/24', '--yes', '--timeout=3m')).code).toBe(
    0,
  );
});
