// What the agent and the command line cost beside release 0.1.1. Both builds are measured in turns, so that load affects them alike.
//   npm run bench -- --only weight [--runs 9] [--nodes 15] [--idle 120] [--write]
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { usageOf } from '../tests/support/processUsage.ts';
import { createHome, createNode, hedgerow, type TestNode } from '../tests/support/testNode.ts';
import { circumstances, createSection, machine, median, progress } from './page.ts';
import { buildOfVersion } from './releases.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '9' },
    nodes: { type: 'string', default: '15' },
    idle: { type: 'string', default: '120' },
    write: { type: 'boolean', default: false },
  },
});
const release = '0.1.1';
const patienceMs = 120_000;
const cleanup = createCleanup();

/** A program, the founder of its cluster, and the samples of each row. */
interface Build {
  readonly program: string;
  readonly founder: TestNode;
  readonly token: string;
  readonly samples: Record<'start' | 'version' | 'status' | 'resident', number[]>;
}

async function prepare(name: string, program: string, home: string): Promise<Build> {
  const founder = await createNode(cleanup, home, name);
  founder.install({ hedgerow: program });
  const token = await founder.init('default=10.0.0.0/8');
  return { program, founder, token, samples: { start: [], version: [], status: [], resident: [] } };
}

function placesOf({ place }: TestNode): readonly string[] {
  return ['--state', place.stateDir, '--run', place.runDir];
}

/** User and system time of a command and its children, in milliseconds. */
function cpuOfCommand(...command: readonly string[]): number {
  const script = 'TIMEFORMAT="%3U %3S"; { time "$@" >/dev/null 2>&1; } 2>&1';
  const times = execFileSync('bash', ['-c', script, 'bash', ...command], { encoding: 'utf8' });
  return times
    .split(' ')
    .reduce((sum, seconds) => sum + Number(seconds.replace(',', '.')) * 1000, 0);
}

/** CPU time of all threads so far, in milliseconds. `usageOf` counts in steps of 10 ms. */
function cpuOfProcess(pid: number): number {
  const statOf = (task: string): string =>
    readFileSync(`/proc/${pid}/task/${task}/schedstat`, 'utf8');
  const tasks = readdirSync(`/proc/${pid}/task`);
  return tasks.reduce((sum, task) => sum + Number.parseInt(statOf(task), 10) / 1e6, 0);
}

/** Starts the founder's agent, runs both commands, and stops the agent. */
async function measureOnce({ program, founder, samples }: Build): Promise<void> {
  const args = ['agent', ...placesOf(founder), '--listen', founder.address];
  const agent = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe'], timeout: patienceMs });
  const ended = once(agent, 'exit');
  try {
    // One line says that the agent is ready, and one that its API listens. Their order varies.
    let missing = 2;
    for await (const line of createInterface(agent.stderr)) {
      if (/"afterMs":|"msg":"running"/.test(line)) missing -= 1;
      if (missing === 0) break;
    }
    if (missing > 0) throw new Error(`${program} ended before it was ready`);
    samples.start.push(cpuOfProcess(agent.pid ?? 0));
    samples.version.push(cpuOfCommand(program, '--version'));
    samples.status.push(cpuOfCommand(program, 'status', ...placesOf(founder)));
  } finally {
    agent.kill();
    await ended;
  }
}

/** Grows the founder's cluster, and returns the process ids of its agents. */
async function formCluster({ program, founder, token }: Build, home: string): Promise<number[]> {
  const pids: number[] = [];
  for (let index = 0; index < Number(values.nodes); index += 1) {
    const name = `${founder.place.name}${index}`;
    const node = index === 0 ? founder : await createNode(cleanup, home, name);
    node.install({ hedgerow: program });
    if (index > 0) await node.join(token);
    const agent = node.start();
    await agent.untilReady(patienceMs);
    pids.push(agent.pid);
  }
  return pids;
}

const section = createSection('Start-up and memory');
try {
  const conditions = circumstances();
  const home = createHome(cleanup);
  const old = await prepare('old', (await buildOfVersion(release)).hedgerow, home);
  const today = await prepare('new', hedgerow, home);
  const builds = [old, today];
  progress('starts and commands');
  const empty: number[] = [];
  for (let run = 0; run <= Number(values.runs); run += 1) {
    for (const build of builds) await measureOnce(build);
    empty.push(cpuOfCommand(process.execPath, '/dev/null'));
    // The first round fills the caches.
    if (run === 0)
      for (const { samples } of builds) for (const each of Object.values(samples)) each.length = 0;
  }
  progress(`two clusters of ${values.nodes}, then ${values.idle} s without work`);
  const clusters = await Promise.all(builds.map((build) => formCluster(build, home)));
  await sleep(Number(values.idle) * 1000);
  for (const [index, pids] of clusters.entries())
    builds[index]?.samples.resident.push(...pids.map((pid) => usageOf(pid).residentMb));
  const row = (label: string, key: keyof Build['samples']): string => {
    const [before, now] = [median(old.samples[key]), median(today.samples[key])];
    return `| ${label} | ${now.toFixed(0)} | ${before.toFixed(0)} | ${(now / before).toFixed(2)} |`;
  };
  section.print(`\`npm run bench -- --only weight\` runs this build and ${release} in turns. CPU is user and system time, as the median of ${values.runs} runs
after one that fills the [code cache](../docs/explanation/decisions/startUp.md). An empty Node script takes ${median(empty).toFixed(0)} ms.
A start lasts until the agent of a one-node cluster is ready. Memory is the median of all agents, ${values.idle} s after the last one joined.

Machine: ${machine(home)};
${conditions}.

| | this build | ${release} | ratio |
| --- | ---: | ---: | ---: |
${row('agent start, CPU in ms', 'start')}
${row('`hedgerow --version`, CPU in ms', 'version')}
${row('`hedgerow status`, CPU in ms', 'status')}
${row(`idle agent in a cluster of ${values.nodes}, resident MB`, 'resident')}`);
} finally {
  await cleanup.run();
}
if (values.write) section.write();
