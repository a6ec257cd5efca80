// What a checkpoint of thousands of members costs one real agent. Of all roles, a voter needs the most CPU and memory.
import { parseArgs } from 'node:util';
import { must } from '../packages/core/src/index.ts';
import { openState } from '../packages/node-agent/src/member/store/index.ts';
import { type Cleanup, createCleanup } from '../tests/support/cleanup.ts';
import { usageOf } from '../tests/support/processUsage.ts';
import { createHome, createNode } from '../tests/support/testNode.ts';
import { until } from '../tests/support/until.ts';
import { idleFigures, settle } from './idle.ts';
import { type JoinedNode, waitTimeoutMs } from './largeCheckpoint/subject.ts';
import { measureVoter } from './largeCheckpoint/vote.ts';
import { createVoters } from './largeCheckpoint/voters.ts';
import { logProgress, runSection } from './section.ts';
import { formatCount, tableOfColumns } from './tables.ts';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '1000,5000' },
    idle: { type: 'string', default: '60' },
  },
});
const idleSeconds = Number(values.idle);

async function joinNode(parentCleanup: Cleanup, token: string): Promise<JoinedNode> {
  const node = await createNode(parentCleanup, createHome(parentCleanup), 'alder');
  const cleanup = createCleanup();
  parentCleanup.add('the voter', cleanup.run);
  await node.join(token);
  const state = must(openState(node.place.stateDir));
  state.store.close();
  const store = (updates: readonly Uint8Array[]): void => {
    const opened = must(openState(node.place.stateDir)).store;
    must(opened.persist({ updates }));
    opened.close();
  };
  return { node, member: state.key.member, cleanup, store };
}

/** Lets a node take a checkpoint of `count` members, and stops its agent. */
async function measureCheckpoint(cleanup: Cleanup, count: number) {
  logProgress(`a checkpoint of ${count} members`);
  const first = await createNode(cleanup, createHome(cleanup), 'founder');
  // No synthetic member grants space. The agent is outside the pool's zone, so that it waits for none.
  const token = await first.init('default=10.0.0.0/8,zone=a');
  const agent = first.start();
  await until('the founder answers', () => agent.status());
  const voter = await joinNode(cleanup, token);
  await agent.stop();
  const founder = must(openState(first.place.stateDir));
  cleanup.add('founder', () => founder.store.close());
  const cost = await measureVoter(voter, createVoters(founder, count - 2));
  await voter.cleanup.run();
  return { count, node: voter.node, cost };
}

await runSection(async (cleanup) => {
  const voters = [];
  for (const count of values.nodes.split(',').map(Number))
    voters.push(await measureCheckpoint(cleanup, count));
  logProgress('restarting the agents');
  const restarted = [];
  for (const voter of voters) {
    const agent = voter.node.start();
    await until('the agent answers', () => agent.status(), waitTimeoutMs);
    restarted.push({ ...voter, pid: agent.pid, startCpuMs: usageOf(agent.pid).cpuMs });
  }
  await settle(idleSeconds);
  const columns = restarted.map(async ({ count, cost, pid, startCpuMs }) => {
    const figures = {
      'checkpoint: CPU, s': cost.cpuSeconds,
      'checkpoint: longest stall, s': cost.stallSeconds,
      'checkpoint: peak memory, MB': cost.peakMb,
      'restart: CPU, s': startCpuMs / 1000,
      ...(await idleFigures([pid], idleSeconds)),
    };
    return [formatCount(count), figures] as const;
  });
  return `One real agent votes on a checkpoint, which by default happens at most every six hours, and then restarts. The other members exist only as signed entries, so it keeps dialling them.

${tableOfColumns('members', new Map(await Promise.all(columns)))}`;
});
