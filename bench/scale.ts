// A large cluster of real agents beside a small one: each forms, has a third replaced, and has a third restarted at once.
//   npm run bench -- --only scale [--nodes 15,150] [--idle 60] [--logs DIRECTORY] [--write]
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { idleCostOfAgents, settle } from './idle.ts';
import { createSection, describeDateAndLoad, describeMachine, logProgress } from './page.ts';
import {
  addressesPerRound,
  Fleet,
  filesRoot,
  maxWaveSize,
  membersPerSponsor,
} from './scale/fleet.ts';
import { operationTimeoutMs } from './scale/member.ts';
import { table } from './tables.ts';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '15,150' },
    idle: { type: 'string', default: '60' },
    logs: { type: 'string', default: join(tmpdir(), `hedgerow-scale-logs-${process.pid}`) },
    write: { type: 'boolean', default: false },
  },
});
const idleSeconds = Number(values.idle);
if (process.getuid?.() !== 0)
  throw new Error('This benchmark gives each agent a PID namespace. Run it as root.');

/** A cluster, and its figures by row. */
interface MeasuredFleet {
  readonly size: number;
  readonly fleet: Fleet;
  readonly figures: Map<string, number>;
}

function record({ size, figures }: MeasuredFleet, label: string, value: number): void {
  figures.set(label, value);
  logProgress(`${size} agents, ${label}: ${value.toFixed(0)}`);
}

async function measureStep(
  subject: MeasuredFleet,
  name: string,
  changedMembers: number,
  step: () => Promise<void>,
): Promise<void> {
  const { fleet, size } = subject;
  const [beganMs, cpuMs] = [performance.now(), fleet.cpuMs()];
  const [retried, failed] = [fleet.retried.length, fleet.failed.length];
  await step();
  await fleet.allocateEverywhere();
  record(subject, `${name}: until all allocate, s`, (performance.now() - beganMs) / 1000);
  const perAgentMs = (fleet.cpuMs() - cpuMs) / size;
  record(subject, `${name}: CPU per agent, ms`, perAgentMs);
  record(subject, `${name}: CPU per agent and changed member, ms`, perAgentMs / changedMembers);
  record(subject, `${name}: resident MB`, fleet.medianResidentMb());
  const retries = fleet.retried.slice(retried);
  const joins = retries.filter((operation) => operation === 'join').length;
  record(subject, `${name}: retried joins`, joins);
  record(subject, `${name}: other retries`, retries.length - joins);
  record(subject, `${name}: failed operations`, fleet.failed.length - failed);
  if (fleet.failed.length > 0) process.exitCode = 1;
  if (fleet.duplicates.length > 0) throw new Error(fleet.duplicates.join('\n'));
  record(subject, `${name}: addresses in use, all distinct`, fleet.addressCount());
}

async function measureIdle(subject: MeasuredFleet): Promise<void> {
  const { fleet } = subject;
  await settle(idleSeconds);
  const { cpuMsPerMinute, residentMb } = await idleCostOfAgents(fleet.pids(), idleSeconds);
  record(subject, 'afterwards: CPU in ms per minute', cpuMsPerMinute);
  record(subject, 'afterwards: resident MB', residentMb);
}

const conditions = describeDateAndLoad();
const cleanup = createCleanup();
const subjects = values.nodes.split(',').map(
  (size): MeasuredFleet => ({
    size: Number(size),
    fleet: new Fleet(cleanup, Number(size)),
    figures: new Map(),
  }),
);

async function finish(): Promise<void> {
  try {
    for (const { fleet, size } of subjects) fleet.copyLogs(join(values.logs, `${size}`));
    logProgress(`the agents' logs are in ${values.logs}`);
  } finally {
    await Promise.all(subjects.map(({ fleet }) => fleet.stop()));
    await cleanup.run();
  }
}

for (const signal of ['SIGINT', 'SIGTERM'])
  process.on(signal, () => void finish().finally(() => process.exit(1)));
try {
  for (const subject of subjects) {
    const { fleet, size } = subject;
    const third = Math.round(size / 3);
    await measureStep(subject, 'forming', size, () => fleet.form());
    await measureStep(subject, 'a third replaced', third, () => fleet.replaceThird());
    await measureStep(subject, 'a third restarted', third, () => fleet.restartThird());
  }
  await Promise.all(subjects.map(measureIdle));
} finally {
  await finish();
}

const rows = [...(subjects[0]?.figures.keys() ?? [])].map((label) => {
  const cells = subjects.map(({ figures }) => figures.get(label) ?? Number.NaN);
  const ratio = Number(cells.at(-1)) / Number(cells[0]);
  return [
    label,
    ...cells.map((cell) => cell.toFixed(0)),
    Number.isFinite(ratio) ? ratio.toFixed(2) : '-',
  ];
});
const section = createSection('Replacements and restarts by cluster size');
section.print(`\`npm run bench -- --only scale\` runs real agents on loopback, with a cooldown of 1 s and otherwise default timers.
Each has its own PID namespace, so it scans no other processes. Their files are in memory, so the figures leave out the cost of disk syncs. One in ${membersPerSponsor} is a sponsor, and runs throughout.
The others start in waves of up to ${maxWaveSize}, at a lower priority. Then a third are replaced, in waves that first depart and then join: one in twenty
of those is killed and removed with \`forget --now\`, and the others leave. Then another third are killed and started again at once.
A step ends when every agent is ready and has allocated ${addressesPerRound} more addresses, which is one block. A duplicate address fails the run.
An operation is retried for ${operationTimeoutMs / 1000} s. Then it counts as failed, and the step ends without it. Memory is the median at the end of a step.
All agents share the machine's CPUs, so elapsed times grow with their number. CPU is the mean over the agents, and includes their idle work during the step.
Every agent verifies and stores every member's entries, and a step of a larger cluster changes more members, so one row divides by their number.
The last two rows are taken in both clusters together, two minutes after the last step. On two cores, 150 agents are still busy then; [their idle cost](#idle-cost-by-cluster-size) is measured separately.

Machine: ${describeMachine(filesRoot)};
${conditions}.

${table(['<measure', ...subjects.map(({ size }) => `${size} agents`), 'ratio'], rows)}`);
if (values.write) section.write();
