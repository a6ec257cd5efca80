// How soon the address of a drained node serves on another node. Run with
//   npm run bench -- --only drain [--write]
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Agent, must } from '@hedgerow/node-agent';
import { createCleanup } from '../tests/support/cleanup.ts';
import { foundAndStart, joinAndStart, quickOptions } from '../tests/support/embedded.ts';
import { createHome } from '../tests/support/testNode.ts';
import { until } from '../tests/support/until.ts';
import { createSection, describeDateAndLoad, describeMachine, median } from './page.ts';

const drainCount = 3;
const pod = { pool: 'single', attachment: 'pod', waitMs: 120_000 };
const cleanup = createCleanup();

/** Drains the node that has the address, and returns the milliseconds that each step took. */
async function drain(operator: Agent, node: Agent, next: Agent) {
  async function timeUntilZero(label: 'guards' | 'owned', sinceMs: number): Promise<number> {
    while (operator.drains().draining[0]?.[label] !== 0) {
      if (performance.now() - sinceMs > pod.waitMs)
        throw new Error(`the drain does not end: ${label}`);
      await sleep(10);
    }
    return performance.now() - sinceMs;
  }
  const orderedMs = performance.now();
  must(operator.orderDrains({ draining: [node.member], deleted: [] }));
  const seats = await timeUntilZero('guards', orderedMs);
  const releasedMs = performance.now();
  must(node.release({ attachment: pod.attachment }));
  const block = await timeUntilZero('owned', releasedMs);
  await node.stop();
  must(operator.orderDrains({ draining: [], deleted: [node.member] }));
  await until('the address serves again', async () => (await next.allocate(pod)).ok, pod.waitMs);
  return { seats, block, serves: performance.now() - releasedMs };
}

try {
  const conditions = describeDateAndLoad();
  const home = createHome(cleanup);
  const optionsOf = (name: string) => ({ ...quickOptions(home, name), tuning: {} });
  const operator = await foundAndStart(
    cleanup,
    optionsOf('operator'),
    'single=10.8.0.0/28,block=32,range=10.8.0.5,cooldown=30s',
  );
  await operator.untilReady();
  async function join(name: string): Promise<Agent> {
    const agent = await joinAndStart(cleanup, optionsOf(name), must(operator.createToken()));
    await agent.untilReady();
    return agent;
  }
  await join('bystander');
  let node = await join('n0');
  must(await node.allocate(pod));
  const results = [];
  for (let count = 1; count <= drainCount; count += 1) {
    const next = await join(`n${count}`);
    await until('the new node has guardians', () => next.status().guardians.members.length === 4);
    results.push(await drain(operator, node, next));
    node = next;
  }
  const section = createSection('Draining a node');
  section.print(`One of four agents drains while its container has the only address of a pool (\`npm run bench -- --only drain\`). The agents share one process and
have default timers, with a cooldown of 30 s. ${drainCount} drains; ${conditions}. ${describeMachine(tmpdir())}\n`);
  section.print('| from | until | median, s | most, s |\n| --- | --- | ---: | ---: |');
  for (const [step, text] of [
    ['seats', 'the order | the node guards no register'],
    ['block', 'the release | another node owns the block'],
    ['serves', 'the release | a container on another node has the address'],
  ] as const) {
    const all = results.map((each) => each[step] / 1_000);
    section.print(`| ${text} | ${median(all).toFixed(2)} | ${Math.max(...all).toFixed(2)} |`);
  }
  if (process.argv.includes('--write')) section.write();
} finally {
  await cleanup.run();
}
