// What the open live map costs the agent that serves it: its processor time with the page closed and open, in turn, while
// containers start and end. Run with
//   npm run bench -- --only page [--nodes 5] [--seconds 20] [--write]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { AgentProcess } from '../tests/support/agentProcess.ts';
import { liveMapUrl, startBrowser } from '../tests/support/browser.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import {
  createNodes,
  formCluster,
  numberedNames,
  startReady,
} from '../tests/support/processCluster.ts';
import { usageOf } from '../tests/support/processUsage.ts';
import type { TestNode } from '../tests/support/testNode.ts';
import {
  createSection,
  describeDateAndLoad,
  describeMachine,
  logProgress,
  median,
} from './page.ts';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '20' },
    write: { type: 'boolean', default: false },
  },
});
/** Each round measures with the page closed, and then open. */
const rounds = 5;
/** A container starts and the one before it ends, so often. */
const churnIntervalMs = 500;

const cleanup = createCleanup();
const home = mkdtempSync(join(tmpdir(), 'hedgerow-page-'));
let containers = 0;

/** Returns the agent's share of one CPU, in percent, while containers start and stop. */
async function measureCpuPercent(agent: AgentProcess, node: TestNode): Promise<number> {
  const [before, sinceMs] = [usageOf(agent.pid).cpuMs, performance.now()];
  const untilMs = sinceMs + Number(values.seconds) * 1000;
  while (performance.now() < untilMs) {
    containers += 1;
    await node.cni('ADD', `c${containers}`);
    await node.cni('DEL', `c${containers - 1}`);
    await sleep(churnIntervalMs);
  }
  return ((usageOf(agent.pid).cpuMs - before) / (performance.now() - sinceMs)) * 100;
}

const section = createSection('The live map');
try {
  const nodes = await createNodes(cleanup, numberedNames(Number(values.nodes)), home);
  const first = nodes[0] as TestNode;
  const mapFlags = ['--ui', '127.0.0.1:0', '--leak-collection', 'off'];
  const { started } = await formCluster(nodes, ['default=10.80.0.0/16'], (node) =>
    startReady(node, ...(node === first ? mapFlags : [])),
  );
  const agent = started[0] as AgentProcess;
  const [url, browser] = [await liveMapUrl(first), await startBrowser(cleanup)];
  const [closed, open]: [number[], number[]] = [[], []];
  for (let round = 1; round <= rounds; round += 1) {
    logProgress(`round ${round} of ${rounds}`);
    closed.push(await measureCpuPercent(agent, first));
    const page = await browser.newPage();
    await page.goto(url);
    await page.locator('.hosts').first().waitFor();
    open.push(await measureCpuPercent(agent, first));
    await page.close();
  }
  section.print(`One of ${values.nodes} agents serves the live map to Chromium on the same machine. Twice a second, one container starts on its node and another
stops. The figures are the agent's share of one CPU: medians of ${rounds} rounds of ${values.seconds} s, with the page closed and then open.

Machine: ${describeMachine(home)};
${describeDateAndLoad()}.

| page closed | page open | difference |
| ---: | ---: | ---: |
| ${median(closed).toFixed(1)} % | ${median(open).toFixed(1)} % | ${(median(open) - median(closed)).toFixed(1)} % |`);
} finally {
  await cleanup.run();
  rmSync(home, { recursive: true, force: true });
}
if (values.write) section.write();
