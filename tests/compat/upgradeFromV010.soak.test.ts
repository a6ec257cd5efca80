// The same page with real agents of 623671a, which go on trading space and reclaim the reserve of nodes that were exported before them.

import { must } from '@hedgerow/core';
import { contains, parseAddress, prefixOf } from '@hedgerow/core/address';
import { afterEach, describe, expect, it } from 'vitest';
import { readExport } from '../../packages/node-agent/src/migration/releaseV010/index.ts';
import type { AgentProcess } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { releaseBuild } from '../support/releases.ts';
import { requires } from '../support/requires.ts';
import { createHome, createNode, type TestNode, thisBuild } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { runProcedure } from './procedureV010.ts';
import { Workload } from './workload.ts';

const release = '623671a';
const flags = [
  '--heartbeat=1s',
  '--reclaim-delay=5s',
  '--leak-collection=off',
  '--low-free=2',
  '--high-free=8',
];

const cleanup = createCleanup();
afterEach(() => cleanup.run());

describe.skipIf(requires({ release }))(`a running cluster of ${release}`, () => {
  it('is imported while containers start and end', { timeout: 1_800_000 }, async () => {
    const old = await releaseBuild(release);
    const home = createHome(cleanup);
    const create = (name: string) => createNode(cleanup, home, name);
    const nodes = [
      await create('a'),
      await create('b'),
      await create('c'),
      await create('d'),
    ] as const;
    const [a, b, c, d] = nodes;
    const agents = new Map<TestNode, AgentProcess>();
    const start = (node: TestNode) => void agents.set(node, node.start(...flags));
    const agentOf = (node: TestNode) => agents.get(node) as AgentProcess;
    for (const node of nodes) node.install(old);
    const token = await a.init('default=10.88.0.0/24,block=29');
    for (const node of nodes) {
      if (node !== a) await until('it has joined', () => node.json('join', token));
      start(node);
      await agentOf(node).untilReady();
    }
    await until(
      'there are guardians',
      async () => (await agentOf(a).status()).guardians.reachable >= 3,
    );
    const { member: leaver } = await agentOf(d).status();
    await d.json('leave', '--timeout=3m');
    await agentOf(d).stop();
    const staying = [a, b, c];
    const workload = new Workload();
    for (const node of staying) await workload.start(node, 10);
    expect((await a.cli('status')).code).toBe(0);
    a.install({ hedgerow: thisBuild.hedgerow });
    expect((await a.cli('status')).stderr).toContain('it is older than this command');
    expect((await a.cli('doctor')).stderr).not.toContain('TypeError');
    expect(
      (await a.cli('import', release, '--export', `${home}/a.json`, '--yes')).stderr,
    ).toContain('Stop the agent');

    await workload.during(staying, () =>
      runProcedure(home, staying, {
        async stop(node) {
          await (node === c ? agentOf(node).kill() : agentOf(node).stop());
          node.install(thisBuild);
        },
        start,
        async after(step, node) {
          if (step === 2) await until('the first agent answers', () => agentOf(a).status());
          if (step !== 1 || node !== a) return;
          a.install({ hedgerow: old.hedgerow });
          expect((await a.cli('agent', '--listen', a.address)).stderr).toContain('newer version');
          a.install(thisBuild);
          const { reserve } = must(readExport(`${home}/exports/a.json`));
          await until(
            'b allocates in what the export of a names as reserve',
            async () => {
              const address = must(parseAddress((await workload.tryStart(b, 2000))?.address ?? ''));
              return reserve.some(({ prefix }) => contains(prefixOf(prefix), address));
            },
            300_000,
          );
        },
      }),
    );

    expect(workload.faults).toEqual([]);
    for (const node of staying)
      expect(await workload.listedOn(node)).toEqual(workload.liveOn(node));
    // Network, gateway, broadcast and the last usable address are reserved.
    await workload.fill(staying, 252);
    expect(workload.faults).toEqual([]);
    expect(JSON.stringify(await a.json('member', 'ls'))).not.toContain(leaver);
  });
});
