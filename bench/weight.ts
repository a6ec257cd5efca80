// What the agent and the command line cost beside release 0.2.0. Both builds are measured in turns, so that load affects them alike.
//   npm run bench -- --only weight [--runs 9] [--nodes 20] [--idle 60] [--write]
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import { callLocalApi } from '../tests/support/agentProcess.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { createHome, createNode, hedgerow, type TestNode } from '../tests/support/testNode.ts';
import { startAndMeasure } from './agents.ts';
import { idleCostOfAgents, settle } from './idle.ts';
import {
  createSection,
  describeDateAndLoad,
  describeMachine,
  logProgress,
  median,
} from './page.ts';
import { buildOfVersion } from './releases.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '9' },
    nodes: { type: 'string', default: '20' },
    idle: { type: 'string', default: '60' },
    write: { type: 'boolean', default: false },
  },
});
const release = '0.2.0';
const agentTimeoutMs = 120_000;
const idleSeconds = Number(values.idle);
const cleanup = createCleanup();

/** A program, the founder of its cluster, and the samples of each row. */
interface Build {
  readonly program: string;
  readonly founder: TestNode;
  readonly token: string;
  /** The agents of its cluster. */
  readonly pids: number[];
  readonly samples: Record<
    'answer' | 'start' | 'version' | 'status' | 'cluster' | 'idle' | 'resident',
    number[]
  >;
}

async function prepare(name: string, program: string, home: string): Promise<Build> {
  const founder = await createNode(cleanup, home, name);
  founder.install({ hedgerow: program });
  const token = await founder.init('default=10.0.0.0/8');
  const samples = {
    answer: [],
    start: [],
    version: [],
    status: [],
    cluster: [],
    idle: [],
    resident: [],
  };
  return { program, founder, token, pids: [], samples };
}

function directoryFlags({ place }: TestNode): readonly string[] {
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
  const args = ['agent', ...directoryFlags(founder), '--listen', founder.address];
  const agent = spawn(program, args, {
    stdio: ['ignore', 'ignore', 'pipe'],
    timeout: agentTimeoutMs,
  });
  const ended = once(agent, 'exit');
  try {
    // One line says that the agent is ready, and one that its API listens. Their order varies.
    let missing = 2;
    for await (const line of createInterface(agent.stderr)) {
      if (line.includes('"msg":"running"')) {
        await callLocalApi(founder.place, '/v1/status', undefined);
        samples.answer.push(cpuOfProcess(agent.pid ?? 0));
      }
      if (/"afterMs":|"msg":"running"/.test(line)) missing -= 1;
      if (missing === 0) break;
    }
    if (missing > 0) throw new Error(`${program} ended before it was ready`);
    samples.start.push(cpuOfProcess(agent.pid ?? 0));
    samples.version.push(cpuOfCommand(program, '--version'));
    samples.status.push(cpuOfCommand(program, 'status', ...directoryFlags(founder)));
  } finally {
    agent.kill();
    await ended;
  }
}

/** Adds one agent to the build's cluster, and waits until it is ready. */
async function addAgent({ program, founder, token, pids }: Build, home: string): Promise<void> {
  const name = `${founder.place.name}${pids.length}`;
  const node = pids.length === 0 ? founder : await createNode(cleanup, home, name);
  node.install({ hedgerow: program });
  if (node !== founder) await node.join(token);
  pids.push((await startAndMeasure(node)).agent.pid);
}

/** Measures a cluster that has just become ready. */
async function measureCluster({ samples, pids }: Build): Promise<void> {
  samples.cluster.push(...pids.map(cpuOfProcess));
  await settle(idleSeconds);
  const { cpuMsPerMinute, residentMb } = await idleCostOfAgents(pids, idleSeconds);
  samples.idle.push(cpuMsPerMinute);
  samples.resident.push(residentMb);
}

const section = createSection('Start-up and memory');
try {
  const conditions = describeDateAndLoad();
  const home = createHome(cleanup);
  const old = await prepare('old', (await buildOfVersion(release)).hedgerow, home);
  const current = await prepare('new', hedgerow, home);
  const builds = [old, current];
  logProgress('starts and commands');
  const emptyScriptMs: number[] = [];
  for (let run = 0; run <= Number(values.runs); run += 1) {
    for (const build of builds) await measureOnce(build);
    emptyScriptMs.push(cpuOfCommand(process.execPath, '/dev/null'));
    // The first round fills the caches.
    if (run === 0)
      for (const { samples } of builds) for (const each of Object.values(samples)) each.length = 0;
  }
  logProgress(`two clusters of ${values.nodes}, then their idle cost`);
  while (current.pids.length < Number(values.nodes))
    await Promise.all(builds.map((build) => addAgent(build, home)));
  await Promise.all(builds.map(measureCluster));
  const row = (label: string, key: keyof Build['samples']): string => {
    const [before, now] = [median(old.samples[key]), median(current.samples[key])];
    return `| ${label} | ${now.toFixed(0)} | ${before.toFixed(0)} | ${(now / before).toFixed(2)} |`;
  };
  section.print(`\`npm run bench -- --only weight\` runs this build and ${release} in turns. CPU is user and system time, as the median of ${values.runs} runs
after one that fills the [code cache](../docs/explanation/decisions.md#the-program-starts-from-its-own-code-cache). An empty Node script takes ${median(emptyScriptMs).toFixed(0)} ms.
A start is that of a one-node cluster. The two larger clusters grow side by side, one agent at a time, and their
figures are medians over the agents.

Machine: ${describeMachine(home)};
${conditions}.

| | this build | ${release} | ratio |
| --- | ---: | ---: | ---: |
${row('agent start until the first answered `status`, CPU in ms', 'answer')}
${row('agent start until ready, CPU in ms', 'start')}
${row('`hedgerow --version`, CPU in ms', 'version')}
${row('`hedgerow status`, CPU in ms', 'status')}
${row(`until a cluster of ${values.nodes} is ready, CPU per agent in ms`, 'cluster')}
${row(`idle agent in a cluster of ${values.nodes}, CPU in ms per minute`, 'idle')}
${row(`idle agent in a cluster of ${values.nodes}, resident MB`, 'resident')}`);
} finally {
  await cleanup.run();
}
if (values.write) section.write();
