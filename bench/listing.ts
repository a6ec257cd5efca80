// `addr ls --all` on 20 agents with 1,000 and 10,000 addresses. Run with
//   npm run bench -- --only listing [--write]
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { must } from '../packages/core/src/index.ts';
import { openAllocator } from '../packages/node-agent/src/containers/allocator/index.ts';
import { type AgentProcess, startAgent } from '../tests/support/agentProcess.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { createNodes, formCluster, numberedNames } from '../tests/support/processCluster.ts';
import { hedgerow, type TestNode } from '../tests/support/testNode.ts';
import { until } from '../tests/support/until.ts';
import { readProbe } from './held/subject.ts';
import {
  createSection,
  describeDateAndLoad,
  describeMachine,
  logProgress,
  median,
} from './page.ts';

const [nodes, rounds] = [20, 5];
const cleanup = createCleanup();
const home = mkdtempSync('/dev/shm/hedgerow-listing-');
const agents: AgentProcess[] = [];
const readAll = () =>
  Promise.all(agents.map(({ pid, place }) => readProbe(pid, `${place.logFile}.probe`)));

async function start({ place, address }: TestNode): Promise<void> {
  writeFileSync(`${place.logFile}.probe`, '');
  const probe = `NODE_OPTIONS=--import=${new URL('held/probe.mjs', import.meta.url)}`;
  const prefix = ['env', probe, `HELD_PROBE=${place.logFile}.probe`];
  const flags = ['--listen', address, '--advertise', address, '--hold-down-probe', 'off'];
  const agent = startAgent(hedgerow, { ...place, prefix }, flags);
  cleanup.add(place.name, () => agent.kill());
  agents.push(agent);
  await agent.untilReady(180_000);
}

async function fill({ place }: AgentProcess, count: number): Promise<void> {
  const allocator = must(openAllocator({ runDir: place.runDir, network: 'pods' }));
  for (let at = 0; at < count; at += 1) {
    const request = { attachment: `${at}`.padStart(64, 'c'), pod: `default/${place.name}-${at}` };
    must(await allocator.allocate({ ...request, pools: ['default'], waitMs: 120_000 }));
  }
  const countLogged = () =>
    readFileSync(place.logFile, 'utf8').split('"code":"allocated"').length - 1;
  await until('each allocation is logged once', async () => countLogged() === count, 120_000);
}

async function measure(requester: TestNode, allocated: number): Promise<readonly number[]> {
  const [times, cpu, turns]: [number[], number[], number[]] = [[], [], []];
  await readAll();
  for (let round = 0; round < rounds; round += 1) {
    const beganMs = performance.now();
    const { stdout, stderr } = await requester.cli('addr', 'ls', '--all');
    times.push(performance.now() - beganMs);
    if (stdout.split(' default/').length - 1 !== allocated)
      throw new Error(`the list is incomplete: ${stdout.slice(-500)}${stderr}`);
    const readings = await readAll();
    cpu.push(readings.reduce((sum, { cpuMs }) => sum + cpuMs, 0));
    turns.push(...readings.map(({ turnMs }) => turnMs));
  }
  return [allocated, median(times), median(cpu), Math.max(...turns)];
}

const section = createSection('Listing all addresses');
section.print(`\`hedgerow addr ls --all\` on ${nodes} agents over loopback, with equal numbers of addresses. Times are medians of ${rounds} runs.
The longest turn of any agent's event loop in any run is measured as CPU time.

Machine: ${describeMachine(home)};\n${describeDateAndLoad()}.

| addresses | command, ms | CPU of all agents, ms | longest turn, ms |
| ---: | ---: | ---: | ---: |`);
try {
  const all = await createNodes(cleanup, numberedNames(nodes), home);
  const first = all[0] as TestNode;
  await formCluster(all, ['default=10.0.0.0/14'], start);
  for (const allocated of [1000, 10_000]) {
    logProgress(`${allocated} addresses`);
    await Promise.all(agents.map((agent) => fill(agent, allocated / nodes)));
    const cells = (await measure(first, allocated)).map((each) =>
      Math.round(each).toLocaleString('en'),
    );
    section.print(`| ${cells.join(' | ')} |`);
  }
} finally {
  await cleanup.run();
  rmSync(home, { recursive: true, force: true });
}
if (process.argv.includes('--write')) section.write();
