// What allocated addresses cost the agent of a one-node cluster.
import { mkdtempSync, rmSync } from 'node:fs';
import { parseArgs } from 'node:util';
import type { TestNode } from '../tests/support/testNode.ts';
import { createFilledNode, pools } from './held/subject.ts';
import { idleFigures, settle } from './idle.ts';
import { logProgress, median, runSection } from './section.ts';
import { formatCount, tableOfColumns } from './tables.ts';

const { values } = parseArgs({
  options: {
    held: { type: 'string', default: '1000,10000' },
    idle: { type: 'string', default: '60' },
  },
});
const idleSeconds = Number(values.idle);

/** Returns the median milliseconds of `addr ls`. Throws if the list is incomplete. */
async function timeListing(node: TestNode, allocated: number): Promise<number> {
  const times: number[] = [];
  while (times.length < 3) {
    const beganMs = performance.now();
    const { stdout, stderr } = await node.cli('addr', 'ls');
    times.push(performance.now() - beganMs);
    const listed = stdout.split('default/web-').length - 1;
    if (listed !== allocated) throw new Error(`${listed} of ${allocated} are listed: ${stderr}`);
  }
  return median(times);
}

await runSection(async (cleanup) => {
  const home = mkdtempSync('/dev/shm/hedgerow-held-');
  cleanup.add(home, () => rmSync(home, { recursive: true, force: true }));
  const nodes = [];
  for (const [range, pool] of Object.entries(pools))
    for (const allocated of values.held.split(',').map(Number)) {
      const title = `${formatCount(allocated)} in a ${range}`;
      logProgress(`allocating ${title}`);
      const node: TestNode = await createFilledNode(
        cleanup,
        mkdtempSync(`${home}/`),
        pool,
        allocated,
      );
      nodes.push({ title, allocated, node });
    }
  const started = [];
  for (const subject of nodes) {
    const beganMs = performance.now();
    const agent = subject.node.start();
    await agent.untilReady();
    started.push({ ...subject, agent, startMs: performance.now() - beganMs });
  }
  logProgress('the agents are idle');
  await settle(idleSeconds);
  const idle = await Promise.all(started.map(({ agent }) => idleFigures([agent.pid], idleSeconds)));
  const columns = new Map<string, Record<string, number>>();
  for (const [at, { title, node, allocated, startMs }] of started.entries())
    columns.set(title, {
      ...idle[at],
      'restart, ms': startMs,
      '`addr ls`, ms': await timeListing(node, allocated),
    });
  return `Each agent is a cluster of one. The /16 has /26 blocks, and the /64 is the host's single range.
The idle minute has one leak check, but may miss the [sweep](run-directory.md#sweeps), which gets rarer with more addresses.

${tableOfColumns('addresses', columns)}`;
});
